package wazuhapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"custom-vault/internal/domain/wazuh"
)

// ActiveResponse asks the API to have one agent run an order, once. The error is nil when the API answered for this
// agent, and the outcome then says what became of the order; otherwise it is an *Error, whose reason the outcome
// carries. Nothing was sent where the agent or the order cannot be (ErrNoAgent, ErrOrder), and by a closed client
// (ErrClosed).
//
// Sent proves no more than that the manager passed the order on. An Unknown order may have been delivered; the next
// call begins at another address, if there is one.
func (c *Client) ActiveResponse(ctx context.Context, agent wazuh.AgentID, order Order) (Outcome, error) {
	notSent := Outcome{Delivery: Refused, Reason: ReasonBadRequest}
	if err := checkAgent(agent); err != nil {
		return notSent, err
	}
	body, err := order.body()
	if err != nil {
		return notSent, err
	}
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return Outcome{Delivery: Refused, Reason: ReasonCancelled, Retry: true}, err
	}
	defer done()
	req := request{method: http.MethodPut, path: "/active-response", query: "agents_list=" + string(agent), body: body, urgent: !order.Routine}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return outcomeOf(failed), failed
	}
	out, err := readOutcome(agent, got)
	if err != nil {
		failed = badAnswer(got.address, req, err.Error())
		return outcomeOf(failed), failed
	}
	return out, nil
}

// outcomeOf is what a call that failed as a whole means for its agent.
func outcomeOf(failed *Error) Outcome {
	return Outcome{Delivery: failed.Delivery, Reason: failed.Reason, Retry: failed.Retry, Code: failed.Code, Message: failed.Detail}
}

// items is the part of a 200 that counts. Its members error, message and total_* say nothing more: a request for agent
// 000 alone has error 0 and nobody affected.
type items[T any] struct {
	Data *struct {
		Affected *[]T         `json:"affected_items"`
		Failed   []failedItem `json:"failed_items"`
	} `json:"data"`
}

// failedItem is one error with all the agents that it applies to.
type failedItem struct {
	Error struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
	} `json:"error"`
	ID []string `json:"id"`
}

var errNotItems = errors.New("the answer does not list affected items as the API documents")

func readItems[T any](body []byte) (affected []T, failed map[string]failedItem, err error) {
	var got items[T]
	if json.Unmarshal(body, &got) != nil || got.Data == nil || got.Data.Affected == nil {
		return nil, nil, errNotItems
	}
	failed = map[string]failedItem{}
	for _, f := range got.Data.Failed {
		for _, id := range f.ID {
			if _, twice := failed[id]; !twice {
				failed[id] = f
			}
		}
	}
	return *got.Data.Affected, failed, nil
}

func readOutcome(agent wazuh.AgentID, got answer) (Outcome, error) {
	affected, failed, err := readItems[string](got.body)
	if err != nil {
		return Outcome{}, err
	}
	id := string(agent)
	f, isFailed := failed[id]
	out := Outcome{Delivery: Unknown, Reason: ReasonNotListed, Retry: true, Message: "the API lists the agent neither as affected nor as failed"}
	switch sent := slices.Contains(affected, id); {
	case sent && isFailed:
		out = Outcome{Delivery: Unknown, Reason: ReasonBadAnswer, Retry: true, Code: f.Error.Code, Message: "the API lists the agent as affected and as failed"}
	case sent:
		out = Outcome{Delivery: Sent, Reason: ReasonSent}
	case isFailed:
		v, _ := codeVerdict(f.Error.Code)
		out = Outcome{Delivery: v.delivery, Reason: v.reason, Retry: v.retry, Code: f.Error.Code, Message: printable(redact(f.Error.Message, got.token))}
	}
	for _, other := range affected {
		if other != id && len(out.Unasked) < MaxAgents {
			out.Unasked = append(out.Unasked, printable(redact(other, got.token)))
		}
	}
	return out, nil
}

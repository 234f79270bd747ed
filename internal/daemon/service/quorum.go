package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// manualOrder is what several people have to agree on.
type manualOrder struct {
	action           escalation.Action
	cluster, subject string
	forS             int64
}

// vote is one person's order.
type vote struct {
	order manualOrder
	who   access.Principal
	at    time.Time
}

// quorums has the manual orders that wait for more people. A reload drops them, as it may have changed their rights.
type quorums struct {
	mu    sync.Mutex
	votes []vote
}

// maxVotes bounds the orders that wait.
const maxVotes = 1000

var errNoPerson = errors.New("this response needs several people (access.approvers.manual), and the daemon cannot tell which " +
	"person you are: log in as yourself. API tokens do not count towards a quorum")

// awaitQuorum counts an order. It returns the names of all who gave it, or ErrHeld while they are too few.
func (s *Service) awaitQuorum(ctx context.Context, who access.Principal, c response.Command, t response.Trigger) (string, error) {
	terms := s.deps.Config.Access
	needed := terms.Approvers.Of(c.Action)
	if !terms.Approvers.Manual || needed < 2 || c.Action == escalation.Drill {
		return who.Name, nil
	}
	if !who.Person.Known {
		return "", held(errNoPerson)
	}
	order := manualOrder{action: c.Action, cluster: c.Cluster, subject: t.Subject, forS: t.Decision.For}
	if c.Action == escalation.Revoke {
		order.subject = t.Whom.Token()
	}
	q, now := &s.quorums, time.Now()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.votes = slices.DeleteFunc(q.votes, func(v vote) bool {
		if v.order == order && (v.who.Person.Is(who.Person) || s.removedSince(ctx, v.who.Person, v.at)) {
			return true
		}
		return now.Sub(v.at) > terms.ApproveWithin
	})
	for _, v := range q.votes {
		if v.order == order && !v.who.Person.Differs(who.Person) {
			return "", held(fmt.Errorf("%s has requested this response, and your request does not count: the daemon cannot tell "+
				"that you are a different user. Request it the same way as they did, or set each account's user "+
				"in console.people", v.who.Name))
		}
	}
	q.votes = append(q.votes[max(0, len(q.votes)-maxVotes):], vote{order: order, who: who, at: now})
	var names []string
	for _, v := range q.votes {
		if v.order == order {
			names = append(names, v.who.Name)
		}
	}
	if len(names) < needed {
		return "", held(fmt.Errorf("%d of %d operators have requested this response (%s). Another must request it within %s",
			len(names), needed, strings.Join(names, ", "), terms.ApproveWithin))
	}
	q.votes = slices.DeleteFunc(q.votes, func(v vote) bool { return v.order == order })
	return strings.Join(names, " and "), nil
}

// removedSince reports whether a person's console account was removed since a time, or whether that is unknown.
func (s *Service) removedSince(ctx context.Context, person access.Person, since time.Time) bool {
	if person.Account == "" {
		return false
	}
	removals, err := s.deps.Credentials.Removals(ctx)
	return err != nil || removals.Since(person.Account, since)
}

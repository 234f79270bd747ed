package notify

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"time"

	"custom-vault/internal/config"
)

func pagerDutyKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "pagerduty", Pager: true, Needs: []string{"token_file"},
			DefaultURL: func(config.Notify) string { return "https://events.pagerduty.com/v2/enqueue" },
		},
		perMinute: 120, together: true, send: (*Destination).sendPagerDuty,
	}
}

// sendPagerDuty sends events with the routing key, which stands in their body.
func (d *Destination) sendPagerDuty(ctx context.Context, n Notice, before thread) (a answer, after thread, f *Failure) {
	key, f := d.token()
	if f != nil {
		return answer{}, before, f
	}
	events, after := pagerDutyEvents(n, key, before)
	if len(events) == 0 {
		return answer{}, after, errNothingToSend
	}
	for _, e := range events {
		message, err := jsonMessage(e)
		if err != nil {
			return answer{}, before, failure(Rejected, "the event cannot be written: %v", err)
		}
		if a, f = d.web.post(ctx, outgoing{Request: Request{Message: message}, header: make(http.Header), secret: key}); f != nil {
			break
		}
	}
	if f != nil && a.status == http.StatusBadRequest && bytes.Contains(a.body, []byte("routing")) {
		f.Outcome = Unauthorized // not this event is wrong, but the key
	}
	return a, after, f
}

type (
	pagerDuty struct {
		RoutingKey string        `json:"routing_key"`
		Action     string        `json:"event_action"`
		DedupKey   string        `json:"dedup_key"`
		Client     string        `json:"client,omitempty"`
		Payload    *pagerPayload `json:"payload,omitempty"`
		Links      []pagerLink   `json:"links,omitempty"`
	}
	pagerLink struct {
		Href string `json:"href"`
		Text string `json:"text"`
	}
	pagerPayload struct {
		Summary   string            `json:"summary"`
		Source    string            `json:"source"`
		Severity  string            `json:"severity"`
		Timestamp string            `json:"timestamp,omitempty"`
		Component string            `json:"component"`
		Group     string            `json:"group,omitempty"`
		Class     string            `json:"class"`
		Details   map[string]string `json:"custom_details"`
	}
)

// pagerDutyEvents are the requests to the Events API v2 for a notice (https://developer.pagerduty.com/docs/send-alert-event).
func pagerDutyEvents(n Notice, routingKey string, before thread) (events []pagerDuty, after thread) {
	steps, after := n.pagerSteps(before)
	for _, key := range steps.resolve {
		events = append(events, pagerDuty{RoutingKey: routingKey, DedupKey: key, Action: "resolve"})
	}
	// An open alert only logs a trigger. One that was resolved at PagerDuty pages again, so only a new status is worth it.
	logsStatus := n.reason(before) == reasonUpdate && !before.Over && n.status(before) != before.Status
	if steps.trigger || logsStatus {
		s := n.story()
		trigger := pagerDuty{RoutingKey: routingKey, DedupKey: after.At, Action: "trigger", Client: source, Payload: pagerPayloadOf(s, n.main())}
		if s.link != "" {
			trigger.Links = []pagerLink{{s.link, s.linkText()}}
		}
		events = append(events, trigger)
	}
	if steps.acknowledge {
		for _, key := range append([]string{after.At}, after.Open...) {
			events = append(events, pagerDuty{RoutingKey: routingKey, DedupKey: key, Action: "acknowledge"})
		}
	}
	return events, after
}

// maxPagerSummary is the longest summary, in characters.
const maxPagerSummary = 1024

func pagerPayloadOf(s story, e Item) *pagerPayload {
	payload := &pagerPayload{
		Summary: s.shortTitle(maxPagerSummary), Source: plain.write(200, words(cmp.Or(s.cluster, source))),
		Severity: scale(s.severity, "critical", "error", "warning", "info"), Component: "vault",
		Group: plain.write(200, words(s.cluster)), Class: string(e.Kind),
		Details: map[string]string{
			"what happened": plain.write(4000, words(s.text)), "evidence": plain.write(4000, words(s.evidenceText())),
			"from": plain.write(1000, words(s.origins)), "status": plain.write(4000, words(s.status)),
			"what to do": plain.write(4000, s.next...), "belongs to": plain.write(1000, s.footer...),
		},
	}
	maps.DeleteFunc(payload.Details, func(_, text string) bool { return text == "" })
	if !e.At.IsZero() {
		payload.Timestamp = e.At.UTC().Format(time.RFC3339)
	}
	return payload
}

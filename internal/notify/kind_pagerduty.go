package notify

import (
	"bytes"
	"context"
	"net/http"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
)

func pagerDutyKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "pagerduty", Needs: []string{"token_file"},
			DefaultURL: func(config.Notify) string { return "https://events.pagerduty.com/v2/enqueue" },
		},
		perMinute: 120, together: true, send: (*Destination).sendPagerDuty,
	}
}

// resolved is the thread of an incident that was resolved at PagerDuty.
const resolved = "resolved"

// sendPagerDuty sends an event with the routing key, which stands in its body. After "resolve" each event would open a
// new incident there, so only those are sent that are worth a call.
func (d *Destination) sendPagerDuty(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	if thread == resolved && !n.Calls() && n[0].WazuhLevel() < d.cfg.Level {
		return answer{}, thread, nil
	}
	key, f := d.token()
	if f != nil {
		return answer{}, "", f
	}
	message, err := PagerDuty(n, key)
	if err != nil {
		return answer{}, "", failure(Rejected, "the event cannot be written: %v", err)
	}
	a, f := d.web.post(ctx, outgoing{Request: Request{Message: message}, header: make(http.Header), secret: key})
	if f != nil && a.status == http.StatusBadRequest && bytes.Contains(a.body, []byte("routing")) {
		f.Outcome = Unauthorized // not this event is wrong, but the key
	}
	if n[0].Kind == event.KindClosed {
		return a, resolved, f
	}
	return a, known, f
}

type (
	pagerDuty struct {
		RoutingKey string        `json:"routing_key"`
		Action     string        `json:"event_action"`
		DedupKey   string        `json:"dedup_key"`
		Client     string        `json:"client,omitempty"`
		Payload    *pagerPayload `json:"payload,omitempty"`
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

// PagerDuty writes an event for the Events API v2. The incident there follows ours: it is triggered, acknowledged when
// somebody has answered, and resolved when somebody has closed it. key is the routing key of the service. A summary has
// at most 1,024 characters (https://developer.pagerduty.com/docs/send-alert-event).
func PagerDuty(n Notice, key string) (Message, error) {
	s, e := n.story(), n[0]
	m := pagerDuty{RoutingKey: key, DedupKey: n.Thread()}
	switch s.step {
	case acknowledged:
		m.Action = "acknowledge"
	case over:
		m.Action = "resolve"
	case calls, goesOn:
		from := s.cluster
		if from == "" {
			from = source
		}
		m.Action, m.Client = "trigger", source
		m.Payload = &pagerPayload{
			Summary: plain.write(1024, words(s.text)), Source: plain.write(200, words(from)), Severity: grade(s.level, "critical", "error",
				"warning", "info"), Component: "vault",
			Group: plain.write(200, words(s.cluster)), Class: string(e.Kind),
			Details: map[string]string{"what happened": plain.write(4000, words(s.text)), "what to do": plain.write(4000, s.next...),
				"belongs to": plain.write(1000, s.facts()...)},
		}
		if !e.At.IsZero() {
			m.Payload.Timestamp = e.At.UTC().Format(time.RFC3339)
		}
	}
	return jsonMessage(m)
}

package notify

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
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

// sendPagerDuty sends events with the routing key, which stands in their body. After "resolve" each event would open a
// new incident there, so only those are sent that are worth a call.
func (d *Destination) sendPagerDuty(ctx context.Context, n Notice, before thread) (a answer, after thread, f *Failure) {
	if before.Over && !n.Calls() && n[0].WazuhLevel() < d.cfg.Level {
		return answer{}, before, nil
	}
	key, f := d.token()
	if f != nil {
		return answer{}, before, f
	}
	events, after := pagerDutyEvents(n, key, before)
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

// pagerDutyEvents tell the Events API v2 of a notice. The alerts there follow our incident: they are triggered,
// acknowledged when somebody has answered, and resolved when somebody has closed it. routingKey is that of the service. A
// summary has at most 1,024 characters (https://developer.pagerduty.com/docs/send-alert-event).
func pagerDutyEvents(n Notice, routingKey string, before thread) (events []pagerDuty, after thread) {
	s, e := n.story(), n[0]
	key, settle, after := n.page(before)
	if key != "" {
		summary := plain.write(1024, words(s.text))
		if s.headline != "" {
			summary = s.shortTitle(1024)
		}
		m := pagerDuty{RoutingKey: routingKey, DedupKey: key, Action: "trigger", Client: source, Payload: &pagerPayload{
			Summary: summary, Source: plain.write(200, words(cmp.Or(s.cluster, source))),
			Severity: grade(s.level, "critical", "error", "warning", "info"), Component: "vault",
			Group: plain.write(200, words(s.cluster)), Class: string(e.Kind),
			Details: map[string]string{
				"what happened": plain.write(4000, words(s.text)), "what to do": plain.write(4000, s.next...),
				"belongs to": plain.write(1000, s.facts()...),
			},
		}}
		if len(s.addresses) > 0 {
			m.Payload.Details["from"] = plain.write(1000, words(display.Words(s.addresses, 64)))
		}
		if !e.At.IsZero() {
			m.Payload.Timestamp = e.At.UTC().Format(time.RFC3339)
		}
		if s.link != "" {
			m.Links = []pagerLink{{s.link, s.linkText()}}
		}
		events = append(events, m)
	}
	for _, open := range settle {
		action := map[bool]string{true: "acknowledge", false: "resolve"}[s.step == acknowledged]
		events = append(events, pagerDuty{RoutingKey: routingKey, DedupKey: open, Action: action})
	}
	return events, after
}

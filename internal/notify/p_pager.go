package notify

import (
	"encoding/json"
	"fmt"
	"net/url"
	"time"
)

// grade is how a service calls it that an event has a level of 14 and more, from 12, from 8, or below.
func grade[T any](level int, from14, from12, from8, below T) T {
	switch {
	case level >= 14:
		return from14
	case level >= 12:
		return from12
	case level >= 8:
		return from8
	}
	return below
}

// source is who tells, where a service wants to know.
const source = "custom-vault"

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
			Summary: plain.write(1024, words(s.text)), Source: plain.write(200, words(from)), Severity: grade(s.level, "critical", "error", "warning", "info"), Component: "vault",
			Group: plain.write(200, words(s.cluster)), Class: string(e.Kind),
			Details: map[string]string{"what happened": plain.write(4000, words(s.text)), "what to do": plain.write(4000, s.next...), "belongs to": plain.write(1000, s.facts()...)},
		}
		if !e.At.IsZero() {
			m.Payload.Timestamp = e.At.UTC().Format(time.RFC3339)
		}
	}
	return jsonMessage(m)
}

// Request is a message that goes to an address below the one that is configured.
type Request struct {
	Message
	Path string // with the query
}

type opsgenieAlert struct {
	Message     string            `json:"message"`
	Alias       string            `json:"alias"`
	Description string            `json:"description"`
	Entity      string            `json:"entity,omitempty"`
	Source      string            `json:"source"`
	Priority    string            `json:"priority"`
	Tags        []string          `json:"tags"`
	Details     map[string]string `json:"details"`
}

// Opsgenie writes requests for the Alert API, which Jira Service Management has, too. The alert there follows our
// incident. known says that there is one. A message has at most 130 characters, and a description 15,000
// (https://docs.opsgenie.com/docs/alert-api).
//
// A second alert with the same alias only raises a count
// (https://support.atlassian.com/opsgenie/docs/what-is-alert-de-duplication), so its text goes into a note. The alert
// is sent all the same: it calls people if they have closed the first one.
func Opsgenie(n Notice, known bool) ([]Request, error) {
	s := n.story()
	text := plain.write(14_000, append([]piece{words(s.text + "\n\n")}, s.whatNext()...)...)
	var requests []Request
	if s.step == calls || s.step == goesOn && !known {
		m, err := jsonMessage(opsgenieAlert{
			Message: plain.write(130, words(s.title)), Alias: n.Thread(), Description: text,
			Entity: plain.write(200, words(s.cluster)), Source: source, Priority: grade(s.level, "P1", "P2", "P3", "P5"), Tags: []string{source, string(n[0].Kind)},
			Details: map[string]string{"incident": s.incident, "level": fmt.Sprint(s.level), "belongs to": plain.write(1000, s.facts()...)},
		})
		if requests = append(requests, Request{Message: m}); err != nil || !known {
			return requests, err
		}
	}
	m, err := jsonMessage(map[string]string{"source": source, "note": text})
	action := map[step]string{calls: "notes", goesOn: "notes", acknowledged: "acknowledge", over: "close"}[s.step]
	return append(requests, Request{m, "/" + n.Thread() + "/" + action + "?identifierType=alias"}), err
}

type hiveAlert struct {
	Type        string   `json:"type"`
	Source      string   `json:"source"`
	SourceRef   string   `json:"sourceRef"`
	Title       string   `json:"title"`
	Description string   `json:"description"`
	Severity    int      `json:"severity"`
	Date        int64    `json:"date,omitempty"`
	Tags        []string `json:"tags"`
}

// hiveText is what TheHive shows as Markdown.
func (s story) hiveText() string {
	text := markdown.write(8000, words(s.text))
	if next := s.whatNext(); next != nil {
		text += "\n\n" + markdown.write(8000, next...)
	}
	return text + "\n\n" + markdown.write(1000, s.facts()...)
}

// TheHiveAlert writes a new alert for TheHive 5. type, source and sourceRef together name it: there is one for each
// incident (https://docs.strangebee.com/thehive/api-docs/#operation/Create%20Alert).
func TheHiveAlert(n Notice) (Request, error) {
	s, e := n.story(), n[0]
	alert := hiveAlert{
		Type: "vault", Source: source, SourceRef: n.Thread(), Title: plain.write(500, words(s.title)), Description: s.hiveText(), Severity: grade(s.level, 4, 3, 2, 1),
		Tags: []string{source, string(e.Kind)},
	}
	if !e.At.IsZero() {
		alert.Date = e.At.UnixMilli()
	}
	m, err := jsonMessage(alert)
	return Request{m, "/api/v1/alert"}, err
}

// TheHiveComment writes a comment on the alert with an id.
func TheHiveComment(n Notice, id string) (Request, error) {
	m, err := jsonMessage(map[string]string{"message": n.story().hiveText()})
	return Request{m, "/api/v1/alert/" + url.PathEscape(id) + "/comment"}, err
}

// TheHiveSearch asks for the id of the alert that a notice belongs to.
func TheHiveSearch(n Notice) (Request, error) {
	m, err := jsonMessage(map[string]any{"query": []map[string]any{
		{"_name": "listAlert"}, {"_name": "filter", "_field": "sourceRef", "_value": n.Thread()}, {"_name": "page", "from": 0, "to": 1},
	}})
	return Request{m, "/api/v1/query?name=alerts"}, err
}

// TheHiveID finds the id of an alert in an answer: that of a new alert, or the first of a list.
func TheHiveID(answer []byte) string {
	type alert struct {
		ID string `json:"_id"`
	}
	var one alert
	if json.Unmarshal(answer, &one) == nil {
		return one.ID
	}
	var list []alert
	if json.Unmarshal(answer, &list) == nil && len(list) > 0 {
		return list[0].ID
	}
	return ""
}

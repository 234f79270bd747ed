package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"custom-vault/internal/config"
)

func theHiveKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "thehive", Needs: []string{"token_file"},
		},
		perMinute: 120, together: true, send: (*Destination).sendTheHive,
	}
}

// sendTheHive makes an alert for an incident, and comments on it later.
func (d *Destination) sendTheHive(ctx context.Context, n Notice, id string) (answer, string, *Failure) {
	if id != "" {
		return d.commentTheHive(ctx, n, id)
	}
	request, err := TheHiveAlert(n)
	a, f := d.ask(ctx, "Bearer", request, err)
	if f == nil {
		return a, TheHiveID(a.body), nil
	}
	if a.status != http.StatusBadRequest || !bytes.Contains(a.body, []byte("already exist")) {
		return a, "", f
	}
	// It was made before a crash, and nobody has noted its id.
	request, err = TheHiveSearch(n)
	if a, f = d.ask(ctx, "Bearer", request, err); f != nil {
		return a, "", f
	}
	if id = TheHiveID(a.body); id == "" {
		return a, "", failure(BadAnswer, "TheHive has an alert of incident %s, and does not find it", n.Thread())
	}
	return d.commentTheHive(ctx, n, id)
}

func (d *Destination) commentTheHive(ctx context.Context, n Notice, id string) (answer, string, *Failure) {
	request, err := TheHiveComment(n, id)
	a, f := d.ask(ctx, "Bearer", request, err)
	if f != nil && f.Outcome == NotFound { // somebody has deleted the alert
		f.Outcome = Rejected
	}
	return a, id, f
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
		Type: "vault", Source: source, SourceRef: n.Thread(), Title: plain.write(500, words(s.title)), Description: s.hiveText(),
		Severity: grade(s.level, 4, 3, 2, 1),
		Tags:     []string{source, string(e.Kind)},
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

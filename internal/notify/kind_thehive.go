package notify

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

func theHiveKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "thehive", Needs: []string{"token_file"},
		},
		perMinute: 120, together: true, send: (*Destination).sendTheHive,
	}
}

// sendTheHive makes an alert for an incident, and keeps it up to date.
func (d *Destination) sendTheHive(ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
	if before.At != "" {
		return d.updateTheHive(ctx, n, before)
	}
	request, err := TheHiveAlert(n)
	a, f := d.ask(ctx, "Bearer", request, err)
	if f == nil {
		_, seen := hiveObservables(n, nil)
		return a, thread{At: TheHiveID(a.body), Seen: seen}, nil
	}
	if a.status != http.StatusBadRequest || !bytes.Contains(a.body, []byte("already exist")) {
		return a, before, f
	}
	// It was made before a crash, and nobody has noted its id.
	request, err = TheHiveSearch(n)
	if a, f = d.ask(ctx, "Bearer", request, err); f != nil {
		return a, before, f
	}
	if before.At = TheHiveID(a.body); before.At == "" {
		return a, before, failure(BadAnswer, "TheHive has an alert of incident %s, and does not find it", n.Thread())
	}
	return d.updateTheHive(ctx, n, before)
}

// updateTheHive raises and reopens the alert if a person is needed, adds new observables, and comments. The comment comes
// last, since a retry would double it. What TheHive refuses of the rest does not keep it back: an observable is there
// already, an alert has become a case, or the user lacks a right. A missing right is reported after the comment.
func (d *Destination) updateTheHive(ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
	type change struct {
		method, path string
		body         any
		right        string
	}
	var changes []change
	s, after, alert := n.story(), before, "/api/v1/alert/"+url.PathEscape(before.At)
	if n.pagesAgain(before) {
		changes = append(changes,
			change{http.MethodPatch, alert, hiveUpdate{Title: s.shortTitle(500), Severity: hiveSeverity(max(s.severity, before.Severity))},
				"manageAlert/update"},
			change{http.MethodPatch, alert, hiveUpdate{Status: "New"}, "manageAlert/reopen"})
	}
	var fresh []hiveObservable
	fresh, after.Seen = hiveObservables(n, before.Seen)
	for _, o := range fresh {
		changes = append(changes, change{http.MethodPost, alert + "/observable", o, "manageObservable"})
	}
	var missing []string
	for _, c := range changes {
		m, err := jsonMessage(c.body)
		a, f := d.ask(ctx, "Bearer", Request{m, c.path, c.method}, err)
		if f != nil && f.Outcome != Rejected && a.status != http.StatusForbidden && a.status != http.StatusNotFound && a.status != http.StatusMultiStatus {
			return a, before, f
		}
		if a.status == http.StatusForbidden {
			missing = append(missing, c.right)
		}
	}
	m, err := jsonMessage(map[string]string{"message": s.markdownText(8000)})
	a, f := d.ask(ctx, "Bearer", Request{Message: m, Path: alert + "/comment"}, err)
	if f != nil && f.Outcome == NotFound { // somebody has deleted the alert
		f.Outcome = Rejected
	}
	if f == nil && len(missing) > 0 {
		f = failure(Rejected, "TheHive took the comment, but denied the update of the alert (403): give its user %s",
			strings.Join(slices.Compact(missing), " and "))
	}
	return a, after, f
}

func hiveSeverity(severity incident.Severity) int { return scale(severity, 4, 3, 2, 1) }

// maxObservables bounds those of one alert.
const maxObservables = 50

// hiveObservables are those of a notice whose hashes are not among seen. The types are among TheHive's default ones.
func hiveObservables(n Notice, seen []string) (fresh []hiveObservable, all []string) {
	all = slices.Clone(seen)
	for _, o := range n.observables() {
		hash := fmt.Sprintf("%.6x", sha256.Sum256(fmt.Append(nil, o.what, o.value)))
		if !slices.Contains(all, hash) && len(all) < maxObservables {
			kind := [...][2]string{aUser: {"other", "user"}, anAddress: {"ip", "client"}, aResource: {"uri_path", "resource"}}[o.what]
			all, fresh = append(all, hash), append(fresh, hiveObservable{kind[0], display.Clip(display.Visible(o.value), 1000), []string{kind[1]}})
		}
	}
	return fresh, all
}

type hiveUpdate struct {
	Title    string `json:"title,omitempty"`
	Severity int    `json:"severity,omitempty"`
	Status   string `json:"status,omitempty"`
}

type hiveObservable struct {
	Type string   `json:"dataType"`
	Data string   `json:"data"`
	Tags []string `json:"tags"`
}

type hiveAlert struct {
	Type        string           `json:"type"`
	Source      string           `json:"source"`
	SourceRef   string           `json:"sourceRef"`
	Title       string           `json:"title"`
	Description string           `json:"description"`
	Severity    int              `json:"severity"`
	Date        int64            `json:"date,omitempty"`
	Tags        []string         `json:"tags"`
	Link        string           `json:"externalLink,omitempty"`
	Observables []hiveObservable `json:"observables,omitempty"`
}

// TheHiveAlert writes a new alert for TheHive 5. type, source and sourceRef together name it: there is one for each
// incident (https://docs.strangebee.com/thehive/api-docs/#operation/Create%20Alert).
func TheHiveAlert(n Notice) (Request, error) {
	s, e := n.story(), n.main()
	alert := hiveAlert{
		Type: "vault", Source: source, SourceRef: n.Thread(), Title: s.shortTitle(500), Description: s.markdownText(8000),
		Severity: hiveSeverity(s.severity), Tags: []string{source, string(e.Kind)}, Link: s.link,
	}
	alert.Observables, _ = hiveObservables(n, nil)
	if !e.At.IsZero() {
		alert.Date = e.At.UnixMilli()
	}
	m, err := jsonMessage(alert)
	return Request{Message: m, Path: "/api/v1/alert"}, err
}

// TheHiveSearch asks for the id of the alert that a notice belongs to.
func TheHiveSearch(n Notice) (Request, error) {
	m, err := jsonMessage(map[string]any{"query": []map[string]any{
		{"_name": "listAlert"}, {"_name": "filter", "_field": "sourceRef", "_value": n.Thread()}, {"_name": "page", "from": 0, "to": 1},
	}})
	return Request{Message: m, Path: "/api/v1/query?name=alerts"}, err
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

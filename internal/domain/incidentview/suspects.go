package incidentview

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
)

// client is a token in one pair of hands. The owner of a stolen token is another client than the attacker.
type client struct{ token, address, userAgent string }

// batchPrefix is how much of a batch token's hash every stored record has.
const batchPrefix = len(alert.HashPrefix) + 8

// tokenOf names a request's token as the audit log does. It is empty for an anonymous request.
func tokenOf(record *alert.Record) string {
	actor := record.Actor()
	if actor.Accessor != "" || (actor.Acting != alert.ActingToken && actor.Acting != alert.ActingLoggedIn) {
		return actor.Accessor
	}
	hash := cmp.Or(record.Auth.ClientToken, record.ClientToken)
	return "batch:" + hash[:min(len(hash), batchPrefix)]
}

func clientOf(record *alert.Record) client {
	return client{tokenOf(record), record.From(), record.UserAgent}
}

// isFlagged reports whether an alert is part of the reason for an incident. Once an incident pages, what is only watched
// is no reason: it may be the owner's.
func isFlagged(a *Alert, severity incident.Severity) bool {
	if severity == incident.Low {
		return a.Decision.Wanted >= escalation.Watch || len(a.Input.Seen.Findings) > 0
	}
	pages := func(f detector.Finding) bool { return f.Confidence >= detector.Medium }
	return a.Decision.Wanted >= escalation.Notify || slices.ContainsFunc(a.Input.Seen.Findings, pages)
}

// suspectClients returns the clients with a flagged request, other than the owner's.
func suspectClients(f *Facts) map[client]bool {
	clients := make(map[client]bool)
	for i := range f.Alerts {
		a := &f.Alerts[i]
		if record := a.Input.Alert.Record; record != nil && !a.Before && isFlagged(a, f.Incident.Severity) {
			clients[clientOf(record)] = true
		}
	}
	isOwners := ownersOrigins(f, clients)
	maps.DeleteFunc(clients, func(c client, _ bool) bool { return isOwners[c.origin()] })
	return clients
}

// Suspects says for each of the alerts whether it is the attacker's: it comes from a suspect client, or uses a token that
// such a client has created. If no request is flagged, all of the incident's own are.
func Suspects(f *Facts) []bool {
	clients := suspectClients(f)
	suspect := make([]bool, len(f.Alerts))
	created := make(map[string]bool)
	for i := range f.Alerts {
		a := &f.Alerts[i]
		record := a.Input.Alert.Record
		if record == nil || len(clients) == 0 {
			suspect[i] = !a.Before
			continue
		}
		suspect[i] = clients[clientOf(record)] || created[tokenOf(record)]
		if child := childOf(record); suspect[i] && child != "" {
			created[child] = true
		}
	}
	return suspect
}

// childOf returns the accessor of the token that a request has created, or "".
func childOf(record *alert.Record) string {
	if !record.CreatesToken() || record.Outcome() != alert.Done {
		return ""
	}
	return cmp.Or(record.Response.AuthAccessor, record.Response.WrappedAccessor)
}

// request is what was asked of Vault once.
type request struct {
	*Alert
	event.Call
	suspect bool
}

func (r *request) record() *alert.Record { return r.Input.Alert.Record }

func (r *request) at() time.Time { return timeOf(r.Alert) }

func (r *request) exposesSecret() bool { return r.Ended == event.CallAllowed && r.ReadsSecret() }

func timeOf(a *Alert) time.Time { return escalation.EvidenceTime(a.Input.Alert).UTC() }

func requestsOf(f *Facts, suspect []bool) (all []request) {
	alerts := make([]*alert.Alert, len(f.Alerts))
	for i := range f.Alerts {
		alerts[i] = f.Alerts[i].Input.Alert
	}
	for _, i := range event.OnePerRequest(alerts) {
		all = append(all, request{Alert: &f.Alerts[i], Call: event.CallOf(alerts[i]), suspect: suspect[i]})
	}
	return all
}

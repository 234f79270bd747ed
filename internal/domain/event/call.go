package event

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
)

// How a request ended.
const (
	CallAllowed = "allowed"
	CallDenied  = "denied"
	CallFailed  = "failed"
	CallUnknown = "unknown"
)

// Call is what was asked of Vault once, in the words of events: alice <Did> <Path>, or alice tried to <Do> <Path>.
type Call struct {
	Did, Do, Path string
	Ended         string
	Route         endpoint.Route

	record *alert.Record
	rule   string // id of Wazuh's rule
}

// CallOf tells of the request of an alert that has an audit record.
func CallOf(about *alert.Alert) Call {
	a := actOf(about.Record)
	switch {
	case about.Record.Login():
		a.done, a.do = "logged in at", "log in at"
	case a.done == "":
		a.done, a.do = "sent a request to", "send a request to"
	}
	return Call{
		Did: a.done, Do: a.do, Path: a.on, Ended: outcomeOf(about.Record), Route: endpoint.RouteOf(about.Record),
		record: about.Record, rule: about.Rule.ID,
	}
}

// OnePerRequest returns, for each request among the alerts, the index of the alert that tells most about it. A request
// has up to two records, and a record can have several alerts. The result is in the order of Vault's clock.
func OnePerRequest(alerts []*alert.Alert) (chosen []int) {
	place := make(map[string]int)
	for i, a := range alerts {
		if a.Record == nil {
			continue
		}
		at, known := place[a.Record.RequestID]
		switch {
		case a.Record.RequestID == "" || !known:
			place[a.Record.RequestID] = len(chosen)
			chosen = append(chosen, i)
		case a.Record.Type == "response" || outcomeOf(alerts[chosen[at]].Record) == CallUnknown:
			chosen[at] = i
		}
	}
	slices.SortStableFunc(chosen, func(a, b int) int {
		return escalation.EvidenceTime(alerts[a]).Compare(escalation.EvidenceTime(alerts[b]))
	})
	return chosen
}

// Text says what the request did to an object, or that it was denied, failed or only tried.
func (r *Call) Text(object string) string {
	switch r.Ended {
	case CallAllowed:
		return r.Did + " " + object
	case CallDenied:
		return "was not allowed to " + r.Do + " " + object
	case CallFailed:
		return "failed to " + r.Do + " " + object
	}
	return "tried to " + r.Do + " " + object
}

// ReadsSecret says whether a request is for a secret, or for one that is made for it.
func (r *Call) ReadsSecret() bool { return asksForSecret(r.record, r.Route) }

// GivesSecret says whether a record shows that Vault has allowed somebody to read a secret.
func GivesSecret(record *alert.Record) bool {
	return asksForSecret(record, endpoint.RouteOf(record)) && outcomeOf(record) == CallAllowed
}

func outcomeOf(r *alert.Record) string {
	switch r.Outcome() {
	case alert.Done:
		return CallAllowed
	case alert.Denied:
		return CallDenied
	case alert.Failed:
		return CallFailed
	case alert.Asked:
		if r.Auth.Judged && r.Auth.Allowed && !r.Login() && !r.Cut {
			return CallAllowed
		}
	}
	return CallUnknown
}

// asksForSecret errs towards yes, unlike endpoint.Take: people replace what it names, and a plugin may hand out a secret anywhere.
func asksForSecret(record *alert.Record, route endpoint.Route) bool {
	settings := route.Name == endpoint.Metadata || route.Name == endpoint.EngineConfig && route.Rest == ""
	return record.Operation == "read" && route.Engine.HasSecrets() && !settings
}

// DeletesSecret says whether the request deletes or destroys a secret of a key-value engine, or versions of it.
func (r *Call) DeletesSecret() bool {
	return r.record.MountType == "kv" && endpoint.Of(r.record).Verb == endpoint.Destroy
}

// ChangesSecret says whether the request writes a secret of a key-value engine.
func (r *Call) ChangesSecret() bool { return writesSecret(r) && !r.DeletesSecret() }

// Writes says whether the request changes something.
func (r *Call) Writes() bool { return r.record.Writes() }

// Secret names a secret in one way, whether its data or its metadata was asked for (KV version 2).
func (r *Call) Secret() string {
	switch route := r.Route; {
	case route.Engine == endpoint.KV && route.Name == endpoint.EngineConfig && route.Rest == "":
		return route.Mount
	case route.Is(endpoint.Data, endpoint.Metadata, endpoint.Subkeys):
		return route.Mount + route.Rest
	}
	return r.Path
}

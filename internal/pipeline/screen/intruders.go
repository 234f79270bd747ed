package screen

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
)

const (
	// ReportWithin is how long vault-seal has to report that a seal was its own request: agents read their files every
	// two seconds.
	ReportWithin = 10 * time.Second
	// sameSeal is how far a request and the report about it may be apart.
	sameSeal = time.Minute
)

// Intruders tracks who else uses our tokens. All misuses of one token at a cluster are one incident, which is announced
// when it begins and while it grows. It is not safe for concurrent use, and a restart forgets it.
type Intruders struct {
	tokens   map[tokenKey]*misuse
	seals    []unplannedSeal
	reported map[string]time.Time // by cluster: when vault-seal last reported a seal without a plan
}

type tokenKey struct {
	cluster string
	token   event.Credential
}

type misuse struct {
	reminder incident.Reminder
	last     *alert.Alert // nil after a restart
}

type unplannedSeal struct {
	cluster  string
	alert    *alert.Alert
	deadline time.Time
}

// NewIntruders knows of none.
func NewIntruders() *Intruders {
	return &Intruders{tokens: make(map[tokenKey]*misuse), reported: make(map[string]time.Time)}
}

// MisuseSubject is the subject of the incident about a token.
func MisuseSubject(token event.Credential) string { return "token:" + string(token) }

// NoteSeal notes a seal with the sealer's token that no plan of ours asked for. It is an intruder's unless vault-seal
// reports it in time: then somebody has started vault-seal through the Wazuh API.
func (in *Intruders) NoteSeal(cluster string, a *alert.Alert, now time.Time) {
	in.seals = append(in.seals, unplannedSeal{cluster, a, now.Add(ReportWithin)})
}

// NoteSealReport notes that vault-seal has reported a seal without a plan.
func (in *Intruders) NoteSealReport(cluster string, at time.Time) { in.reported[cluster] = at }

// Due returns a sighting for each of the suspects that Screen.Due has found to be intruders, and for each seal that
// vault-seal has not reported in time.
func (in *Intruders) Due(suspects []PendingSuspect, now time.Time) (found []incident.Sighting) {
	for _, s := range suspects {
		token := event.SamePolicyToken
		if s.Own {
			token = event.DaemonsToken
		}
		found = append(found, in.sighting(tokenKey{s.Cluster, token}, s.Alert))
	}
	in.seals = slices.DeleteFunc(in.seals, func(s unplannedSeal) bool {
		if at, ok := in.reported[s.cluster]; ok && at.Sub(s.alert.Timestamp).Abs() < sameSeal {
			return true
		}
		if now.Before(s.deadline) {
			return false
		}
		found = append(found, in.sighting(tokenKey{s.cluster, event.SealersToken}, s.alert))
		return true
	})
	return found
}

func (in *Intruders) sighting(key tokenKey, a *alert.Alert) incident.Sighting {
	in.misuseOf(key).last = a
	return incident.Sighting{
		Key: a.Key.String(), Cluster: key.cluster, Subject: MisuseSubject(key.token), Name: "a token of custom-vault",
		At: a.Timestamp, Decision: escalation.Decision{Wanted: escalation.Notify, Rule: "intruder", Severity: event.IntruderLevel},
		Type: incident.StolenToken, Actor: "custom-vault",
	}
}

func (in *Intruders) misuseOf(key tokenKey) *misuse {
	if in.tokens[key] == nil {
		in.tokens[key] = new(misuse)
	}
	return in.tokens[key]
}

// Announce reports whether an event about a token's incident is due, and returns the last misuse; that is nil after a
// restart. An event that was published before the restart has the same id, so the outbox dedupes it.
func (in *Intruders) Announce(n *incident.Incident, token event.Credential, now time.Time) (last *alert.Alert, due bool) {
	key := tokenKey{n.Cluster, token}
	if in.tokens[key] == nil && !n.Open(now) {
		return nil, false
	}
	m := in.misuseOf(key)
	return m.last, m.reminder.Due(n, now)
}

// Package incident says which alerts belong together. It is pure: the open incident comes in, the changed one goes out.
// It must never touch the world.
package incident

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"custom-vault/internal/domain/escalation"
)

// Idle is how long an incident stays open without a further alert.
const Idle = time.Hour

// KeptFirst is how many of an incident's first alerts are evidence, even if they are ordinary.
const KeptFirst = 200

// Incident is what one subject did to one cluster, from the first alert that was worth watching.
type Incident struct {
	ID      string
	Cluster string
	Subject string
	Name    string // what to call the subject
	Opened  time.Time
	Last    time.Time
	Grave   time.Time // when a rule last asked to tell people, or for more; zero: none has
	Alerts  int
	Highest escalation.Action
	Rule    string // the rule that asked for Highest

	Type     Type
	Severity Severity
	Actor    string // whom the title names: the identity of the alert that set Type
}

// Open reports whether a further alert at that time still belongs to the incident.
func (i *Incident) Open(at time.Time) bool { return at.Sub(i.Last) < Idle }

// Keeps reports whether the ordinary request that has joined last, at that time, is evidence. The incident of a busy
// service never becomes idle, so being open is not enough.
func (i *Incident) Keeps(at time.Time) bool {
	return i.Alerts <= KeptFirst || !i.Grave.IsZero() && at.Sub(i.Grave) < Idle
}

// Sighting is one decided alert, as far as it concerns incidents.
type Sighting struct {
	Key      string // the alert's key: two incidents never have the same first alert
	Cluster  string
	Subject  string
	Name     string
	At       time.Time
	Decision escalation.Decision
	Again    bool // the alert belongs to the incident already, and was decided again
}

// Takes reports whether a sighting would join current, which may be nil, or open an incident.
func Takes(current *Incident, at time.Time, wanted escalation.Action) bool {
	return wanted >= escalation.Watch || (current != nil && current.Open(at))
}

// Join adds a sighting to the subject's incident, if there is an open one, or opens one if the sighting is worth it. It
// returns nil where there is nothing to keep: no subject, or nothing but ordinary acts.
func Join(current *Incident, s Sighting) *Incident {
	if s.Subject == "" || !Takes(current, s.At, s.Decision.Wanted) {
		return nil
	}
	if current == nil || !current.Open(s.At) {
		current = &Incident{ID: idOf(s), Cluster: s.Cluster, Subject: s.Subject, Opened: s.At}
	}
	next := *current
	if !s.Again {
		next.Alerts++
	}
	next.Name = s.Name
	if s.At.After(next.Last) {
		next.Last = s.At
	}
	goesOn := len(s.Decision.Rested) > 0 && !next.Grave.IsZero() // a rule would ask again, but for its cooldown
	if (s.Decision.Wanted >= escalation.Notify || goesOn) && s.At.After(next.Grave) {
		next.Grave = s.At
	}
	if s.Decision.Wanted > next.Highest || next.Rule == "" {
		next.Highest, next.Rule = s.Decision.Wanted, s.Decision.Rule
	}
	return &next
}

// idOf depends on the first alert alone, so that handling it again after a crash opens the same incident.
func idOf(s Sighting) string {
	sum := sha256.Sum256([]byte("incident\x00" + s.Cluster + "\x00" + s.Subject + "\x00" + s.Key))
	return "inc-" + hex.EncodeToString(sum[:6])
}

// Package incident says which alerts belong together, and what kind of attack they look like. It is pure: the open
// incident comes in, the changed one goes out.
package incident

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"custom-vault/internal/domain/escalation"
)

const (
	// Idle is how long an incident takes ordinary requests after its last alert.
	Idle = time.Hour
	// Lifetime is how long an incident lasts after it began or last paged. That of a busy service is never idle.
	Lifetime = 24 * time.Hour
)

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
	Grave   time.Time // when a rule last asked to page, or for more; zero: none has
	Alerts  int
	Highest escalation.Action
	Rule    string // the rule that asked for Highest

	Type     Type
	Severity Severity
	Actor    string    // whom the title names: the identity of the alert that set Type
	Closed   time.Time // of the last verdict, and not before Last was then; zero: there is none
}

// Open reports whether any further alert at that time still belongs to the incident.
func (i *Incident) Open(at time.Time) bool {
	isCurrent := at.Sub(i.Opened) < Lifetime || at.Sub(i.Grave) < Lifetime
	return isCurrent && at.Sub(i.Last) < Idle
}

// IsClosed reports whether an operator has given a verdict, and no rule has paged since.
func (i *Incident) IsClosed() bool { return !i.Closed.IsZero() && !i.Grave.After(i.Closed) }

// AwaitsVerdict reports whether the incident has paged within Lifetime before a time, and is not closed.
func (i *Incident) AwaitsVerdict(at time.Time) bool {
	return at.Sub(i.Grave) < Lifetime && !i.IsClosed()
}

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

	Type  Type   // empty: the alert says nothing about the kind of attack
	Actor string // for the title; empty: Name
}

// continues reports whether an alert belongs to the incident, which may be nil. An attacker may pause for hours, so
// one that awaits a verdict takes what is notable even after it has become idle.
func (i *Incident) continues(at time.Time, wanted escalation.Action) bool {
	if i == nil {
		return false
	}
	return i.Open(at) || (wanted >= escalation.Watch && i.AwaitsVerdict(at))
}

// Takes reports whether a sighting would join current, which may be nil, or open an incident.
func Takes(current *Incident, at time.Time, wanted escalation.Action) bool {
	return wanted >= escalation.Watch || current.continues(at, wanted)
}

// Join adds a sighting to the subject's incident, if there is an open one, or opens one if the sighting is worth it. It
// returns nil where there is nothing to keep: no subject, or nothing but ordinary acts.
func Join(current *Incident, s Sighting) *Incident {
	if s.Subject == "" || !Takes(current, s.At, s.Decision.Wanted) {
		return nil
	}
	if !current.continues(s.At, s.Decision.Wanted) {
		current = &Incident{ID: idOf(s), Cluster: s.Cluster, Opened: s.At}
	}
	next := *current
	next.Subject = s.Subject
	next.Name = s.Name
	if !s.Again {
		next.Alerts++
	}
	if s.At.After(next.Last) {
		next.Last = s.At
	}
	next.Grade(s)
	if next.pages(s.Decision) && s.At.After(next.Grave) {
		next.Grave = s.At
	}
	if s.Decision.Wanted > next.Highest || next.Rule == "" {
		next.Highest, next.Rule = s.Decision.Wanted, s.Decision.Rule
	}
	return &next
}

// pages reports whether a decision pages, or would do so again but for its rule's cooldown.
func (i *Incident) pages(d escalation.Decision) bool {
	isUnhandled := i.Severity > Low && !i.IsClosed()
	return d.Wanted >= escalation.Notify || (len(d.Rested) > 0 && isUnhandled)
}

// Grade brings type, severity and actor up to date. The first alert that pages replaces the type of an observation.
// After that, only those that page can change it, and only to a type that takes precedence.
func (i *Incident) Grade(s Sighting) {
	wasObservation := i.Severity == Low
	i.Severity = max(i.Severity, SeverityOf(s.Decision.Wanted, s.Decision.Severity))
	if s.Type == "" || (i.Severity > Low && !i.pages(s.Decision)) {
		return
	}
	beginsToPage := wasObservation && i.Severity > Low
	isCorrection := s.Again && s.Type == i.Type // the identity is known better now
	if beginsToPage || isCorrection || s.Type.rank() < i.Type.rank() {
		i.Type = s.Type
		i.Actor = s.Actor
	}
}

// idOf depends on the first alert alone, so that handling it again after a crash opens the same incident.
func idOf(s Sighting) string {
	sum := sha256.Sum256([]byte("incident\x00" + s.Cluster + "\x00" + s.Subject + "\x00" + s.Key))
	return "inc-" + hex.EncodeToString(sum[:6])
}

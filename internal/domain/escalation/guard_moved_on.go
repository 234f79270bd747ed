package escalation

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
)

// MovedOn is the name of the guard that leaves it to a person whether to seal again.
const MovedOn = "moved-on"

// UnsealedSince is a released format: the Wazuh rules of 0.1.0 and 0.2.0 raise an event's level when its text has this phrase.
const UnsealedSince = "somebody has unsealed it"

// Closure is the last time at which a whole cluster is known to have been sealed; the zero value says that none is
// known.
type Closure struct {
	At   time.Time
	Why  string // how that is known
	Open bool   // the cluster serves again
	// Since is since when the cluster has served without a break, by Vault's own word; zero: Vault does not say.
	Since time.Time
}

// Covers says whether the cluster was sealed after what an alert tells of.
func (c Closure) Covers(a *alert.Alert) bool { return c.After(EvidenceTime(a)) }

// After says whether the cluster was sealed after evidence of a time.
func (c Closure) After(seen time.Time) bool {
	return !c.At.IsZero() && !seen.After(c.At) && (c.Since.IsZero() || seen.Before(c.Since))
}

// UnreadAfter says whether unread lines may still show that the cluster was sealed after evidence of a time. They
// cannot if Vault has served without a break since then.
func (s State) UnreadAfter(seen time.Time) bool {
	return s.CatchingUp && (s.Closed.Since.IsZero() || seen.Before(s.Closed.Since))
}

func movedOnGuard() Guard {
	return Guard{
		Name: MovedOn, Holds: holdMovedOn, When: ordering,
		What: "the cluster was sealed after the request that the alert reports",
		Do:   "ask the operator who unsealed Vault whether the attack was contained; " + ByHand,
	}
}

// holdMovedOn: the cluster was sealed as a whole after the evidence, so the attacker was stopped, and only somebody
// with the keys can have opened it again. To seal it once more for the same evidence would undo that decision. Evidence
// that is younger says that the attack goes on, and does not hold.
//
// A stolen token works again after the unseal. So the other acts are held only for an alert that is first read when
// people have unsealed already: what was asked for before that goes on.
func holdMovedOn(in Input, action Action) (string, bool) {
	closed, seen := in.State.Closed, EvidenceTime(in.Alert)
	switch {
	case !closed.Covers(in.Alert), action != Seal && (!closed.Open || in.Asking == nil || in.Again != nil):
		return "", false
	case !closed.Open:
		return fmt.Sprintf("this happened at %s, before Vault was sealed at %s (%s). It is still sealed",
			stamp(seen), stamp(closed.At), closed.Why), true
	}
	// Rules 100637 and 100647 go by the words "somebody has unsealed it".
	return fmt.Sprintf("this happened at %s, before Vault was sealed at %s. Since then %s", stamp(seen), stamp(closed.At), UnsealedSince), true
}

// EvidenceTime is when what an alert tells of last happened: by Vault's clock where there is an audit record.
func EvidenceTime(a *alert.Alert) time.Time {
	if a.Record != nil && !a.Record.Time.IsZero() {
		return a.Record.Time
	}
	return a.Timestamp
}

func stamp(at time.Time) string { return at.UTC().Format("15:04:05 UTC") }

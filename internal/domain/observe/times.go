package observe

import "time"

// Ahead is how far Vault's clock may run ahead of the daemon's before it is not believed.
const Ahead = 2 * time.Minute

// Times are those that a record may be dated. Others are of a wrong clock, of a replay or of a forger.
type Times struct{ From, To time.Time }

// Accepted are the times that are accepted at a moment, of records that may be late by that much.
func Accepted(now time.Time, late time.Duration) Times {
	return Times{From: now.Add(-late), To: now.Add(Ahead)}
}

// Hold reports whether at is one of them.
func (t Times) Hold(at time.Time) bool { return !at.Before(t.From) && !at.After(t.To) }

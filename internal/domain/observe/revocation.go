package observe

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/session"
)

// Revocation says that custom-vault has revoked a token, or has tried to.
type Revocation = session.Revocation

const (
	// RevocationFor is how long a revocation is remembered.
	RevocationFor = 24 * time.Hour
	// maxRevocations bounds how many are.
	maxRevocations = 1000
)

// Revocations adds one to those that are remembered, in place of an earlier one about the same token, and forgets old
// ones.
func Revocations(all []Revocation, next Revocation) []Revocation {
	kept := make([]Revocation, 0, len(all)+1)
	for _, r := range all {
		if next.At.Sub(r.At) < RevocationFor && (r.Cluster != next.Cluster || r.Accessors[0] != next.Accessors[0]) {
			kept = append(kept, r)
		}
	}
	return append(kept[max(0, len(kept)+1-maxRevocations):], next)
}

// SetRevocations tells the windows which tokens custom-vault has revoked lately. The list must not change any more.
func (w *Windows) SetRevocations(revocations []Revocation) { w.revocations = revocations }

// taken finds the revocation of a record's token, and one after which its actor got the token.
func (w *Windows) taken(d Doing) (revoked, reminted, survived bool) {
	if len(w.revocations) == 0 {
		return false, false, false
	}
	record := d.Record
	actor := record.Actor()
	isToken := func(accessor string) bool { return accessor == actor.Accessor }
	if actor.Acting == alert.ActingInvalidToken && record.ClientToken != "" {
		sum, known := w.shared.Carriers.Kept[sumOf(d.Cluster, record.ClientToken)]
		isToken = func(accessor string) bool { return known && sumOf(d.Cluster, accessor) == sum }
	}
	for _, r := range w.revocations {
		switch is := slices.ContainsFunc(r.Accessors, isToken); {
		case r.Cluster != d.Cluster:
		case is && actor.Acting == alert.ActingInvalidToken:
			revoked = revoked || !r.Failed
		case is:
			survived = survived || r.Failed
		case actor.Acting == alert.ActingToken || actor.Acting == alert.ActingLoggedIn:
			reminted = reminted || seemsToSucceed(r, d, actor)
		}
	}
	return revoked, reminted, survived
}

// seemsToSucceed reports whether a token was issued soon after a revocation, to the same subject or at the same address.
func seemsToSucceed(r Revocation, d Doing, actor alert.Actor) bool {
	sameAddress := actor.EntityID == "" && r.From != "" && r.From == d.Record.From()
	return (r.Subject == d.Subject || sameAddress) && r.ShortlyPrecedes(session.IssueTime(d.Record))
}

// keepCarrier remembers which token a client has sent: once that is revoked, the audit log has its hash and no
// accessor.
func (s *shared) keepCarrier(d Doing) {
	record := d.Record
	if actor := record.Actor(); actor.Acting == alert.ActingToken && actor.Accessor != "" && record.ClientToken != "" {
		s.Carriers.put(sumOf(d.Cluster, record.ClientToken), sumOf(d.Cluster, actor.Accessor))
	}
}

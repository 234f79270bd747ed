package fingerprint

import (
	"slices"
	"time"
)

// Outcome says what has become of the values that were exposed. It appears in JSON.
type Outcome string

// The outcomes.
const (
	Pending    Outcome = "pending"    // no write since the exposure
	Unchanged  Outcome = "unchanged"  // a write has kept every value
	Partial    Outcome = "partial"    // a write has kept a field that is named like a credential
	Unverified Outcome = "unverified" // there was a write, and its values cannot be compared
	Rotated    Outcome = "rotated"
)

// worstFirst orders the outcomes of a write.
var worstFirst = []Outcome{Unchanged, Partial, Unverified, Rotated}

// Exposure is the time in which an attacker has read a secret.
type Exposure struct{ First, Last time.Time }

// Rotation compares the current version of a secret with what was exposed.
type Rotation struct {
	Outcome    Outcome
	At         time.Time // of the current version; zero while Pending
	Writer     string    // a subject; empty: the write was not seen
	WriterName string
	Kept       []string      // fields whose exposed value is still in the secret
	Exposed    []Fingerprint // of the exposed credentials
}

// Verify judges the rotation of one secret by its histories, one for each audit device. rekeyed has the times of Rekeyings.
func Verify(histories []History, exposure Exposure, rekeyed []time.Time) Rotation {
	best := Rotation{Outcome: Pending}
	var exposed []Fingerprint
	for i := range histories {
		r := histories[i].verify(exposure, rekeyed)
		exposed = append(exposed, r.Exposed...)
		isSameWrite := r.At.Sub(best.At).Abs() < overtaking
		isClearer := isSameWrite && best.Outcome == Unverified
		isLaterWrite := !isSameWrite && r.At.After(best.At)
		if isClearer || isLaterWrite {
			best = r
		}
	}
	best.Exposed = exposed
	return best
}

func (h *History) verify(exposure Exposure, rekeyed []time.Time) Rotation {
	r := Rotation{Outcome: Pending}
	exposed := h.exposedIn(exposure)
	for _, version := range exposed {
		r.Exposed = append(r.Exposed, version.Credentials()...)
	}
	current := h.newest()
	if current == nil || !current.At.After(exposure.Last) {
		return r
	}
	isRekeyed := func(old *Version) bool { return isAnyBetween(rekeyed, old.Seen, current.Seen) }
	if len(exposed) == 0 || isRekeyed(exposed[0]) {
		return h.withoutComparison(r, exposure)
	}
	r.Outcome = Rotated
	r.At = current.At
	r.Writer = current.Writer
	r.WriterName = current.WriterName
	for i, old := range exposed {
		outcome, kept := compare(old, current)
		if i == 0 || slices.Index(worstFirst, outcome) < slices.Index(worstFirst, r.Outcome) {
			r.Outcome = outcome
			r.Kept = kept
		}
	}
	return r
}

// exposedIn returns the version that was current at the end of an exposure, and then the older ones that were read since it began.
func (h *History) exposedIn(exposure Exposure) (exposed []*Version) {
	for i := len(h.Versions) - 1; i >= 0; i-- {
		version := &h.Versions[i]
		if version.At.After(exposure.Last) {
			continue
		}
		wasReplacedMeanwhile := len(exposed) > 0 && exposed[len(exposed)-1].At.After(exposure.First)
		if len(exposed) == 0 || wasReplacedMeanwhile || !version.Seen.Before(exposure.First) {
			exposed = append(exposed, version)
		}
	}
	return exposed
}

// withoutComparison goes by writes alone: under a new key, even a read shows other hashes.
func (h *History) withoutComparison(r Rotation, exposure Exposure) Rotation {
	for _, version := range h.Versions {
		if version.Writer != "" && version.At.After(exposure.Last) {
			r.Outcome = Unverified
			r.At = version.At
			r.Writer = version.Writer
			r.WriterName = version.WriterName
		}
	}
	return r
}

func isAnyBetween(times []time.Time, a, b time.Time) bool {
	return slices.ContainsFunc(times, func(t time.Time) bool { return t.After(a) != t.After(b) })
}

// compare also finds a value that has only moved to another field.
func compare(old, current *Version) (_ Outcome, kept []string) {
	changed := 0
	keepsCredential := false
	for _, value := range old.Values {
		if !slices.ContainsFunc(current.Values, func(v Value) bool { return v.Print == value.Print }) {
			changed++
			continue
		}
		keepsCredential = keepsCredential || value.isCredential()
		if !slices.Contains(kept, value.Field) {
			kept = append(kept, value.Field)
		}
	}
	switch {
	case changed == 0 && len(kept) > 0:
		return Unchanged, kept
	case keepsCredential:
		return Partial, kept
	case changed == 0 || old.Incomplete || current.Incomplete:
		return Unverified, kept
	}
	return Rotated, kept
}

// Credentials returns the fingerprints that should be in no other secret: those of fields that are named like a credential, or
// that of the only value.
func (v *Version) Credentials() (prints []Fingerprint) {
	for _, value := range v.Values {
		if value.isCredential() || (len(v.Values) == 1 && !value.Clear) {
			prints = append(prints, value.Print)
		}
	}
	return prints
}

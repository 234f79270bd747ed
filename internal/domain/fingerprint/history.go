package fingerprint

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

const (
	// MaxVersions bounds a history. With alert.MaxValues it bounds the fingerprints of a secret.
	MaxVersions = 8
	// overtaking is by how much the records of concurrent requests may be out of order.
	overtaking = 5 * time.Second
)

// Op is how a request has shown the values of a secret.
type Op int

// The operations.
const (
	Read    Op = iota
	ReadOld    // of a version that need not be the current one: it was named, or waited in a wrapping token
	Write
	Patch
	Delete
)

// Sighting is what one record shows of a secret.
type Sighting struct {
	Cluster    string
	Secret     string
	Device     Fingerprint
	Op         Op
	At         time.Time
	Subject    string
	Name       string // of the subject
	Number     int    // of the version; 0: it has none, or the record does not show it
	Values     []Value
	Incomplete bool
}

// Version is one content of a secret. Its JSON form is stored.
type Version struct {
	Number     int       `json:"n,omitempty"`
	At         time.Time `json:"at"`                // when it was written, or else first read
	Seen       time.Time `json:"seen"`              // when Values were last taken from a record; exact to a day
	Current    bool      `json:"current,omitempty"` // it was the current version at some time
	Writer     string    `json:"by,omitempty"`      // a subject; empty: the write was not seen
	WriterName string    `json:"name,omitempty"`
	Values     []Value   `json:"values"`
	Incomplete bool      `json:"incomplete,omitempty"`
}

// History is what one audit device has shown of one secret. Its JSON form is stored.
type History struct {
	Secret   string    `json:"-"`
	Versions []Version `json:"versions"` // the oldest first
	Deleted  time.Time `json:"deleted,omitzero"`
}

// Add takes a sighting into account. The same sighting again changes nothing.
func (h *History) Add(s *Sighting) {
	if s.Op == Delete {
		if newest := h.newest(); newest != nil && s.At.After(newest.Seen) {
			h.Deleted = s.At
		}
		return
	}
	next := h.versionOf(s)
	if h.isRecreatedBy(&next) {
		for i := range h.Versions {
			h.Versions[i].Number = 0
		}
	}
	if next.Current && s.At.After(h.Deleted) {
		h.Deleted = time.Time{}
	}
	if known := h.find(&next); known != nil {
		known.merge(&next)
		return
	}
	h.Versions = slices.Insert(h.Versions, h.placeOf(&next), next)
	if len(h.Versions) > MaxVersions {
		h.evict()
	}
}

func (h *History) newest() *Version {
	if len(h.Versions) == 0 {
		return nil
	}
	return &h.Versions[len(h.Versions)-1]
}

func (h *History) versionOf(s *Sighting) Version {
	v := Version{Number: s.Number, At: s.At, Seen: s.At, Current: s.Op != ReadOld, Values: s.Values, Incomplete: s.Incomplete}
	if s.Op == Write || s.Op == Patch {
		v.Writer = s.Subject
		v.WriterName = s.Name
	}
	if s.Op == Patch {
		h.completePatch(&v)
	}
	v.Values = slices.DeleteFunc(slices.Clone(v.Values), func(value Value) bool { return value.Print == 0 })
	if len(v.Values) > alert.MaxValues {
		v.Values = v.Values[:alert.MaxValues]
		v.Incomplete = true
	}
	return v
}

// completePatch adds the values that a JSON merge patch has left alone.
func (h *History) completePatch(v *Version) {
	i := slices.IndexFunc(h.Versions, func(base Version) bool { return base.Number > 0 && base.Number == v.Number-1 })
	if i < 0 {
		v.Incomplete = true
		return
	}
	base := &h.Versions[i]
	untouched := slices.DeleteFunc(slices.Clone(base.Values), func(old Value) bool {
		return slices.ContainsFunc(v.Values, func(patched Value) bool {
			return isWithin(old.Field, patched.Field) || isWithin(patched.Field, old.Field)
		})
	})
	v.Values = slices.Concat(v.Values, untouched)
	v.Incomplete = v.Incomplete || base.Incomplete
}

func isWithin(field, parent string) bool {
	return field == parent || strings.HasPrefix(field, parent+".")
}

// isRecreatedBy reports whether the numbers begin again, as they do after the secret's metadata was deleted.
func (h *History) isRecreatedBy(next *Version) bool {
	newest := h.newest()
	if newest == nil || next.Number != 1 || !next.Current {
		return false
	}
	isLater := next.At.Sub(newest.At) > overtaking || (!h.Deleted.IsZero() && next.At.After(h.Deleted))
	return isLater && (next.Writer != "" || newest.Number > 1)
}

// find returns the known version that next is another sighting of, or nil.
func (h *History) find(next *Version) *Version {
	for i := len(h.Versions) - 1; i >= 0; i-- {
		known := &h.Versions[i]
		var isSame bool
		switch {
		case next.Number > 0:
			isSame = known.Number == next.Number
		case next.Writer != "":
			isSame = known.At.Equal(next.At) && known.hasSameValues(next)
		default:
			mayStillBeRead := i == len(h.Versions)-1 || !next.Current || next.At.Sub(h.Versions[i+1].At) < overtaking
			isSame = mayStillBeRead && known.hasSameValues(next)
		}
		if isSame {
			return known
		}
	}
	return nil
}

func (v *Version) hasSameValues(other *Version) bool {
	isMissing := func(value Value) bool { return !slices.Contains(other.Values, value) }
	return len(v.Values) == len(other.Values) && !slices.ContainsFunc(v.Values, isMissing)
}

// merge prefers the later values: the audit device may have a new key.
func (v *Version) merge(next *Version) {
	v.Current = v.Current || next.Current
	if next.Writer != "" {
		v.Writer = next.Writer
		v.WriterName = next.WriterName
	}
	if next.At.Before(v.At) {
		v.At = next.At
	}
	isLessComplete := next.Incomplete && !v.Incomplete
	if next.Seen.After(v.Seen) && !isLessComplete {
		v.Seen = next.Seen
		v.Values = next.Values
		v.Incomplete = next.Incomplete
	}
}

// placeOf orders by number, or else by time. A version that may be an old one does not displace the current one.
func (h *History) placeOf(next *Version) int {
	at := len(h.Versions)
	for ; at > 0; at-- {
		before := &h.Versions[at-1]
		follows := !next.At.Before(before.At) && (next.Current || !before.Current)
		if next.Number > 0 && before.Number > 0 {
			follows = next.Number > before.Number
		}
		if follows {
			break
		}
	}
	return at
}

// evict prefers a version that changed nothing, so that repeated writes cannot push out the one that an attacker has read.
func (h *History) evict() {
	victim := 0
	for i := 1; i < len(h.Versions)-1 && victim == 0; i++ {
		if h.Versions[i].hasSameValues(&h.Versions[i-1]) {
			victim = i
		}
	}
	h.Versions = slices.Delete(h.Versions, victim, victim+1)
}

// Searchable returns the fingerprints that a lookup can find, each with the time at which it was last seen.
func (h *History) Searchable() map[Fingerprint]time.Time {
	seen := make(map[Fingerprint]time.Time)
	for _, version := range h.Versions {
		for _, v := range version.Values {
			if !v.Clear && version.Seen.After(seen[v.Print]) {
				seen[v.Print] = version.Seen
			}
		}
	}
	return seen
}

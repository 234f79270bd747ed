package scan

import (
	"hash/maphash"

	"custom-vault/internal/domain/alert"
)

// maxOverlap is how many records are remembered at least. Both copies of one come within seconds of log time.
const maxOverlap = 1 << 18

// overlap finds the records that are both in an audit log and in an alert about it.
type overlap struct {
	seed         maphash.Seed
	newer, older map[uint64]bool // whether the first copy came from an audit log
}

func newOverlap() *overlap { return &overlap{seed: maphash.MakeSeed(), newer: make(map[uint64]bool)} }

// isSecondCopy reports whether the other kind of input has had the record. A nil overlap finds none.
func (o *overlap) isSecondCopy(r *alert.Record, fromLog bool) bool {
	if o == nil || r == nil || r.RequestID == "" {
		return false
	}
	key := maphash.Comparable(o.seed, [3]string{r.RequestID, r.Type, r.Path})
	first, seen := o.newer[key]
	if !seen {
		first, seen = o.older[key]
	}
	if seen {
		return first != fromLog
	}
	if len(o.newer) >= maxOverlap {
		o.older, o.newer = o.newer, make(map[uint64]bool)
	}
	o.newer[key] = fromLog
	return false
}

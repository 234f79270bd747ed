package decoy

import (
	"slices"

	"custom-vault/internal/domain/alert"
)

// Index finds decoys by what audit records show of them. It does not change once it is made.
type Index map[indexKey]*Decoy

type indexKey struct{ cluster, logged string }

// NewIndex keeps pointers into decoys.
func NewIndex(decoys []Decoy) Index {
	index := make(Index)
	for i := range decoys {
		d := &decoys[i]
		forms := d.Texts() // a device with log_raw does not hash
		for _, hashes := range d.Hashes {
			forms = slices.Concat(forms, hashes.Current, hashes.Previous)
		}
		for _, logged := range forms {
			if logged != "" {
				index[indexKey{d.Cluster, logged}] = d
			}
		}
	}
	return index
}

// Find returns the decoy that a request presents, or nil. It looks at no other field: our own call of sys/audit-hash has the
// same hash in its data, and so has the write that plants a decoy.
func (x Index) Find(cluster string, r *alert.Record) *Decoy {
	if d := x[indexKey{cluster, r.ClientToken}]; d != nil {
		return d
	}
	return x[indexKey{cluster, r.RoleID}]
}

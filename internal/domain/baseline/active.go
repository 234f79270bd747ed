package baseline

import (
	"cmp"
	"slices"
	"time"
)

// Active is an identity with the time of its last request.
type Active struct {
	Subject string    `json:"subject"`
	Name    string    `json:"name"`
	Kind    string    `json:"kind"` // person or machine
	Last    time.Time `json:"last"`
}

// ActiveSince lists the identities of a cluster with a request since a time, the latest first. These times are not
// stored, so it knows only of requests since the process started.
func (b *Baselines) ActiveSince(cluster string, since time.Time) []Active {
	var active []Active
	for _, e := range b.entries {
		if e.cluster != cluster || !e.isIdentity() || e.lastRequest < since.Unix() {
			continue
		}
		kind := Person
		if e.machine() {
			kind = Machine
		}
		active = append(active, Active{Subject: e.subject, Name: e.Name, Kind: kind, Last: time.Unix(e.lastRequest, 0).UTC()})
	}
	slices.SortFunc(active, func(a, b Active) int { return cmp.Or(b.Last.Compare(a.Last), cmp.Compare(a.Subject, b.Subject)) })
	return active
}

package observe

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/detector"
)

// storedVersion is that of Stored. A new field needs no new version; one that is renamed or retyped does. Version 0,
// which 0.1.0 wrote, has no Maker.
const storedVersion = 1

// Stored is the one complete encoding of Observations, for stored decisions and for alerts that wait. The JSON form of
// Observations itself is what commands print, and leaves most of it out.
type Stored struct {
	V       int
	Seen    Observations
	Recent  [4]Span
	Usual   Usual   `json:",omitzero"`
	New     Novelty `json:",omitzero"`
	Pattern Pattern `json:",omitzero"`
	Maker   string  `json:",omitzero"`
	Lately  Lately  `json:",omitzero"`

	Baseline baseline.Facts    `json:",omitzero"`
	Session  Session           `json:",omitzero"`
	Findings detector.Findings `json:",omitempty"`
}

// Store returns the stored form.
func (o *Observations) Store() Stored {
	return Stored{
		V: storedVersion, Seen: *o, Recent: [4]Span{o.Last1m, o.Last5m, o.Last10m, o.Last1h},
		Usual: o.Usual, New: o.New, Pattern: o.Pattern, Maker: o.Maker, Lately: o.Lately, Baseline: o.Baseline, Session: o.Session,
		Findings: o.Findings,
	}
}

// Observations returns what was stored. It fails for the version of a later release.
func (s *Stored) Observations() (Observations, error) {
	if s.V > storedVersion {
		return Observations{}, fmt.Errorf("the observations have version %d, and this release knows %d", s.V, storedVersion)
	}
	o := s.Seen
	o.Last1m, o.Last5m, o.Last10m, o.Last1h = s.Recent[0], s.Recent[1], s.Recent[2], s.Recent[3]
	o.Usual, o.New, o.Pattern, o.Maker, o.Lately, o.Baseline = s.Usual, s.New, s.Pattern, s.Maker, s.Lately, s.Baseline
	o.Session = s.Session
	o.Findings = s.Findings
	return o, nil
}

package fingerprint

import (
	"slices"
	"time"
)

// Currency says whether a secret still has a value. It appears in JSON.
type Currency string

// The currencies.
const (
	StillCurrent Currency = "current"
	Replaced     Currency = "replaced"
	Deleted      Currency = "deleted" // the secret was deleted while it had the value
	Undetermined Currency = "unknown" // the log does not show the current version well enough
)

// Holding is how one secret has held a value.
type Holding struct {
	Fields   []string
	Version  int // the last that had it; 0: the engine has no versions
	Currency Currency
	Ended    time.Time // when it was replaced or deleted

	seen time.Time
}

// Find says how a secret has held one of some fingerprints. It has a history for each audit device.
func Find(histories []History, prints []Fingerprint) (latest Holding, found bool) {
	for i := range histories {
		h := &histories[i]
		holding, ok := h.holdingOf(prints)
		if !ok || (found && holding.seen.Before(latest.seen)) {
			continue
		}
		if holding.Currency == StillCurrent && h.isOutdatedBy(histories) {
			holding.Currency = Undetermined
		}
		latest = holding
		found = true
	}
	return latest, found
}

// holdingOf looks for the newest version that has one of the fingerprints.
func (h *History) holdingOf(prints []Fingerprint) (Holding, bool) {
	for i, version := range slices.Backward(h.Versions) {
		fields := version.fieldsWith(prints)
		if len(fields) == 0 {
			continue
		}
		holding := Holding{Fields: fields, Version: version.Number, seen: version.Seen}
		holding.Currency, holding.Ended = h.currencyOf(i)
		return holding, true
	}
	return Holding{}, false
}

func (v *Version) fieldsWith(prints []Fingerprint) (fields []string) {
	for _, value := range v.Values {
		if slices.Contains(prints, value.Print) && !slices.Contains(fields, value.Field) {
			fields = append(fields, value.Field)
		}
	}
	return fields
}

func (h *History) currencyOf(i int) (_ Currency, ended time.Time) {
	version, newest := &h.Versions[i], h.newest()
	isOrdered := version.Current || version.Number > 0
	switch {
	case version != newest && isOrdered && !newest.Incomplete:
		return Replaced, h.Versions[i+1].At
	case version != newest || !version.Current:
		return Undetermined, time.Time{}
	case !h.Deleted.IsZero():
		return Deleted, h.Deleted
	}
	return StillCurrent, time.Time{}
}

// CurrentHolders says for each fingerprint which secrets have it in their current version.
func CurrentHolders(histories map[string][]History) map[Fingerprint][]string {
	holders := make(map[Fingerprint][]string)
	for secret, ofSecret := range histories {
		for i := range ofSecret {
			h := &ofSecret[i]
			if h.newest() == nil || !h.Deleted.IsZero() || h.isOutdatedBy(ofSecret) {
				continue
			}
			for _, value := range h.newest().Values {
				holders[value.Print] = append(holders[value.Print], secret)
			}
		}
	}
	return holders
}

// isOutdatedBy reports whether another audit device has shown a write that this history lacks.
func (h *History) isOutdatedBy(others []History) bool {
	own := h.newest()
	return slices.ContainsFunc(others, func(other History) bool {
		newest := other.newest()
		return newest != nil && newest.Writer != "" && newest.At.Sub(own.Seen) > overtaking
	})
}

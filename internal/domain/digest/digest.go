// Package digest gathers a day's activity that was only watched, for one event when the day (UTC) is over. It is pure.
package digest

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

const (
	// Rule is the default rule whose matches are gathered.
	Rule = "unusual-activity"
	// MaxEntries is how many entries a digest names.
	MaxEntries = 50
	// version is that of the JSON form of Day.
	version = 1
)

// Entry is one finding about one actor.
type Entry struct {
	Incident string `json:"incident"`
	Name     string `json:"name"`    // of the actor
	Finding  string `json:"finding"` // its kind
}

// Day is what waits for the digest of one cluster. The zero value is empty.
type Day struct {
	V       int     `json:"v"`
	Date    string  `json:"date,omitempty"`
	First   string  `json:"first,omitempty"` // key of the first alert, which makes the id of the event
	Entries []Entry `json:"entries,omitempty"`
	Omitted int     `json:"omitted,omitempty"` // matches beyond MaxEntries
}

// Add notes an entry for the alert with the given key, and reports whether the day has changed.
func (d *Day) Add(entry Entry, alertKey string, now time.Time) bool {
	if len(d.Entries) == 0 {
		*d = Day{Date: dateOf(now), First: alertKey}
	}
	switch {
	case slices.Contains(d.Entries, entry):
		return false
	case len(d.Entries) >= MaxEntries:
		d.Omitted++
	default:
		d.Entries = append(d.Entries, entry)
	}
	return true
}

// IsDue reports whether the day has entries, and is over. A clock that was set back ends it, too.
func (d *Day) IsDue(now time.Time) bool { return len(d.Entries) > 0 && dateOf(now) != d.Date }

func dateOf(at time.Time) string { return at.UTC().Format(time.DateOnly) }

// Encode returns the form that Decode reads.
func (d *Day) Encode() []byte {
	versioned := *d
	versioned.V = version
	text, _ := json.Marshal(versioned) // it has no value that JSON lacks
	return text
}

// Decode reads what Encode has returned.
func Decode(text []byte) (*Day, error) {
	var d Day
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("read the daily digest: %w", err)
	}
	if d.V != version {
		return nil, fmt.Errorf("the daily digest has version %d, and this program reads %d", d.V, version)
	}
	return &d, nil
}

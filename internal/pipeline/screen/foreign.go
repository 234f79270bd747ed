package screen

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// ForeignQuiet is how long nothing more is told of a place after it was told of. It doubles each time, up to longest:
// what never ends is rather a configuration that lacks a source, and who hears of it four times an hour hears of
// nothing else.
const (
	ForeignQuiet = 15 * time.Minute
	longest      = 24 * time.Hour
)

// MaxPlaces bounds the places that are counted apart. Whoever has an agent can make up any number of them, so lines of
// further ones are counted as if they came from one.
const MaxPlaces = 50

// IsForeignLine reports whether an alert is about a line that looks like Vault's and came from no declared source.
func IsForeignLine(a *alert.Alert, origin config.Origin) bool {
	return origin.Trust == config.Elsewhere && a.Kind != alert.KindOther && a.Kind != alert.KindUnread
}

// Place is where a line came from, and what it looked like.
type Place struct {
	Agent    wazuh.AgentID
	Location string
	Kind     alert.Kind
}

// Sighting is what is to be told of a place.
type Sighting struct {
	First *alert.Alert // of the lines that were not told of yet
	Since time.Time    // when it was met
	Lines int
	Other bool // the lines came from further places, too: there were too many to count each apart
}

// ForeignLines counts. Its zero value is not usable; New makes one. It belongs to one goroutine.
type ForeignLines struct{ places map[Place]*count }

type count struct {
	bySource map[string]int // every line comes from two sources, so the greater number is that of the lines
	reported int
	last     time.Time // when it was told of
	quiet    time.Duration
	first    *alert.Alert
	since    time.Time
}

// NewForeignLines makes counters of nothing.
func NewForeignLines() *ForeignLines { return &ForeignLines{places: make(map[Place]*count)} }

// Note counts the line of an alert that came from one of the two sources.
func (l *ForeignLines) Note(a *alert.Alert, source string, now time.Time) {
	place := Place{Agent: a.Agent.ID, Location: a.Location, Kind: a.Kind}
	c, known := l.places[place]
	if !known && len(l.places) >= MaxPlaces {
		place = Place{}
		c, known = l.places[place]
	}
	if !known {
		c = &count{bySource: make(map[string]int), quiet: ForeignQuiet}
		l.places[place] = c
	}
	c.bySource[source]++
	if c.first == nil && c.lines() > c.reported {
		c.first, c.since = a, now
	}
}

func (c *count) lines() int {
	most := 0
	for _, n := range c.bySource {
		most = max(most, n)
	}
	return most
}

// Due gives what is to be told now, the earliest first, and forgets places that have been quiet.
func (l *ForeignLines) Due(now time.Time) []Sighting {
	var due []Sighting
	for place, c := range l.places {
		switch {
		case !c.last.IsZero() && now.Sub(c.last).Abs() < c.quiet: // a clock may be set back
		case c.first == nil:
			delete(l.places, place)
		default:
			due = append(due, Sighting{First: c.first, Since: c.since, Lines: c.lines() - c.reported, Other: place == Place{}})
			if !c.last.IsZero() {
				c.quiet = min(2*c.quiet, longest)
			}
			c.reported, c.last, c.first = c.lines(), now, nil
		}
	}
	slices.SortFunc(due, func(a, b Sighting) int {
		return cmp.Or(a.Since.Compare(b.Since), slices.Compare(a.First.Key[:], b.First.Key[:]))
	})
	return due
}

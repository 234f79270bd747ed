// Package budget limits how often people are called on one day (UTC). It is pure: the time is an argument. It must never
// hide an incident: a call that it holds back is named in a digest, unless one as grave has told of its incident.
package budget

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// shares is how many actors it takes to use the budget up.
	shares = 4
	// MaxDigest is how many calls one digest names. When so many wait, it leaves at once.
	MaxDigest = 50

	gatherFor   = time.Minute // from a call that is held back to its digest, at least
	digestEvery = time.Hour
	maxKnown    = 1000 // findings and incidents of a day
)

// Call is an event that would call people.
type Call struct {
	Cluster  string `json:"cluster"`
	Event    string `json:"event"` // its id
	Incident string `json:"incident,omitempty"`
	Actor    string `json:"actor"`   // whose share it takes
	Finding  string `json:"finding"` // the rule that calls
	Name     string `json:"name"`    // of the actor
	Level    int    `json:"level"`
	// Escalates says that it is about a finding of a new kind, or of a higher confidence, for its actor.
	Escalates bool `json:"-"`
}

// Day is what was spent on one day. The zero value has spent nothing. It is not safe for concurrent use.
type Day struct {
	V         int            `json:"v"`
	Date      string         `json:"date"`
	Used      int            `json:"used"`
	Held      int            `json:"held"`
	ByActor   map[string]int `json:"by_actor,omitempty"`
	Findings  []string       `json:"findings,omitempty"` // that have called
	Incidents map[string]int `json:"levels,omitempty"`   // the highest level of a call or a digest that names each
	Waiting   []Call         `json:"waiting,omitempty"`  // for the next digest
	Next      time.Time      `json:"next,omitzero"`      // when that may leave
}

// version is that of the JSON form of Day.
const version = 1

// Read takes up the JSON form of a day.
func Read(text []byte) (Day, error) {
	var d Day
	if err := json.Unmarshal(text, &d); err != nil {
		return Day{}, fmt.Errorf("read the budget of notifications: %w", err)
	}
	if d.V != version {
		return Day{}, fmt.Errorf("the budget of notifications has version %d, and this program reads %d", d.V, version)
	}
	return d, nil
}

func dateOf(at time.Time) string { return at.UTC().Format(time.DateOnly) }

// Allow reports whether a call goes out at once, with a budget of perDay calls. The first call of each finding on a day
// always does, and so does a worse stage of an incident that people know of. It is free where it exceeds the budget or
// its actor's share, so that no actor can take more by variety.
func (d *Day) Allow(c Call, perDay int, now time.Time) bool {
	if date := dateOf(now); d.Date != date {
		*d = Day{V: version, Date: date, Waiting: d.Waiting, Next: d.Next}
	}
	_, incidentIsKnown := d.Incidents[c.Incident]
	newFinding, newIncident := learn(&d.Findings, c.Finding), c.Incident == "" || d.raise(c)
	if d.Used < perDay && d.ByActor[c.Actor] < max(1, perDay/shares) {
		if d.ByActor == nil {
			d.ByActor = make(map[string]int)
		}
		d.ByActor[strings.Clone(c.Actor)]++
		d.Used++
		return true
	}
	if newFinding || (c.Escalates && incidentIsKnown) {
		return true
	}
	if d.Held++; newIncident {
		if soonest := now.Add(gatherFor); len(d.Waiting) == 0 && d.Next.Before(soonest) {
			d.Next = soonest
		}
		d.Waiting = append(d.Waiting, c)
	}
	return false
}

// learn adds a name, and reports whether it is new. Beyond maxKnown each further name stays new.
func learn(known *[]string, name string) bool {
	if slices.Contains(*known, name) {
		return false
	}
	if len(*known) < maxKnown {
		*known = append(*known, strings.Clone(name))
	}
	return true
}

// raise notes the level of a call, and reports whether none about its incident was as high: a destination may take only
// the higher one. Beyond maxKnown each further incident stays new.
func (d *Day) raise(c Call) bool {
	level, known := d.Incidents[c.Incident]
	if known && level >= c.Level {
		return false
	}
	if d.Incidents == nil {
		d.Incidents = make(map[string]int)
	}
	if known || len(d.Incidents) < maxKnown {
		d.Incidents[strings.Clone(c.Incident)] = c.Level
	}
	return true
}

// Digests returns the held calls that are to be named now, by cluster and at most MaxDigest together, and counts that as
// done.
func (d *Day) Digests(now time.Time) (digests [][]Call) {
	wait := d.Next.Sub(now)
	if len(d.Waiting) == 0 || len(d.Waiting) < MaxDigest && wait > 0 && wait <= digestEvery { // more: the clock was set back
		return nil
	}
	for _, c := range d.Waiting {
		i := slices.IndexFunc(digests, func(calls []Call) bool { return calls[0].Cluster == c.Cluster && len(calls) < MaxDigest })
		if i < 0 {
			i, digests = len(digests), append(digests, nil)
		}
		digests[i] = append(digests[i], c)
	}
	d.Waiting, d.Next = nil, now.Add(digestEvery)
	return digests
}

// Status is how the budget stands today. Its JSON form is a contract.
type Status struct {
	PerDay int `json:"per_day"` // 0: there is no budget
	Used   int `json:"used"`
	Held   int `json:"held"` // events that were published below the level of a call
}

// Status tells of the day of now.
func (d *Day) Status(perDay int, now time.Time) Status {
	if d.Date != dateOf(now) {
		return Status{PerDay: perDay}
	}
	return Status{PerDay: perDay, Used: d.Used, Held: d.Held}
}

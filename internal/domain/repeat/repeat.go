// Package repeat folds alerts that say nothing new into a count. It is pure: the time is an argument. It must never
// change a decision, nor drop a count that no summary has told.
//
//	first alert ─▶ event ─▶ repeats ─▶ summary after 1 min, 4 min, 16 min … ─▶ an hour of quiet ─▶ last summary
//	                 ▲         │
//	                 └─────────┘ graver, with a new mark, or a day after the last event
package repeat

import (
	"container/list"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

const (
	// MaxSeries bounds the open series. The one that was idle longest ends early, with its summary.
	MaxSeries = 10_000

	firstWait  = time.Minute    // until the first summary; each further wait is four times as long
	renewAfter = 24 * time.Hour // what goes on for so long gets a whole event again
	maxMarks   = 64             // of a series; an alert whose mark finds no room is never a repeat
	maxSamples = 5              // paths and addresses that a summary shows
	maxText    = 200            // bytes of a name or a sample
)

// Key is what the alerts of a series have in common.
type Key struct {
	Cluster string `json:"cluster"`
	Actor   string `json:"actor"` // a subject, or the agent of a line that names nobody
	Rule    string `json:"rule"`  // Wazuh's
	Deed    string `json:"deed"`  // the kind of request
}

// Sighting is an alert that is worth an event.
type Sighting struct {
	Key
	Alert    string // its key
	Name     string // of the actor
	Incident string
	Target   string // the path, or the message of a log line
	Address  string
	Level    int // of its event
	// Marks are what its decision says, such as the names of rules. One that the series lacks is news.
	Marks []string
	// Urgent is news whatever was told before: it leads to an act, or to a question to people.
	Urgent bool
	// Counted says that the alert was seen before, and is decided again.
	Counted bool
}

// Series is alike alerts of one actor, none of them an hour after the one before.
type Series struct {
	Key
	First     string    `json:"first"` // key of its first alert
	Name      string    `json:"name"`
	Incident  string    `json:"incident,omitempty"`
	Began     time.Time `json:"began"`
	Last      time.Time `json:"last"`
	Alerts    int       `json:"alerts"`
	Folded    int       `json:"folded"` // those of them without an event of their own
	Targets   []string  `json:"targets,omitempty"`
	Addresses []string  `json:"addresses,omitempty"`

	Level      int           `json:"level"` // the highest that was told
	Marks      []string      `json:"marks,omitempty"`
	Told       time.Time     `json:"told"`       // when it last had a whole event; zero: the next alert gets one
	Summarised int           `json:"summarised"` // Folded at the last summary
	Wait       time.Duration `json:"wait_ns"`
	Next       time.Time     `json:"next"` // no summary comes before
}

// Folder holds the open series. It is not safe for concurrent use.
type Folder struct {
	open    map[Key]*list.Element
	idle    list.List    // of *Series, the longest idle first
	changed map[Key]bool // since TakeChanged
	ended   []Series     // whose last summary is due
	due     time.Time    // Due finds nothing among the open series before
	swept   time.Time
}

// NewFolder knows no series.
func NewFolder() *Folder {
	return &Folder{open: make(map[Key]*list.Element), changed: make(map[Key]bool)}
}

// Fold counts a sighting, and reports whether it repeats what an event has told.
func (f *Folder) Fold(in Sighting, now time.Time) (repeats bool) {
	s := f.touch(in, now)
	repeats = !in.Urgent && in.Level <= s.Level && in.Incident == s.Incident && !s.Told.IsZero() && now.Sub(s.Told).Abs() < renewAfter
	for _, mark := range in.Marks {
		if slices.Contains(s.Marks, mark) {
			continue
		}
		if repeats = false; len(s.Marks) < maxMarks {
			s.Marks = append(s.Marks, strings.Clone(mark))
		}
	}
	if !repeats {
		s.Level, s.Name, s.Incident, s.Told = max(s.Level, in.Level), clip(in.Name), in.Incident, now
	}
	if !in.Counted {
		if s.Alerts++; repeats {
			s.Folded++
		}
		s.Targets, s.Addresses = sample(s.Targets, in.Target), sample(s.Addresses, in.Address)
	}
	s.Last, f.changed[s.Key] = now, true
	f.expect(s)
	return repeats
}

func (f *Folder) touch(in Sighting, now time.Time) *Series {
	if e := f.open[in.Key]; e != nil {
		if s := e.Value.(*Series); !s.over(now) {
			f.idle.MoveToBack(e)
			return s
		}
		f.end(e)
	}
	key := Key{strings.Clone(in.Cluster), strings.Clone(in.Actor), strings.Clone(in.Rule), strings.Clone(in.Deed)}
	return f.add(Series{Key: key, First: in.Alert, Began: now, Wait: firstWait, Next: now.Add(firstWait)})
}

func (f *Folder) add(s Series) *Series {
	if len(f.open) >= MaxSeries {
		f.end(f.idle.Front())
	}
	f.open[s.Key] = f.idle.PushBack(&s)
	return &s
}

func (f *Folder) end(e *list.Element) {
	s := f.idle.Remove(e).(*Series)
	delete(f.open, s.Key)
	if f.changed[s.Key] = true; s.untold() {
		f.ended = append(f.ended, *s)
	}
}

func (s *Series) over(now time.Time) bool { return now.Sub(s.Last).Abs() >= incident.Idle }
func (s *Series) untold() bool            { return s.Folded > s.Summarised }

// expect has Due look at the series when it ends, or when its next summary is due.
func (f *Folder) expect(s *Series) {
	at := s.Last.Add(incident.Idle)
	if s.untold() && s.Next.Before(at) {
		at = s.Next
	}
	if f.due.IsZero() || at.Before(f.due) {
		f.due = at
	}
}

// sweepEvery bounds how often Due looks at all series.
const sweepEvery = time.Second

// Due returns the series whose summary is to be published now, and counts that as done. The last summary of a series
// has its final count.
func (f *Folder) Due(now time.Time) (summaries []Series) {
	setBack := now.Before(f.swept)
	if setBack || !now.Before(f.due) && now.Sub(f.swept) >= sweepEvery {
		f.due, f.swept = time.Time{}, now
		var next *list.Element
		for e := f.idle.Front(); e != nil; e = next {
			s := e.Value.(*Series)
			if next = e.Next(); s.over(now) {
				f.end(e)
				continue
			}
			if s.untold() && !now.Before(s.Next) {
				s.Summarised, s.Wait, f.changed[s.Key] = s.Folded, min(4*s.Wait, renewAfter), true
				s.Next = now.Add(s.Wait)
				summaries = append(summaries, *s)
			}
			f.expect(s)
		}
	}
	summaries, f.ended = append(f.ended, summaries...), nil
	return summaries
}

// Renew gives the next alert of each series of an incident a whole event.
func (f *Folder) Renew(incident string) {
	for key, e := range f.open {
		if s := e.Value.(*Series); s.Incident == incident {
			s.Told, f.changed[key] = time.Time{}, true
		}
	}
}

// clip copies: a part of a string would keep the whole alert in memory.
func clip(text string) string { return strings.Clone(display.Clip(text, maxText)) }

func sample(kept []string, text string) []string {
	if len(kept) == maxSamples || text == "" || slices.Contains(kept, display.Clip(text, maxText)) {
		return kept
	}
	return append(kept, clip(text))
}

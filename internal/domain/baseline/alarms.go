package baseline

import "slices"

// alarm is the last finding of one kind that an identity was reported for.
type alarm struct {
	Kind    string `json:"kind"`
	Rank    int    `json:"rank"`
	Began   day    `json:"began"`
	Last    day    `json:"last"`
	Origin  Key    `json:"origin"`
	Size    int    `json:"size"` // the largest on the day Began
	Excused bool   `json:"excused,omitempty"`
}

// Recurrence says whether an identity has been reported for the same before.
type Recurrence uint8

// The recurrences.
const (
	FirstTime  Recurrence = iota // also for a higher rank, and on a later day for another origin or twice the size
	SameDay                      // as the first report
	EarlierDay                   // with no pause of more than two weeks since
)

const (
	alarmDays = 14
	sizeSlack = 10 // so that a small alarm does not double by chance
)

// Alarm is a finding that pages.
type Alarm struct {
	Kind        string
	Rank, Size  int
	AboutOrigin bool // it is another alarm if it comes from another origin
	Excused     bool // the log shows a likely innocent cause
}

// IsExcused reports whether the alarms of a kind began with a likely innocent cause, which later days no longer show.
func (r *Reference) IsExcused(kind string) bool {
	return slices.ContainsFunc(r.identity.Alarms, func(a alarm) bool { return a.Kind == kind && a.Excused })
}

// RecordAlarm counts an alarm, and returns its recurrence.
func (r *Reference) RecordAlarm(a Alarm) Recurrence {
	kind, rank, size := a.Kind, a.Rank, a.Size
	next := alarm{Kind: kind, Rank: rank, Began: r.today, Last: r.today, Size: size, Excused: a.Excused}
	if a.AboutOrigin {
		next.Origin = r.Origin.Client.Key ^ r.Origin.Place().Key
	}
	i := slices.IndexFunc(r.identity.Alarms, func(a alarm) bool { return a.Kind == kind })
	if i < 0 {
		r.identity.Alarms = append(r.identity.Alarms, next)
		return FirstTime
	}

	last := &r.identity.Alarms[i]
	switch {
	case rank > last.Rank:
	case last.Began >= r.today:
		last.Size = max(last.Size, size)
		return SameDay
	case last.Last+alarmDays < r.today, last.Origin != next.Origin, size > 2*last.Size+sizeSlack:
	default:
		last.Last = r.today
		return EarlierDay
	}
	*last = next
	return FirstTime
}

func (e *entry) lastAlarm() (last day) {
	for _, a := range e.Alarms {
		last = max(last, a.Last)
	}
	return last
}

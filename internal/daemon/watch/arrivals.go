package watch

import (
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
)

// Bounds on what is remembered of lines that arrived from one source: for how long the other one is waited for
// (integratord looks once a second, and may lag), and how many.
const (
	otherSourceWithin = 2 * time.Minute
	maxOpenLines      = 50_000
)

// sourceSet has a bit for each of the two sources.
type sourceSet uint8

const (
	fromAlerts sourceSet = 1 << iota
	fromJournal
)

// ArrivalNames are the label values, in the order of arrivalIndex.
var ArrivalNames = [...]string{"both", "alerts-only", "journal-only"}

func arrivalIndex(w sourceSet) int {
	switch w {
	case fromAlerts:
		return 1
	case fromJournal:
		return 2
	}
	return 0
}

// Arrivals finds out which lines arrived from both sources, and which from one only. What it forgets early, because too
// many are open, counts as having arrived from one.
type Arrivals struct {
	mu    sync.Mutex
	open  map[[8]byte]sourceSet // by the first bytes of the key, which is a hash
	order []opened              // oldest first
	began time.Time             // when a line came while none was open
	hours [2]tally              // the last whole stretch and the current one
	until time.Time             // of the current one
	count func(name string)
}

type opened struct {
	key [8]byte
	at  time.Duration // since began
}

type tally [len(ArrivalNames)]int

// NewArrivals calls count once for each line, with one of ArrivalNames.
func NewArrivals(count func(name string)) *Arrivals {
	return &Arrivals{open: make(map[[8]byte]sourceSet), count: count}
}

// Note notes a line.
func (a *Arrivals) Note(source string, line *alert.Alert, at time.Time) {
	if line.Kind != alert.KindOwn { // which integratord may not be told to hand over
		a.NoteKey(source, line.Key, at)
	}
}

// NoteKey notes a line that is known to be no event of ours.
func (a *Arrivals) NoteKey(source string, key alert.Key, at time.Time) {
	by := fromAlerts
	switch source {
	case "journal":
		by = fromJournal
	case "alerts":
	default:
		return // a command's, or the inbox's
	}
	short := [8]byte(key[:8])
	a.mu.Lock()
	defer a.mu.Unlock()
	a.settle(at)
	before, known := a.open[short]
	switch {
	case !known:
		if len(a.order) >= maxOpenLines {
			a.close(maxOpenLines / 4)
		}
		if len(a.order) == 0 {
			a.began = at
		}
		a.open[short] = by
		a.order = append(a.order, opened{short, at.Sub(a.began)})
	case before != by:
		a.open[short] = before | by
	}
}

// settle counts the lines that were waited for long enough. a.mu is held.
func (a *Arrivals) settle(now time.Time) {
	n := 0
	for n < len(a.order) && now.Sub(a.began)-a.order[n].at >= otherSourceWithin {
		n++
	}
	if n > 0 {
		a.close(n - 1)
	}
	if !now.Before(a.until) {
		a.hours[0], a.hours[1] = a.hours[1], tally{}
		if now.Sub(a.until) >= 30*time.Minute {
			a.hours[0] = tally{}
		}
		a.until = now.Add(30 * time.Minute)
	}
}

// close counts the oldest lines, up to and with the one at index last. a.mu is held.
func (a *Arrivals) close(last int) {
	for _, o := range a.order[:last+1] {
		which := arrivalIndex(a.open[o.key])
		delete(a.open, o.key)
		a.hours[1][which]++
		a.count(ArrivalNames[which])
	}
	a.order = a.order[last+1:]
}

// enoughLines is how many lines must have come from one source alone before the other one counts as silent.
const enoughLines = 10

// Report adds a source that delivered nothing within the last half to whole hour, while the other one did.
func (a *Arrivals) Report(r *catalog.Report) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.settle(r.Now)
	sum := func(by sourceSet) int { return a.hours[0][arrivalIndex(by)] + a.hours[1][arrivalIndex(by)] }
	switch alerts, journal := sum(fromAlerts), sum(fromJournal); {
	case sum(fromAlerts|fromJournal) > 0:
	case alerts+journal < enoughLines:
		r.Undecided(catalog.Any, catalog.HookSilent, catalog.AlertsSilent)
	case journal == 0:
		r.Add(catalog.HookSilent, "", "integratord handed over none of the last hour's alerts; alerts.json had %d", alerts)
	case alerts == 0:
		r.Add(catalog.AlertsSilent, "", "alerts.json had none of the last hour's alerts; integratord handed over %d", journal)
	}
}

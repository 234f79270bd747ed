package health

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/catalog"
)

// Fault is something that is wrong, and since when.
type Fault struct {
	Code     catalog.Code     `json:"code"`
	Severity catalog.Severity `json:"severity"`
	Of       string           `json:"of,omitempty"`
	Text     string           `json:"text"`
	Since    time.Time        `json:"since"`
	Why      string           `json:"why"`
	Do       string           `json:"do"`
	Run      string           `json:"run,omitempty"`    // the command that mends it
	Read     string           `json:"read"`             // where the documentation says more
	Looked   string           `json:"looked,omitempty"` // what was looked at
}

// Board remembers which faults there are, and since when. It is safe for concurrent use.
type Board struct {
	table map[catalog.Code]catalog.Fault
	rank  map[catalog.Code]int

	mu    sync.Mutex
	there map[place]*entry
}

type place struct {
	code catalog.Code
	of   string
}

type entry struct {
	Fault
	shown bool
}

// NewBoard makes an empty board.
func NewBoard() *Board {
	b := &Board{table: make(map[catalog.Code]catalog.Fault), rank: make(map[catalog.Code]int), there: make(map[place]*entry)}
	for i, kind := range catalog.Faults() {
		b.table[kind.Code], b.rank[kind.Code] = kind, i
	}
	return b
}

// Changes is what one update of the board has found.
type Changes struct {
	Faults          []Fault // all that is wrong at this moment, the gravest first
	Raised, Cleared []Fault // what has newly come to be told, and what of that which was told is over
	Differ          bool    // something has come or is over, told or not
}

// Saved is a fault as it outlives a restart.
type Saved struct {
	Fault
	Shown bool // or it may pass by itself
}

// Save gives all that is not over.
func (b *Board) Save() []Saved {
	b.mu.Lock()
	defer b.mu.Unlock()
	var saved []Saved
	for _, e := range b.there {
		saved = append(saved, Saved{e.Fault, e.shown})
	}
	return saved
}

// Restore enters what was wrong before a restart.
func (b *Board) Restore(faults []Saved) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, f := range faults {
		if kind, known := b.table[f.Code]; known { // a release before this one may have had others
			f.Severity, f.Why, f.Do, f.Read = kind.Severity, kind.Why, kind.Do, kind.Read()
			b.there[place{f.Code, f.Of}] = &entry{Fault: f.Fault, shown: f.Shown}
		}
	}
}

// Update compares what was found with what was there. Where it cannot be known yet whether a fault is over, it stays.
func (b *Board) Update(now time.Time, found []catalog.Finding, unsure func(code catalog.Code, of string) bool) Changes {
	b.mu.Lock()
	defer b.mu.Unlock()
	var s Changes
	still := make(map[place]bool, len(found))
	for _, f := range found {
		at := place{f.Code, f.Of}
		still[at] = true
		s.Differ = s.Differ || b.there[at] == nil
		e := b.enter(at, f, now)
		if !e.shown && now.Sub(e.Since) >= b.table[f.Code].After {
			e.shown, s.Differ = true, true
			s.Raised = append(s.Raised, e.Fault)
		}
	}
	for at, e := range b.there {
		if !still[at] && !unsure(at.code, at.of) {
			delete(b.there, at)
			s.Differ = true
			if e.shown {
				s.Cleared = append(s.Cleared, e.Fault)
			}
		}
	}
	s.Faults = b.list(func(*entry) bool { return true })
	b.sort(s.Raised)
	b.sort(s.Cleared)
	return s
}

func (b *Board) enter(at place, f catalog.Finding, now time.Time) *entry {
	e, ok := b.there[at]
	if !ok {
		e = &entry{Fault: Fault{Since: now}}
		b.there[at] = e
	}
	if b.table[f.Code].Recurs && f.Since.After(e.Since) {
		e.shown = false
	}
	since := e.Since
	if !f.Since.IsZero() {
		since = f.Since
	}
	e.Fault = faultOf(b.table[f.Code], f, since)
	return e
}

// Faults lists what was told and is not over, the gravest first.
func (b *Board) Faults() []Fault {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.list(func(e *entry) bool { return e.shown })
}

func (b *Board) list(wanted func(*entry) bool) []Fault {
	faults := []Fault{}
	for _, e := range b.there {
		if wanted(e) {
			faults = append(faults, e.Fault)
		}
	}
	b.sort(faults)
	return faults
}

func (b *Board) sort(faults []Fault) {
	slices.SortFunc(faults, func(x, y Fault) int {
		return cmp.Or(cmp.Compare(b.rank[x.Code], b.rank[y.Code]), cmp.Compare(x.Of, y.Of))
	})
}

// faultOf is what was found, with what the table says about it.
func faultOf(k catalog.Fault, f catalog.Finding, since time.Time) Fault {
	k = k.For(f)
	return Fault{
		Code: f.Code, Severity: k.Severity, Of: f.Of, Text: f.Text, Since: since,
		Why: k.Why, Do: k.Do, Run: k.Command(f.With), Read: k.Read(), Looked: f.Looked,
	}
}

// FaultsOf gives what was found at one moment the words of the table, the gravest first.
func FaultsOf(now time.Time, found []catalog.Finding) []Fault {
	return NewBoard().Update(now, found, func(catalog.Code, string) bool { return false }).Faults
}

// Healthy reports whether none of the faults is more than information.
func Healthy(faults []Fault) bool {
	return !slices.ContainsFunc(faults, func(f Fault) bool { return f.Severity == catalog.Error || f.Severity == catalog.Warning })
}

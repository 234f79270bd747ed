package store

import (
	"sync"
	"time"
)

// answers remembers what the guards ask before each batch of alerts: plans and silences. Both change a few times a day.
// This is sound only because one process owns the database.
type answers struct {
	mu       sync.Mutex
	changing int            // writes under way that may change an answer
	known    map[any]answer // by question; nil while such a write is under way
}

// answer holds from a time on, until the store changes.
type answer struct {
	value any
	from  int64 // as millis gives it
}

// suspend forgets all answers. No new one is remembered before the call of resume.
func (a *answers) suspend() (resume func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.changing++
	a.known = nil
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.changing--; a.changing == 0 {
			a.known = make(map[any]answer)
		}
	}
}

// remembered answers a question about a time, from memory or else by read. read also says whether its answer holds for
// all later times.
func remembered[T any](a *answers, question any, at time.Time, read func() (value T, lasts bool, err error)) (T, error) {
	a.mu.Lock()
	known := a.known // a write that begins during read drops this map, and the outdated answer with it
	last, ok := known[question]
	a.mu.Unlock()
	if ok && millis(at) >= last.from {
		return last.value.(T), nil
	}
	value, lasts, err := read()
	if err == nil && lasts && known != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		known[question] = answer{value, millis(at)}
	}
	return value, err
}

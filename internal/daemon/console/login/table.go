package login

import (
	"maps"
	"sync"
	"time"
)

// Bounds of a table: nobody can make it grow, and one owner cannot push the others out.
const (
	maxRows  = 4096
	maxOwned = 16
)

// table holds values until they expire. The zero value is ready, and safe for concurrent use.
type table[T any] struct {
	mu   sync.Mutex
	rows map[string]row[T]
	puts uint64
}

type row[T any] struct {
	value   T
	owner   string
	expires time.Time
	seq     uint64
}

// put makes room by dropping the owner's oldest row, or else the oldest of all.
func (t *table[T]) put(key, owner string, value T, expires time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.rows == nil {
		t.rows = make(map[string]row[T])
	}
	now, owned, oldest, oldestOwned := time.Now(), 0, "", ""
	older := func(r row[T], than string) bool { return than == "" || r.seq < t.rows[than].seq }
	for k, r := range t.rows {
		if !now.Before(r.expires) {
			delete(t.rows, k)
			continue
		}
		if older(r, oldest) {
			oldest = k
		}
		if r.owner == owner {
			if owned++; older(r, oldestOwned) {
				oldestOwned = k
			}
		}
	}
	if owned >= maxOwned {
		delete(t.rows, oldestOwned)
	} else if len(t.rows) >= maxRows {
		delete(t.rows, oldest)
	}
	t.puts++
	t.rows[key] = row[T]{value, owner, expires, t.puts}
}

func (t *table[T]) get(key string) (T, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.live(key)
}

// values returns all that have not expired.
func (t *table[T]) values() (all []T) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key := range t.rows {
		if value, ok := t.live(key); ok {
			all = append(all, value)
		}
	}
	return all
}

// take is get for the one and only time.
func (t *table[T]) take(key string) (T, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	defer delete(t.rows, key)
	return t.live(key)
}

func (t *table[T]) live(key string) (none T, ok bool) {
	if r, ok := t.rows[key]; ok && time.Now().Before(r.expires) {
		return r.value, true
	}
	return none, false
}

func (t *table[T]) deleteFunc(matches func(T) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.rows, func(_ string, r row[T]) bool { return matches(r.value) })
}

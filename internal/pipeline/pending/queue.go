// Package pending holds decided alerts that will be decided again when their Reason resolves. It keeps the bounds, and
// knows what the store has yet to learn. When an alert waits, and what follows then, is the pipeline's affair.
package pending

import (
	"maps"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
)

// Reason is what an alert waits for. The store keeps these words.
type Reason string

// The reasons.
const (
	Identity Reason = "identity" // a better answer to who it was
	Proof    Reason = "proof"    // records that prove what its rule claims
	Response Reason = "response" // the end of a seal that may not cover it
)

// Limit is how many alerts wait for the reason at most.
func (r Reason) Limit() int { return limits[r] }

var limits = map[Reason]int{Identity: 2_000, Proof: 256, Response: 32}

// FlushUngrouped is how often the store learns of entries without a group. In a flood most are evicted before that.
const FlushUngrouped = 30 * time.Second

// Entry is an alert that waits for one reason.
type Entry[T any] struct {
	Reason Reason
	Key    alert.Key
	Since  time.Time
	// Group is what the entry competes with for room: the oldest of the largest group is evicted, so that a flood drives
	// out nothing but itself. Entries without a group only inform, and go first.
	Group string
	Slot  string    // of entries with the same slot only the latest waits; empty: it has none
	At    time.Time // orders the entries of a group
	Value T
}

// Change is an upsert or a delete for the store.
type Change[T any] struct {
	Entry[T]
	Removed bool
}

// name is a key, a slot or a group within a reason.
type name[K comparable] struct {
	reason Reason
	is     K
}

// Queue is safe for concurrent use.
type Queue[T any] struct {
	mu      sync.Mutex
	entries map[name[alert.Key]]*Entry[T]
	slots   map[name[string]]*Entry[T]
	groups  map[Reason]map[string][]*Entry[T] // each the oldest first
	sizes   map[Reason]int
	stored  map[name[alert.Key]]bool // the store has a row
	dirty   map[name[alert.Key]]bool // the row is to be written or deleted
	flushed time.Time                // when entries without a group last were
}

// New returns an empty queue.
func New[T any]() *Queue[T] {
	return &Queue[T]{
		entries: make(map[name[alert.Key]]*Entry[T]), slots: make(map[name[string]]*Entry[T]), sizes: make(map[Reason]int),
		groups: map[Reason]map[string][]*Entry[T]{Identity: {}, Proof: {}, Response: {}},
		stored: make(map[name[alert.Key]]bool), dirty: make(map[name[alert.Key]]bool),
	}
}

// Stored notes that the store has a row from before this process. Flush deletes it unless it is Put.
func (q *Queue[T]) Stored(reason Reason, key alert.Key) {
	q.mu.Lock()
	defer q.mu.Unlock()
	id := name[alert.Key]{reason, key}
	q.stored[id], q.dirty[id] = true, true
}

// Put lets an alert wait, unless a later one has its slot. It returns the entry that had to make room, or nil.
func (q *Queue[T]) Put(e Entry[T]) (evicted *Entry[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()
	id, slot, groups := name[alert.Key]{e.Reason, e.Key}, name[string]{e.Reason, e.Slot}, q.groups[e.Reason]
	q.remove(q.entries[id])
	if other := q.slots[slot]; groups == nil || other != nil && other.At.After(e.At) {
		return nil
	}
	if q.remove(q.slots[slot]); q.sizes[e.Reason] >= e.Reason.Limit() {
		largest := groups[""]
		for _, group := range groups {
			if len(groups[""]) == 0 && len(group) > len(largest) {
				largest = group
			}
		}
		evicted = largest[0]
		q.remove(evicted)
	}
	place := len(groups[e.Group])
	for place > 0 && groups[e.Group][place-1].At.After(e.At) {
		place--
	}
	groups[e.Group], q.entries[id], q.dirty[id] = slices.Insert(groups[e.Group], place, &e), &e, true
	if q.sizes[e.Reason]++; e.Slot != "" {
		q.slots[slot] = &e
	}
	return evicted
}

// Update replaces the value of an alert, whatever it waits for.
func (q *Queue[T]) Update(key alert.Key, value T) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for reason := range limits {
		if id := (name[alert.Key]{reason, key}); q.entries[id] != nil {
			q.entries[id].Value, q.dirty[id] = value, true
		}
	}
}

// Remove ends a wait, if there is one.
func (q *Queue[T]) Remove(reason Reason, key alert.Key) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.remove(q.entries[name[alert.Key]{reason, key}])
}

func (q *Queue[T]) remove(e *Entry[T]) {
	if e == nil {
		return
	}
	id, groups := name[alert.Key]{e.Reason, e.Key}, q.groups[e.Reason]
	delete(q.entries, id)
	delete(q.slots, name[string]{e.Reason, e.Slot})
	at := slices.Index(groups[e.Group], e)
	groups[e.Group] = slices.Delete(groups[e.Group], at, at+1)
	q.sizes[e.Reason]--
	if q.dirty[id] = true; !q.stored[id] {
		delete(q.dirty, id)
	}
}

// Get returns the value of an alert that waits, or the zero value.
func (q *Queue[T]) Get(reason Reason, key alert.Key) T {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.entries[name[alert.Key]{reason, key}].value()
}

// InSlot returns the value of the alert that has a slot, or the zero value.
func (q *Queue[T]) InSlot(reason Reason, slot string) T {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.slots[name[string]{reason, slot}].value()
}

func (e *Entry[T]) value() (zero T) {
	if e == nil {
		return zero
	}
	return e.Value
}

// List returns what waits for a reason, group by group and the oldest first. Entries without a group come last.
func (q *Queue[T]) List(reason Reason) (list []Entry[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.sizes[reason] == 0 {
		return nil
	}
	for _, group := range slices.Backward(slices.Sorted(maps.Keys(q.groups[reason]))) {
		for _, e := range q.groups[reason][group] {
			list = append(list, *e)
		}
	}
	return list
}

// Flush returns the upserts and deletes since the last call, for the next commit.
func (q *Queue[T]) Flush(now time.Time) (changes []Change[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()
	all := now.Sub(q.flushed).Abs() >= FlushUngrouped
	if all {
		q.flushed = now
	}
	for id := range q.dirty {
		switch e := q.entries[id]; {
		case e == nil:
			changes = append(changes, Change[T]{Entry[T]{Reason: id.reason, Key: id.is}, true})
			delete(q.stored, id)
		case e.Group != "" || all:
			changes, q.stored[id] = append(changes, Change[T]{Entry: *e}), true
		default:
			continue
		}
		delete(q.dirty, id)
	}
	return changes
}

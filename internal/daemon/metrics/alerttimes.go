package metrics

import (
	"hash/maphash"
	"sync"
	"time"
)

// maxAlertTimes bounds the events whose alert's time is remembered until they are seen. Where there are more, the
// oldest are not measured.
const maxAlertTimes = 20_000

// alertTimes remembers when the alerts of events on their way were written. After a restart it knows nothing of those
// that were under way: they are sent and seen without being measured.
type alertTimes struct {
	mu    sync.Mutex
	seed  maphash.Seed
	byID  map[uint64]int64 // hash of the event's id: Unix microseconds. Without pointers, the garbage collector skips it
	order []uint64         // a ring
	next  int
}

func newAlertTimes() *alertTimes {
	return &alertTimes{seed: maphash.MakeSeed(), byID: make(map[uint64]int64)}
}

func (t *alertTimes) put(id string, at time.Time) {
	key := maphash.String(t.seed, id)
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.order) < maxAlertTimes {
		t.order = append(t.order, key)
	} else {
		delete(t.byID, t.order[t.next])
		t.order[t.next] = key
		t.next = (t.next + 1) % maxAlertTimes
	}
	t.byID[key] = at.UnixMicro()
}

func (t *alertTimes) get(id string) (time.Time, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, ok := t.byID[maphash.String(t.seed, id)]
	return time.UnixMicro(at), ok
}

func (t *alertTimes) take(id string) (time.Time, bool) {
	key := maphash.String(t.seed, id)
	t.mu.Lock()
	defer t.mu.Unlock()
	at, ok := t.byID[key]
	delete(t.byID, key)
	return time.UnixMicro(at), ok
}

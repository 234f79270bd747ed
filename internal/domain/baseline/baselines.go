package baseline

import (
	"container/list"
	"strings"
)

// Bounds on memory. The profile that was idle longest is forgotten first.
const (
	maxProfiles = 150_000
	maxWeight   = 5_000_000 // marks and peaks, of about 40 bytes each
)

type entryKey struct{ cluster, subject string }

// Baselines holds all profiles. It is not safe for concurrent use.
type Baselines struct {
	entries map[entryKey]*entry
	idle    list.List // of *entry, the most recently active first
	weight  int
	changed map[*entry]struct{}
	origins originCache
}

// New returns baselines that have learned nothing.
func New() *Baselines {
	return &Baselines{entries: make(map[entryKey]*entry), changed: make(map[*entry]struct{}), origins: newOriginCache()}
}

func (b *Baselines) touch(cluster, subject string) *entry {
	e := b.entries[entryKey{cluster, subject}]
	if e == nil {
		e = &entry{V: rowVersion, cluster: strings.Clone(cluster), subject: strings.Clone(subject)}
		e.idle = b.idle.PushFront(e)
		b.entries[entryKey{e.cluster, e.subject}] = e
	}
	b.idle.MoveToFront(e.idle)
	return e
}

// account notes that profiles have changed, and keeps the bounds.
func (b *Baselines) account(changed ...*entry) {
	for _, e := range changed {
		weight := len(e.Marks) + len(e.Peaks) + len(e.OutOfScope)
		b.weight += weight - e.weight
		e.weight = weight
		b.changed[e] = struct{}{}
	}
	for b.idle.Len() > maxProfiles || (b.weight > maxWeight && b.idle.Len() > len(changed)) {
		e := b.idle.Remove(b.idle.Back()).(*entry)
		b.weight -= e.weight
		delete(b.entries, entryKey{e.cluster, e.subject})
		delete(b.changed, e)
	}
}

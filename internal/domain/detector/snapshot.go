package detector

import "fmt"

// snapshotVersion is that of Snapshot. A new field needs no new version; one that is renamed or retyped does.
const snapshotVersion = 1

// snapshotSize bounds the entries of one Snapshot, so that copying it takes about a millisecond.
const snapshotSize = 2048

// Snapshot is a part of what a Tracker remembers, for encoding/gob.
type Snapshot struct {
	V          int
	Activities []Entry[Activity]
	Tokens     []Entry[Token]
	Logins     []Entry[Logins]
}

// Entry is a value with its key.
type Entry[V any] struct {
	Key   uint64
	Value V
}

// Copier copies a Tracker part by part, so that requests need not wait for the whole.
type Copier struct {
	tracker                    *Tracker
	activities, tokens, logins []uint64 // keys that are left, the oldest first
}

// Copy begins to copy the tracker.
func (t *Tracker) Copy() *Copier {
	return &Copier{tracker: t, activities: t.activities.Keys(), tokens: t.tokens.Keys(), logins: t.logins.Keys()}
}

// Parts returns how many snapshots are left.
func (c *Copier) Parts() int {
	longest := max(len(c.activities), len(c.tokens), len(c.logins))
	return (longest + snapshotSize - 1) / snapshotSize
}

// Next copies the next part, as it is by then. Only the tracker's owner may call it.
func (c *Copier) Next() Snapshot {
	t := c.tracker
	return Snapshot{
		V:          snapshotVersion,
		Activities: copyEntries(&c.activities, t.activities.Peek, (*Activity).clone),
		Tokens:     copyEntries(&c.tokens, t.tokens.Peek, func(token *Token) Token { return *token }),
		Logins:     copyEntries(&c.logins, t.logins.Peek, (*Logins).clone),
	}
}

// copyEntries takes the first keys off the list, and returns copies of their values.
func copyEntries[V any](keys *[]uint64, peek func(uint64) (*V, bool), clone func(*V) V) (entries []Entry[V]) {
	n := min(len(*keys), snapshotSize)
	for _, key := range (*keys)[:n] {
		if value, found := peek(key); found {
			entries = append(entries, Entry[V]{Key: key, Value: clone(value)})
		}
	}
	*keys = (*keys)[n:]
	return entries
}

// Restore takes up the snapshots of a copy, in their order.
func (t *Tracker) Restore(s Snapshot) error {
	if s.V != snapshotVersion {
		return fmt.Errorf("the counts of the detectors have version %d, and this release knows %d", s.V, snapshotVersion)
	}
	for _, entry := range s.Activities {
		t.activities.Remove(entry.Key)
		t.activities.Add(entry.Key, &entry.Value)
		t.addSeen(len(entry.Value.Seen))
	}
	for _, entry := range s.Tokens {
		t.tokens.Add(entry.Key, &entry.Value)
	}
	for _, entry := range s.Logins {
		t.logins.Add(entry.Key, &entry.Value)
	}
	return nil
}

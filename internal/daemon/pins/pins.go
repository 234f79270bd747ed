// Package pins keeps which identities each name in declared.protected stands for. It must never move a pin to another identity
// unless an operator asks for that.
package pins

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
)

const recordVersion = 1

// Record is the stored pin of one name in one cluster. Fields are only ever added.
type Record struct {
	V          int          `json:"v"`
	Identities identity.Pin `json:"identities"`
	At         time.Time    `json:"at"`
	By         string       `json:"by,omitempty"` // the operator; empty: the name was first resolved then
}

// Store keeps pins.
type Store interface {
	KeepPin(ctx context.Context, cluster, name, text string, entries ...ledger.Entry) error
}

type key struct {
	cluster string
	name    identity.Ref
}

// Book is all pins. It is safe for concurrent use. A nil Book has none, and learns none.
type Book struct {
	store Store

	writing  sync.Mutex // held while records are changed and stored; mu is never held during a write
	unstored map[key]bool

	mu      sync.Mutex
	records map[key]Record
}

// Load reads the pins, and keeps later ones in a store.
func Load(ctx context.Context, from *store.Reader, to Store) (*Book, error) {
	rows, err := from.Pins(ctx)
	if err != nil {
		return nil, err
	}
	b := &Book{store: to, records: make(map[key]Record), unstored: make(map[key]bool)}
	for _, row := range rows {
		var record Record
		if err := json.Unmarshal([]byte(row.Detail), &record); err != nil {
			return nil, fmt.Errorf("read the pin of the protected name %q: %w", row.Subject, err)
		}
		if record.V != recordVersion {
			return nil, fmt.Errorf("the pin of the protected name %q has version %d, which this release cannot read", row.Subject, record.V)
		}
		b.records[key{row.Cluster, identity.Ref(row.Subject)}] = record
	}
	return b, nil
}

// readTime bounds Read.
const readTime = 3 * time.Second

// Read gives a command the pins of a daemon that may run. The result is only for reading, and nil if the store cannot be read.
func Read(ctx context.Context, cfg config.Config) *Book {
	if len(cfg.Declared.Protected) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTime)
	defer cancel()
	reader, err := engines.OpenReader(ctx, cfg.Store)
	if err != nil {
		return nil
	}
	defer func() { _ = reader.Close() }() // it was only read
	b, _ := Load(ctx, reader, nil)        // enrich check reports a store that cannot be read
	return b
}

// Get returns the pin of a name.
func (b *Book) Get(cluster string, name identity.Ref) (record Record, pinned bool) {
	if b == nil {
		return record, false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	record, pinned = b.records[key{cluster, name}]
	return record, pinned
}

// Apply adds the pins of names to what a cluster has answered.
func (b *Book) Apply(cluster string, names []identity.Ref, found identity.Directory) identity.Directory {
	pins := make(map[identity.Ref]identity.Pin)
	for _, name := range names {
		if record, pinned := b.Get(cluster, name); pinned {
			pins[name] = record.Identities.Refine(found[name])
		}
	}
	return found.WithPins(pins)
}

func (b *Book) set(k key, record Record) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.records[k] = record
}

// Learn pins a name that fits an identity for the first time, and refines the pin of any other. The pin holds at once; Flush
// stores it.
func (b *Book) Learn(cluster string, name identity.Ref, found []identity.Match, now time.Time) {
	if b == nil || len(found) == 0 {
		return
	}
	b.writing.Lock()
	defer b.writing.Unlock()
	record, pinned := b.Get(cluster, name)
	if !pinned {
		record = Record{V: recordVersion, Identities: found, At: now.UTC()}
	}
	refined := record.Identities.Refine(found)
	if pinned && reflect.DeepEqual(refined, record.Identities) {
		return
	}
	record.Identities = refined
	b.set(key{cluster, name}, record)
	b.unstored[key{cluster, name}] = true
}

// Flush stores what Learn has changed.
func (b *Book) Flush(ctx context.Context) error {
	if b == nil {
		return nil
	}
	b.writing.Lock()
	defer b.writing.Unlock()
	var errs []error
	for k := range b.unstored {
		record, _ := b.Get(k.cluster, k.name)
		errs = append(errs, b.save(ctx, k, record))
	}
	return errors.Join(errs...)
}

// Replace pins a name as an operator asks, who is the entry's By. Nothing changes unless the pin and the entry are stored.
func (b *Book) Replace(ctx context.Context, name identity.Ref, to identity.Pin, entry ledger.Entry) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	record := Record{V: recordVersion, Identities: to, At: entry.At.UTC(), By: entry.By}
	return b.save(ctx, key{entry.Cluster, name}, record, entry)
}

func (b *Book) save(ctx context.Context, k key, record Record, entries ...ledger.Entry) error {
	text, err := json.Marshal(record)
	if err != nil {
		return err
	}
	if err := b.store.KeepPin(ctx, k.cluster, string(k.name), string(text), entries...); err != nil {
		return fmt.Errorf("store the pin of the protected name %q: %w", k.name, err)
	}
	b.set(k, record)
	delete(b.unstored, k)
	return nil
}

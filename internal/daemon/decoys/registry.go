// Package decoys keeps the daemon's decoy credentials, and the hashes by which audit records show them. It must never create
// anything in Vault.
package decoys

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/ledger"
)

// ErrUnknown says that there is no decoy with an id.
var ErrUnknown = errors.New("there is no such decoy: enrich decoy list shows them")

// Store keeps decoys. A change and its ledger entries are one transaction.
type Store interface {
	Decoys(ctx context.Context) ([]decoy.Decoy, error)
	SaveDecoys(ctx context.Context, decoys []decoy.Decoy, entries ...ledger.Entry) error
	RemoveDecoy(ctx context.Context, id string, entry ledger.Entry) error
}

// Vault is one cluster.
type Vault interface {
	// AuditDevices names the devices whose records reach the daemon.
	AuditDevices() []string
	// AuditHash returns a text as a device logs it.
	AuditHash(ctx context.Context, device, text string) (string, error)
	// Present sends a request with a credential. A denial is no error.
	Present(ctx context.Context, credential decoy.Credential, path string) error
}

// Registry has all decoys. It outlives a reload, and is safe for concurrent use.
type Registry struct {
	store  Store
	vault  func(cluster string) (Vault, error)
	report report.Func

	writing sync.Mutex // held while decoys are changed and stored, never during a request to Vault
	current atomic.Pointer[snapshot]
	retry   wait.Signal // hashing has failed

	failures sync.Map // cluster → why its hashes could not be checked last
	awaited  sync.Map // path of a test → wait.Signal
}

// snapshot does not change once it is published.
type snapshot struct {
	decoys []decoy.Decoy // the oldest first
	index  decoy.Index
}

// Load reads the stored decoys. vault returns a cluster of the configuration in force.
func Load(ctx context.Context, store Store, vault func(cluster string) (Vault, error), reports report.Func) (*Registry, error) {
	stored, err := store.Decoys(ctx)
	if err != nil {
		return nil, err
	}
	r := &Registry{store: store, vault: vault, report: reports, retry: wait.NewSignal()}
	r.publish(stored)
	return r, nil
}

func (r *Registry) publish(decoys []decoy.Decoy) {
	r.current.Store(&snapshot{decoys: decoys, index: decoy.NewIndex(decoys)})
}

// All returns the decoys, the oldest first.
func (r *Registry) All() []decoy.Decoy { return slices.Clone(r.current.Load().decoys) }

// Match implements pipeline.Decoys.
func (r *Registry) Match(cluster string, record *alert.Record) (used *alert.Decoy, isTest bool) {
	d := r.current.Load().index.Find(cluster, record)
	if d == nil {
		return nil, false
	}
	isTest = d.IsTest(record)
	if arrived, isAwaited := r.awaited.Load(record.Path); isTest && isAwaited {
		arrived.(wait.Signal).Give()
	}
	return &alert.Decoy{ID: d.ID, Place: d.Place}, isTest
}

// Create makes a decoy for a place. It fails unless every audit device has hashed it, so a decoy works from the start.
func (r *Registry) Create(ctx context.Context, kind decoy.Kind, cluster, place, by string) (decoy.Decoy, error) {
	d := decoy.New(kind, newSeed())
	d.Cluster = cluster
	d.Place = place
	d.By = by
	d.Created = time.Now().UTC()
	vault, err := r.vault(cluster)
	if err != nil {
		return d, err
	}
	for _, device := range vault.AuditDevices() {
		hashes, err := hashTexts(ctx, vault, device, &d)
		if err != nil {
			return d, err
		}
		d = d.WithHashes(device, hashes)
	}

	r.writing.Lock()
	defer r.writing.Unlock()
	all := r.All()
	if err := checkRoom(all, &d); err != nil {
		return d, err
	}
	if err := r.store.SaveDecoys(ctx, []decoy.Decoy{d}, entryOf(&d, by, "created")); err != nil {
		return d, err
	}
	r.publish(append(all, d))
	return d, nil
}

func newSeed() (seed decoy.Seed) {
	for _, part := range [][]byte{seed.ID[:], seed.Outer[:], seed.Inner[:]} {
		_, _ = rand.Read(part) // it never fails
	}
	return seed
}

func checkRoom(all []decoy.Decoy, next *decoy.Decoy) error {
	if len(all) >= decoy.MaxDecoys {
		return fmt.Errorf("there are %d decoys, which is the limit: remove one first", len(all))
	}
	for _, d := range all {
		if d.Cluster == next.Cluster && d.Kind == next.Kind && strings.EqualFold(d.Place, next.Place) {
			return fmt.Errorf("this place already has %s: name another place, or remove that decoy first", d.ID)
		}
	}
	return nil
}

// Remove forgets a decoy. Its use is then that of any invalid credential.
func (r *Registry) Remove(ctx context.Context, id, by string) (decoy.Decoy, error) {
	r.writing.Lock()
	defer r.writing.Unlock()
	all := r.All()
	i := slices.IndexFunc(all, func(d decoy.Decoy) bool { return d.ID == id })
	if i < 0 {
		return decoy.Decoy{}, ErrUnknown
	}
	removed := all[i]
	if err := r.store.RemoveDecoy(ctx, id, entryOf(&removed, by, "removed")); err != nil {
		return removed, err
	}
	r.publish(slices.Delete(all, i, i+1))
	return removed, nil
}

// update changes the decoys with these ids, if they still exist, and stores them.
func (r *Registry) update(ctx context.Context, ids []string, change func(decoy.Decoy) decoy.Decoy) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	all := r.All()
	var changed []decoy.Decoy
	for i, d := range all {
		if slices.Contains(ids, d.ID) {
			all[i] = change(d)
			changed = append(changed, all[i])
		}
	}
	if err := r.store.SaveDecoys(ctx, changed); err != nil {
		return err
	}
	r.publish(all)
	return nil
}

func entryOf(d *decoy.Decoy, by, did string) ledger.Entry {
	return ledger.Entry{
		Kind: ledger.Decoyed, At: time.Now(), By: by, Cluster: d.Cluster, Outcome: did,
		Text: fmt.Sprintf("%s has %s %s (%s) for %s", by, did, d.ID, d.Kind, display.Word(d.Place, decoy.MaxPlace)),
	}
}

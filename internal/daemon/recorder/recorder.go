// Package recorder writes those parts of the ledger that no response writes: its key, changes of the configuration and
// of the halt file, signed heads, and certificates of closure. It must never decide or carry out a response.
package recorder

import (
	"context"
	"errors"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Store is what a Recorder needs of a store.
type Store interface {
	Record(ctx context.Context, entries ...ledger.Entry) error
	Commit(ctx context.Context, c store.Commit) error
	LastEntry(ctx context.Context, kinds ...ledger.Kind) (last ledger.Entry, found bool, err error)
	LedgerHead(ctx context.Context, key ledger.Key) (ledger.Signed, error)
	Uncertified(ctx context.Context, since time.Time) ([]response.Plan, error)
	KeepCertificate(ctx context.Context, plan response.Plan, text string, at time.Time) error
}

// Recorder lives as long as the process. Run and Certify must not overlap; its other methods are safe for concurrent
// use.
type Recorder struct {
	// HaltLock is for whoever changes the halt files and records that: the recorder then does not record it a second
	// time.
	HaltLock sync.Mutex

	store   Store
	losses  *loss.Tracker
	report  report.Func
	started time.Time
	key     ledger.Key // zero: there is none, and nothing is signed

	wake     wait.Signal
	headDue  atomic.Bool // the head is to go out at once
	headSize int64       // of the head that went out last

	halted, haltKnown bool // as the ledger has it

	mu        sync.Mutex
	lastReads map[string]ledger.CertifiedRead // by cluster
}

// Open reads the key that the ledger's heads are signed with, or makes one. replaced says that the store is another one
// than before, if it is: what the key has signed may contradict this ledger, so that it gets another one. Without a key
// the daemon goes on, and no head goes out.
func Open(ctx context.Context, s Store, dir, replaced string, losses *loss.Tracker, to report.Func) (*Recorder, error) {
	r := &Recorder{
		store: s, losses: losses, report: to, started: time.Now(), wake: wait.NewSignal(), lastReads: make(map[string]ledger.CertifiedRead),
	}
	return r, r.loadKey(ctx, dir, replaced)
}

func (r *Recorder) loadKey(ctx context.Context, dir, replaced string) error {
	path := ledger.KeyFile(dir)
	key, err := ledger.ReadKey(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && replaced != "" {
		key, err = ledger.NewKey(path)
	}
	if err != nil {
		const text = "ledger: its key cannot be read or written, so a later truncation cannot be proved"
		r.report(report.Failure(text, err, nil))
		return nil
	}
	r.key = key
	last, ok, err := r.store.LastEntry(ctx, ledger.Began)
	if err != nil || ok && last.Key == key.Public {
		return err
	}
	text := "The ledger begins"
	if ok {
		text = "From here on the ledger has another key"
	}
	if replaced != "" {
		text += ". " + replaced
	}
	return r.store.Record(ctx, ledger.Entry{Kind: ledger.Began, At: time.Now(), Text: text, Key: key.Public})
}

// Paces of the ledger's worker.
const (
	haltLookEvery = time.Second
	headEvery     = time.Minute
)

// Run records the configuration, and then each halt and resume, until ctx ends. When the ledger has grown it publishes
// the head: within a minute, or at once after Flush. It calls published when a head is in the outbox.
func (r *Recorder) Run(ctx context.Context, cfg config.Config, ruleHash string, published func()) {
	r.haltKnown = false
	if err := r.recordConfiguration(ctx, cfg, ruleHash); err != nil && ctx.Err() == nil {
		r.report(report.Failure("ledger: it has no entry about the new configuration", err, nil))
	}
	next := time.Now().Add(headEvery)
	r.wake.Work(ctx, func(ctx context.Context) time.Duration { // woken by responses
		err := r.recordHalt(ctx, cfg)
		if woken := r.headDue.Swap(false); woken || !time.Now().Before(next) {
			err = errors.Join(err, r.publishHead(ctx, published), r.Certify(ctx))
			next = time.Now().Add(headEvery)
		}
		if err != nil && ctx.Err() == nil {
			const text = "ledger: a new entry or its head could not be written; the daemon tries again"
			r.report(report.Entry{Level: report.Warning, Text: text, Err: err})
			return headEvery
		}
		return haltLookEvery
	})
}

// Flush has the head published, and new seals certified, at once.
func (r *Recorder) Flush() {
	r.headDue.Store(true)
	r.wake.Give()
}

// publishHead lets the head of the ledger go out, unless it went out before.
func (r *Recorder) publishHead(ctx context.Context, published func()) error {
	if r.key.Public == "" {
		return nil
	}
	head, err := r.store.LedgerHead(ctx, r.key)
	if err != nil || head.Size == r.headSize {
		return err
	}
	message, err := event.MessageFor(event.Analysisd, event.LedgerHead(event.Ledger{
		Name: head.Name, Size: head.Size, Root: head.Root.String(), Signature: head.Signature,
	}))
	if err != nil {
		return err
	}
	if err := r.store.Commit(ctx, store.Commit{At: time.Now(), Events: []event.Message{message}}); err != nil {
		return err
	}
	r.headSize = head.Size
	published()
	return nil
}

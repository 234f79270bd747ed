// Package accessorindex finds the accessor behind a hashed one, as audit devices write it: it lists all accessors of a
// cluster and has each device hash them, within a budget. It must never ask Vault about a hash: Vault would answer as
// for a token that is gone.
package accessorindex

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"

	"golang.org/x/time/rate"
)

const (
	// canary is hashed first: when its hash changes, the device was enabled anew and all its hashes are void.
	canary = "custom-vault canary"
	// maxWanted bounds the hashes that wait for an answer, and those that were sought in vain.
	maxWanted = 4096
	// maxIndexed bounds the accessors in the index: a LIST of more exceeds the client's bound on answers.
	maxIndexed = 150_000
	// retryNotFound is how long a hash that no live accessor has is not sought again.
	retryNotFound = 10 * time.Minute
	callTime      = 10 * time.Second
	// retryEvery is how many times as long as between two LISTs it takes until a pass that found no Vault is repeated.
	retryEvery = 6
	idleTime   = time.Hour // without a signal there is nothing to do
)

// Vault is the cluster whose accessors are indexed.
type Vault interface {
	ListIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure)
	Hash(ctx context.Context, device, value string) (string, vaultclient.Failure)
}

// Options say what to index. Vault and Devices are required. The index needs a token that may LIST
// auth/token/accessors, which takes sudo, and each hash that is asked for adds 2.7 kB to the audit log: so it is off
// unless configured.
type Options struct {
	Vault     Vault
	Devices   []string      // the audit devices, by name, that are collected and hash accessors
	File      string        // kept over restarts, mode 0600; empty: nothing is kept
	PerSecond float64       // calls of audit-hash a second; 50 if zero
	Every     time.Duration // shortest time between two LISTs; 10 s if zero
	// Namespaces are those whose accessors are indexed besides the root one's: Vault lists each by itself.
	Namespaces []string
	Now        func() time.Time
	Report     report.Func // told of troubles, and when they are over
	OnFound    func()      // called when a hash was found that somebody had asked for
}

// Index knows the hashes of all live accessors, as each device makes them. One goroutine fills it.
type Index struct {
	vault   Vault
	spaces  []string // namespaces; the first is the root one
	devices []string
	file    string
	every   time.Duration
	limit   *rate.Limiter
	now     func() time.Time
	report  report.Func
	onFound func()
	wake    wait.Signal
	running atomic.Bool
	trouble *report.Trouble

	mu       sync.Mutex
	byHash   map[string]string            // hash → accessor, over all devices
	known    map[string]map[string]string // device → accessor → hash
	canaries map[string]string            // device → hash of the canary
	wanted   map[string]time.Time         // hash → since when
	notFound map[string]time.Time         // hash → when it was sought in vain
	doubted  bool
	whole    bool // the last list had all accessors
}

// New makes an index and reads what an earlier one has saved. It asks nothing yet.
func New(opts Options) (*Index, error) {
	if len(opts.Devices) == 0 {
		return nil, errors.New("the index of hashed accessors needs the names of the audit devices that hash")
	}
	if opts.PerSecond <= 0 {
		opts.PerSecond = 50
	}
	if opts.Every <= 0 {
		opts.Every = 10 * time.Second
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	if opts.Report == nil {
		opts.Report = report.Nobody
	}
	if opts.OnFound == nil {
		opts.OnFound = func() {}
	}
	x := &Index{
		vault: opts.Vault, spaces: append([]string{""}, opts.Namespaces...), devices: opts.Devices, file: opts.File, every: opts.Every,
		limit: rate.NewLimiter(rate.Limit(opts.PerSecond), max(1, int(opts.PerSecond))),
		now:   opts.Now, report: opts.Report, onFound: opts.OnFound, wake: wait.NewSignal(),
		trouble: report.NewTrouble(opts.Report, opts.Now, "lookup", "hashed accessors are found again"),
		byHash:  make(map[string]string), known: make(map[string]map[string]string), canaries: make(map[string]string),
		wanted: make(map[string]time.Time), notFound: make(map[string]time.Time),
	}
	for _, device := range x.devices {
		x.known[device] = make(map[string]string)
	}
	if err := x.load(); err != nil {
		return nil, err
	}
	return x, nil
}

// Known gives the accessor of a hash, or nothing.
func (x *Index) Known(hash string) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.byHash[hash]
}

// Find gives the accessor of a hash, or nothing. What is not known is sought by Run.
func (x *Index) Find(hash string) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	if accessor, ok := x.byHash[hash]; ok {
		return accessor
	}
	if since, sought := x.notFound[hash]; sought && x.now().Sub(since) < retryNotFound {
		return ""
	}
	if _, waits := x.wanted[hash]; !waits && len(x.wanted) < maxWanted {
		x.wanted[hash] = x.now()
	}
	x.wake.Give()
	return ""
}

// Seeks reports whether a hash is still to be found. Once it is given up, unlisted says that all of Vault's accessors were hashed.
func (x *Index) Seeks(hash string) (seeking, unlisted bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	_, givenUp := x.notFound[hash]
	return !givenUp, givenUp && x.whole
}

// Size says how many hashes are known.
func (x *Index) Size() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.byHash)
}

// Doubt has the canaries looked at before the index is filled again: a device was enabled or disabled.
func (x *Index) Doubt() {
	x.mu.Lock()
	x.doubted = true
	x.mu.Unlock()
	x.wake.Give()
}

// Seek finds the accessor of a hash for somebody who waits, by filling the index in the foreground unless Run does it
// already.
func (x *Index) Seek(ctx context.Context, hash string) string {
	if accessor := x.Find(hash); accessor != "" || x.running.Load() {
		return accessor
	}
	(&pass{x: x}).fill(ctx)
	return x.Known(hash)
}

// Run fills the index whenever a hash is wanted, until ctx ends. The wants of a while are served by one LIST.
func (x *Index) Run(ctx context.Context) {
	x.running.Store(true)
	defer x.running.Store(false)
	pass := &pass{x: x}
	x.wake.Work(ctx, func(ctx context.Context) time.Duration {
		if x.hasWork() {
			pass.fill(ctx)
		}
		if pass.failure.AnswersNothing() {
			return retryEvery * x.every // no other hash may come to be wanted, and those that wait still do
		}
		return idleTime
	})
}

func (x *Index) hasWork() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.wanted) > 0 || x.doubted
}

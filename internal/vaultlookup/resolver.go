// Package vaultlookup answers who is behind an alert: it climbs from the audit record to Vault's own knowledge of the
// token, its entity and what it may do, remembers answers, and bounds what Vault is asked. It must never hold an alert
// up longer than its deadline, never return an error in place of an identity, never ask Vault for a hashed accessor,
// and never change anything there.
package vaultlookup

import (
	"context"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"

	"golang.org/x/sync/singleflight"
)

// Defaults of Options.
const (
	DefaultDeadline = 2 * time.Second
	DefaultTTL      = time.Minute
	DefaultEntries  = 10_000
)

// Vault is the cluster that is asked, with our own token.
type Vault interface {
	ReadIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure)
	Write(ctx context.Context, path string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure)
}

// Index knows whose accessor a hash is.
type Index interface {
	Known(hash string) (accessor string)
	// Find has a hash sought that is not known.
	Find(hash string) (accessor string)
	// Seek waits for it until ctx ends.
	Seek(ctx context.Context, hash string) (accessor string)
}

// Options say how to look up. The zero value looks up nothing: identities then come from the records alone.
type Options struct {
	Vault    Vault         // nil: nothing is asked
	Index    Index         // nil: hashed accessors are not looked up
	Deadline time.Duration // longest time that Resolve takes
	TTL      time.Duration // how long an answer is believed; refusals a quarter of it
	Entries  int           // bound of each cache
	// PerSecond bounds the actors that are asked about because of alerts which only inform; 0: no bound.
	PerSecond int
	Places    []Place // what to ask about a token's reach; nil: nothing is asked
	// Namespaces are those in which entities are looked up besides the root one, as the audit log has them: team1/.
	Namespaces []string
	Now        func() time.Time
	// DevicesChanged is called when a record shows that an audit device was enabled or disabled: the hashes that were
	// known may be void.
	DevicesChanged func()
	// NamesChanged is called when a record shows that names may fit other identities than before.
	NamesChanged func()
}

// Resolver answers who is behind alerts of one Vault cluster. It is safe for concurrent use.
type Resolver struct {
	opts    Options
	caches  caches
	flights singleflight.Group
	flush   flush
	budget  *budget

	ctx     context.Context // ends the flights
	cancel  context.CancelFunc
	mu      sync.Mutex
	closed  bool
	running sync.WaitGroup
}

// New makes a resolver. Close must be called in the end.
func New(opts Options) (*Resolver, error) {
	if opts.Deadline <= 0 {
		opts.Deadline = DefaultDeadline
	}
	if opts.TTL <= 0 {
		opts.TTL = DefaultTTL
	}
	if opts.Entries <= 0 {
		opts.Entries = DefaultEntries
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	if opts.DevicesChanged == nil {
		opts.DevicesChanged = func() {}
	}
	if opts.NamesChanged == nil {
		opts.NamesChanged = func() {}
	}
	r := &Resolver{opts: opts, budget: newBudget(opts.PerSecond)}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	var err error
	if r.caches, err = newCaches(opts); err != nil {
		r.cancel()
		return nil, fmt.Errorf("make caches: %w", err)
	}
	return r, nil
}

// Close ends all lookups that are under way and waits for them.
func (r *Resolver) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.cancel()
	r.running.Wait()
	r.caches.close()
}

// Cached says of how many accessors the answers are remembered.
func (r *Resolver) Cached() int { return r.caches.tokens.EstimatedSize() }

// Resolve says who is behind an alert. It never takes longer than the deadline and never fails: an identity that could
// not be confirmed stands on the audit record, and says why.
func (r *Resolver) Resolve(ctx context.Context, a *alert.Alert) identity.Identity {
	return r.ResolveFor(ctx, a, Purpose{Patient: true})
}

// ResolveFor is Resolve for one of many: where the budget is used up, the identity says that Vault was not asked yet.
func (r *Resolver) ResolveFor(ctx context.Context, a *alert.Alert, purpose Purpose) identity.Identity {
	if who, more := r.FromCache(a); !more {
		return who // nearly every alert ends here: without a timer
	}
	ctx, cancel := context.WithTimeout(ctx, r.opts.Deadline)
	defer cancel()
	if purpose.Rule != "" {
		ctx = vaultcluster.Deciding(ctx)
	}
	paid, leave := r.budget.acquire(ctx, purpose)
	defer leave()
	who := r.resolve(a,
		func(accessor string) (knownToken, vaultclient.Failure) { return r.token(ctx, accessor, paid) },
		func(id, namespace string) (knownEntity, vaultclient.Failure) {
			return r.entity(ctx, id, namespace, paid)
		})
	if ctx.Err() != nil { // the answer may have come with the end of the time
		if remembered, more := r.FromCache(a); !more {
			return remembered
		}
	}
	return who
}

// FromCache says who is behind an alert by its record and by what Vault said before. more is true if Vault would have
// to be asked for the rest.
func (r *Resolver) FromCache(a *alert.Alert) (who identity.Identity, more bool) {
	r.flushIfDue()
	who = r.resolve(a,
		func(accessor string) (knownToken, vaultclient.Failure) { return fromCache(r.caches.tokens, accessor) },
		func(id, _ string) (knownEntity, vaultclient.Failure) { return fromCache(r.caches.entities, id) })
	return who, who.Why == identity.ReasonNotAsked
}

// resolve takes the best rung that can be reached with what token and entity tell.
func (r *Resolver) resolve(a *alert.Alert, token func(accessor string) (knownToken, vaultclient.Failure), entity func(id, namespace string) (knownEntity, vaultclient.Failure)) identity.Identity {
	base, ask := actorOf(a)
	if ask.empty() {
		return withRecord(base, a)
	}
	if r.opts.Vault == nil {
		return unconfirmed(withRecord(base, a), identity.ReasonOff)
	}
	if ask.hash != "" {
		ask.accessor = r.unhash(ask.hash)
	}
	if ask.accessor == "" {
		base = withRecord(base, a)
	} else {
		known, failure := token(ask.accessor)
		if failure == vaultclient.None {
			return withToken(base, known, ask, a.Record.Credentials().RemainingUses)
		}
		base = withoutToken(withRecord(base, a), failure, ask)
	}
	if ask.entity == "" {
		return base
	}
	known, failure := entity(ask.entity, ask.namespace)
	return withEntity(base, known, failure)
}

// Recorded says who is behind an alert that is about our own token, without asking: each question would be one more
// such alert.
func (r *Resolver) Recorded(a *alert.Alert) identity.Identity {
	base, ask := queryOf(a)
	if !ask.empty() {
		base.Why = identity.ReasonOwnToken
	}
	return base
}

// unhash finds the raw accessor of a hashed one; what is not indexed is put down as wanted.
func (r *Resolver) unhash(hash string) string {
	if r.opts.Index == nil {
		return ""
	}
	return r.opts.Index.Find(hash)
}

// doShared runs work once for all who want the same at the same time. The work outlives a caller who gives up, so that
// its answer serves the next; it ends with its own deadline or the resolver. A response waits for nobody else's work.
func doShared[T any](ctx context.Context, r *Resolver, key string, work func(context.Context) result[T]) result[T] {
	if vaultcluster.IsUrgent(ctx) {
		return work(ctx)
	}
	done := r.flights.DoChan(key, func() (any, error) {
		if !r.startFlight() {
			return result[T]{failure: vaultclient.Canceled}, nil
		}
		defer r.running.Done()
		// A little less than those who wait have, so that half an answer still reaches them.
		ctx, cancel := context.WithTimeout(vaultcluster.WithPriorityOf(r.ctx, ctx), r.opts.Deadline*4/5)
		defer cancel()
		return work(ctx), nil
	})
	select {
	case landed := <-done:
		answer, ok := landed.Val.(result[T])
		if !ok {
			return result[T]{failure: vaultclient.BadAnswer}
		}
		return answer
	case <-ctx.Done():
		return result[T]{failure: vaultclient.Timeout}
	}
}

// startFlight counts one more flight, unless the resolver is closed.
func (r *Resolver) startFlight() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return false
	}
	r.running.Add(1)
	return true
}

// result is an answer of Vault's or why there is none; both are worth remembering.
type result[T any] struct {
	value   T
	failure vaultclient.Failure
	brief   bool // a part is missing: ask again soon
}

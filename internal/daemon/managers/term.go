package managers

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
)

// ErrTermOver ends the leader's Run. The manager follows then, and may lead again.
var ErrTermOver = errors.New("the term is over")

// Term is a member while it holds the lease: what the daemon needs to act for all managers.
type Term struct {
	*Member
	// Spool is the responder's.
	Spool string

	began     time.Time
	succeeds  bool // another process had the lease before
	store     *store.Store
	inbox     *inbox.Source
	expired   atomic.Bool
	reloading atomic.Pointer[prepared]
	requests  othersRequests
	tokens    sharedTokens
}

type prepared struct {
	settings *settings
	err      error
}

func newTerm(m *Member, r *roster) *Term {
	return &Term{Member: m, Spool: NewSpool(m.config().Store.Dir), began: time.Now(), succeeds: r.Holder != "" && r.Holder != m.db.ID}
}

// Load gives the member's configuration: a takeover must not put into force what nobody has reloaded. With decide.armed_node, that
// manager acts on the alerts of all, and another one on none.
func (t *Term) Load() (config.Config, error) {
	cfg := t.config()
	if next := t.reloading.Load(); next != nil && next.err != nil {
		return cfg, next.err
	} else if next != nil {
		cfg = next.settings.cfg
	}
	if decide := &cfg.Decide; decide.ArmedNode != "" && decide.ArmedNode != t.name {
		decide.Seal, decide.Revoke, decide.Disable = config.ModeObserve, config.ModeObserve, config.ModeObserve
	}
	cfg.Decide.ArmedNode = ""
	return cfg, nil
}

// OpenStore takes the lease, and puts into the daemon's folder what the leader before knew of our tokens.
func (t *Term) OpenStore(ctx context.Context) (_ *store.Store, err error) {
	t.store, err = postgres.Open(ctx, t.config().Store, postgres.Owner{Name: t.db.ID, Unlock: func() error { return nil }, Wrap: t.wrap})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(t.Sync(ctx), t.restoreTokens(ctx), t.readRequests(ctx)); err != nil {
		return nil, errors.Join(err, t.store.Close())
	}
	return t.store, nil
}

func (t *Term) wrap(e store.Engine) store.Engine {
	if e = (expiring{e, &t.expired}); t.options.Engine != nil {
		return t.options.Engine(e)
	}
	return e
}

// expiring refuses to write once the term has expired, so that its end does not wait for a database that is away.
type expiring struct {
	store.Engine
	expired *atomic.Bool
}

func (e expiring) Check() error {
	if e.expired.Load() {
		return store.ErrTakenOver
	}
	return e.Engine.Check()
}

// Source is the only source of a leader, the same after a reload. onStatus is as in source.Config.
func (t *Term) Source(onStatus func(string, error)) source.Source {
	if t.inbox == nil {
		t.inbox = inbox.NewSource(t.db, onStatus)
		t.inbox.Reachable = t.roster.Load().since
	}
	return t.inbox
}

// Withheld reports whether a silent manager may hold alerts.
func (t *Term) Withheld() bool { return t.inbox.Withheld() }

// Over says why this manager may not lead any longer; nil: it may.
func (t *Term) Over() error {
	switch {
	case t.store.Check() != nil:
		return fmt.Errorf("%w: %w", ErrTermOver, t.store.Check())
	case t.store.Lease().Over(time.Now()):
		t.expired.Store(true)
		return fmt.Errorf("%w: the lease could not be renewed for %s", ErrTermOver, postgres.LeaseTime)
	case t.yields(t.roster.Load()):
		return fmt.Errorf("%w: the manager that decide.armed_node names is there", ErrTermOver)
	}
	return nil
}

// unrenewed is how long the lease may go without renewal before commands are better done without the daemon.
const unrenewed = 4 * time.Second

// Failing says that the database is away, and that the term may end in the middle of a command.
func (t *Term) Failing() error {
	if t.store.Check() != nil { // the responder has stopped, and the term may still wait for a slow write
		return fmt.Errorf("%w: this manager has lost the lease", api.ErrNoLeader)
	}
	if until := t.store.Lease().Until; !until.IsZero() && time.Until(until) < postgres.LeaseTime-unrenewed && t.troubles.sync.Load() != nil {
		return fmt.Errorf("%w: the database does not answer", api.ErrNoLeader)
	}
	return nil
}

// Managers lists all, for status, and names this one.
func (t *Term) Managers(ctx context.Context) (self string, all []service.Manager) {
	return t.name, t.current(ctx).view(t.db.ID)
}

// WazuhNodes are those whose alerts the leader gets.
func (t *Term) WazuhNodes() []string { return service.WazuhNodes(t.roster.Load().view(t.db.ID)) }

// current is the roster of now, where the database answers.
func (t *Term) current(ctx context.Context) *roster {
	last := t.roster.Load()
	if t.troubles.sync.Load() != nil {
		return last
	}
	stored, err := t.db.Roster(ctx)
	if err != nil {
		return last
	}
	return readRoster(stored, last)
}

// Report adds the faults of this manager's files, and of the other managers.
func (t *Term) Report(r *catalog.Report) {
	t.reportFiles(r)
	t.reportDatabase(r)
	t.roster.Load().report(r, t.db.ID)
	if err := t.troubles.collect.Load(); err != nil && !r.Has(catalog.StoreFailing, "") {
		r.Add(catalog.StoreFailing, "", "this manager's alerts cannot be handed over: %s", *err)
	}
	if armed := t.config().Decide.ArmedNode; armed != "" && !t.armed() {
		r.Add(catalog.NotArmedNode, "", "manager %q leads, and only %q may respond (decide.armed_node)", t.name, armed)
	}
}

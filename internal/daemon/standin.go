package daemon

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
)

// leaveFor is how long a command that has done the daemon's work waits until its events have left. What has not is sent
// by the next daemon.
const leaveFor = 3 * time.Second

// StandIn does what people order while the daemon does not run, in the process of their command and in place of Run. It
// has the daemon's configuration and store, but reads no alerts, decides nothing, and carries out nothing else that
// waits. do asks it as it would ask the daemon, in the name of whoever has started the process. Where the store cannot be
// opened, it works on an empty one that it throws away.
func StandIn(ctx context.Context, o Options, who unixhttp.Peer, do func(*api.Client) error) error {
	d, err := New(ctx, o)
	cfg, _ := o.Load() // New has reported an error; of several managers, none has taken the command
	if broken := (*storeError)(nil); errors.As(err, &broken) && (cfg.Store.URL != "" || !errors.Is(err, store.ErrLocked)) {
		if o.scratch, err = os.MkdirTemp("", "custom-vault-"); err != nil {
			return errors.Join(broken, err)
		}
		defer func() { _ = os.RemoveAll(o.scratch) }()
		if d, err = New(ctx, o); err == nil {
			d.first.doWithoutStore(broken)
		}
	}
	if err != nil {
		return err
	}
	return errors.Join(d.standIn(ctx, who, do), d.Close())
}

// keepOwnFiles has a stand-in with an empty store use the daemon's files about our tokens: it must know which tokens are ours,
// and write its requests to Vault down where the daemon looks for them.
func (d *Daemon) keepOwnFiles(cfg config.Config, o Options) error {
	if o.scratch == "" || cfg.Store.URL == "" { // without a URL it only seals, and the folder may be what is broken
		return nil
	}
	own, err := conn.OwnOfCommand(cfg.Store.Dir, d.reporter(d.log))
	if err != nil {
		d.ownUnknown = err // a seal needs no token
		return nil
	}
	scratch := d.own.Requests
	d.own = own
	return scratch.Close()
}

// doWithoutStore keeps the empty store from passing for the real one: it takes no change, and does not say that a token has made
// nothing.
func (inst *instance) doWithoutStore(why error) {
	r := inst.responder
	r.Store = unwritable{inst.store, why}
	ask := r.Vault
	r.Vault = func(ctx context.Context, task response.Task) response.Fact {
		return ask(wait.WithPatience(ctx, wait.NoPatience()), task)
	}
}

// standInVault gets the Vault tokens when a command first needs them. A seal does not.
type standInVault struct {
	service.Vault
	begin func() error
}

func (v standInVault) Resolve(ctx context.Context, cluster, typed string) (string, error) {
	if err := v.begin(); err != nil {
		return "", err
	}
	return v.Vault.Resolve(ctx, cluster, typed)
}

// storeError says that the store cannot be opened.
type storeError struct{ error }

func (e *storeError) Unwrap() error { return e.error }

// unwritable takes no change, so that the responder spools each one for the real store.
type unwritable struct {
	responder.Store
	why error
}

func (u unwritable) SaveGoals(context.Context, response.Change) error { return u.why }

func (d *Daemon) standIn(ctx context.Context, who unixhttp.Peer, do func(*api.Client) error) error {
	inst := d.first
	if err := inst.seals.Load(ctx); err != nil {
		return err
	}
	d.auth.SetGrants(inst.people)
	d.monitor.setCurrent(inst)
	var running sync.WaitGroup
	working, stop := context.WithCancel(ctx)
	defer running.Wait()
	defer stop()
	inst.responder.Site.StandIn = true
	running.Go(func() { _ = inst.responder.Run(working) })
	begun := false
	deps := inst.serviceDeps()
	deps.Vault = standInVault{deps.Vault, sync.OnceValue(func() error {
		if d.ownUnknown == nil {
			inst.vaults.BeginResponding(working)
		}
		return d.ownUnknown
	})}
	deps.OnOrder = func() {
		if !begun {
			begun = true
			running.Go(func() { inst.seals.Run(working) })
			for _, publisher := range inst.publishers {
				running.Go(func() { _ = publisher.Run(working) }) // what it cannot send stays in the store
			}
		}
	}
	err := do(api.Within(service.New(deps), d.auth.Principal(who)))
	if begun {
		_ = inst.recorder.Certify(ctx) // the next daemon tries again; the outcome of the seal matters more
		inst.awaitSent(ctx)
	}
	return err
}

// awaitSent waits a while until no event is left to send.
func (inst *instance) awaitSent(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leaveFor)
	defer cancel()
	for {
		backlog, err := inst.store.Backlog(ctx)
		pending := 0
		for _, events := range backlog.Events {
			pending += events.Pending
		}
		if err != nil || pending == 0 || !wait.For(ctx, leaveFor/100) {
			return
		}
	}
}

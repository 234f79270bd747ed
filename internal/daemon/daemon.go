// Package daemon is the daemon as a library: New takes up what the process before has left, Run follows alerts,
// enriches, publishes, decides and responds, Reload reads the configuration anew, and Close ends it. It must never end
// the process, nor read its arguments or its environment: what it cannot do is an error.
package daemon

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/sirupsen/logrus"
	"golang.org/x/sync/errgroup"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/listen"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/managers"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/daemon/sidecar"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// Options is what a daemon is started with.
type Options struct {
	// Load reads the configuration: at the start, and again at each Reload.
	Load func() (config.Config, error)
	// ConfigPath and Version are shown to whoever asks the daemon how it is.
	ConfigPath string
	Version    string
	// Since is how old the alerts are that the very first start begins with, and one whose store was lost. Zero begins
	// with new ones, or where the lost store had come to.
	Since time.Duration
	// Manager is told when the daemon is ready, reloads and ends. The zero value is none.
	Manager process.Systemd
	// FeedEvery is how often the manager's watchdog is fed. Zero is never.
	FeedEvery time.Duration
	// Stderr takes the log, beside the file that the configuration names.
	Stderr io.Writer
	Seams  Seams

	scratch string         // a folder in place of the store's; see StandIn
	term    *managers.Term // nil: this manager is alone, or a command stands in
}

// Seams let a program that embeds the daemon wrap or replace its parts, at the start and at each reload. enrich sets
// none.
type Seams struct {
	// Sources takes the manager's sources, and returns those that the daemon reads.
	Sources func([]source.Source) []source.Source
	// Store wraps the store of the pipeline.
	Store func(pipeline.Store) pipeline.Store
	// Engine wraps a database that managers share, at each term.
	Engine func(store.Engine) store.Engine
	// Revocations stands in for what the responder tells the pipeline.
	Revocations func() []observe.Revocation
	// ResumesAt is the time up to which a recorded log was read before this start. What rules found then is restored as recent.
	ResumesAt time.Time
}

// ConfigError says that the configuration is wrong, or a file that it names.
type ConfigError struct{ Err error }

func (e *ConfigError) Error() string { return e.Err.Error() }

func (e *ConfigError) Unwrap() error { return e.Err }

// ExitCode is what a command ends with.
func (e *ConfigError) ExitCode() int { return exit.Usage }

// Daemon runs one instance after the other: each lives as long as its configuration.
type Daemon struct {
	*sharedState
	options      Options
	log          *logrus.Logger
	closeLog     func() error
	endpoints    *listen.Set
	auth         api.UnixAuth
	first        *instance       // that Run begins with; nil once it has begun
	reloads      chan chan error // each takes the answer
	ended        chan struct{}   // closed when Run has ended
	served       bool            // some instance has followed alerts already
	ownUnknown   error           // why a stand-in cannot know which tokens are ours
	stillRunning bool            // something did not end with Run
}

// New makes a daemon from the configuration and from what the process before has left in the store. It starts nothing.
// An error is a *ConfigError where the configuration is wrong, or a file that it names.
func New(ctx context.Context, o Options) (*Daemon, error) {
	cfg, err := o.Load()
	if err == nil && o.scratch == "" {
		err = sidecar.Prepare(cfg)
	}
	if err != nil {
		return nil, &ConfigError{err}
	}
	d := &Daemon{options: o, reloads: make(chan chan error), ended: make(chan struct{})}
	d.log, d.closeLog = logs.New(cfg, o.Stderr)
	cas, err := preflight.ReadFiles(cfg, d.warn)
	if err != nil {
		return nil, errors.Join(&ConfigError{err}, d.closeLog())
	}
	if d.sharedState, err = openSharedState(ctx, cfg, o, d.log); err != nil {
		return nil, errors.Join(&storeError{err}, d.closeLog())
	}
	if err := d.keepOwnFiles(cfg, o); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	d.version, d.seams, d.monitor = o.Version, o.Seams, newMonitor(o, health.NewMonitor(ctx, d.store, d.log))
	d.endpoints = listen.New(cfg, listen.Handlers{
		Control: d.controlHandler(), Known: d.auth.Knows,
		Metrics: d.monitor.Handler(), OnError: d.monitor.setEndpointError,
		Alive: sidecar.Alive(d.monitor.watchdog.Workers, d.databaseError),
		Ready: sidecar.Ready(func() bool { return d.monitor.current() != nil && d.databaseError() == nil }),
	}, d.log)
	if d.first, err = newInstance(d.sharedState, cfg, cas, d.log); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// Run serves until ctx ends, which is no error. It may be called once.
func (d *Daemon) Run(ctx context.Context) error {
	inst := d.first
	if inst == nil {
		return errors.New("the daemon has run already")
	}
	d.first = nil
	defer close(d.ended)
	watching, endWatch := context.WithCancel(context.WithoutCancel(ctx))
	defer endWatch()
	var watched sync.WaitGroup
	watched.Go(func() { d.monitor.faults.Run(watching) })
	if period := d.options.FeedEvery; period > 0 {
		watched.Go(func() { d.monitor.watchdog.Feed(watching, period, d.options.Manager.Alive, d.log) })
	}
	err := d.run(ctx, inst)
	endWatch()
	if d.stillRunning = errors.Is(err, errStillRunning); d.stillRunning {
		return err
	}
	watched.Wait()
	d.monitor.faults.Flush(ctx)
	d.endpoints.Close()
	return err
}

// Reload reads the configuration anew, whole or not at all, and opens the log file anew. It returns when the new
// configuration is taken, or the reason why the old one goes on. A daemon that has not begun to run yet reloads when it
// does.
func (d *Daemon) Reload(ctx context.Context) error {
	answer := make(chan error, 1)
	select {
	case d.reloads <- answer:
	case <-d.ended:
		return errors.New("the daemon has ended")
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Close frees what the daemon holds, after Run has returned or instead of it. What did not end with Run keeps what it
// holds until the process ends.
func (d *Daemon) Close() error {
	if d.stillRunning {
		return nil
	}
	var err error
	if d.first != nil {
		err, d.first = d.first.close(), nil
	}
	return errors.Join(err, d.sharedState.close(), d.closeLog())
}

// run serves until ctx ends, with one instance after the other.
func (d *Daemon) run(ctx context.Context, inst *instance) (err error) {
	d.log.WithFields(d.about(inst.cfg)).Info("serve: started")
	d.auth.SetGrants(inst.people)
	err = d.endpoints.Open(ctx, inst.cfg) // before ready is said: who was told so may ask
	for inst != nil && err == nil {
		inst, err = d.runInstance(ctx, inst)
	}
	switch {
	case errors.Is(err, ErrRestoring):
		d.log.Info("serve: the store is closed, to be replaced by a backup")
	case d.term != nil && ctx.Err() == nil: // the manager goes on, and logs why it follows
	case err != nil:
		d.log.WithError(err).Error("serve: the daemon ends because of an error")
	default:
		d.log.Info("serve: ended")
	}
	return err
}

func (d *Daemon) about(cfg config.Config) logrus.Fields {
	return logrus.Fields{
		"version": d.options.Version, "clusters": len(cfg.Clusters), "rules": cfg.Decide.Rules.String(), "seal": cfg.Decide.SealText(),
		"revoke": cfg.Decide.Modes().Revoke, "disable": cfg.Decide.Modes().Disable, "publish": cfg.Publish.What,
	}
}

// endTime is how long the daemon may take to end: systemd, and people, wait for it. All that is under way is either in
// the store or in the files, so that to break it off loses nothing.
const endTime = 4500 * time.Millisecond

var errStillRunning = errors.New("something that was under way does not end; it is done again after the restart")

// runInstance runs one instance. It returns the next one where the configuration was read anew, and nil where ctx
// ended.
func (d *Daemon) runInstance(ctx context.Context, inst *instance) (next *instance, err error) {
	serving, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- errors.Join(inst.run(serving, d), inst.close()) }()
	for next == nil {
		select {
		case err := <-ended:
			return nil, err
		case <-ctx.Done():
			d.logNotify(d.options.Manager.Stopping())
			return nil, awaitEnd(ended)
		case answer := <-d.reloads:
			next, err = d.tryReload(ctx, inst)
			answer <- err
		}
	}
	stop()
	select {
	case err = <-ended: // however long it takes: a reload is no reason to break anything off
	case <-ctx.Done():
		err = awaitEnd(ended)
	}
	if errors.Is(err, errStillRunning) {
		return nil, err
	}
	if err != nil {
		d.log.WithError(err).Warn("serve: the workers from before the reload ended with an error")
	}
	d.log.WithFields(d.about(next.cfg)).Info(catalog.LogReloaded)
	return next, nil
}

func awaitEnd(ended <-chan error) error {
	select {
	case err := <-ended:
		return err
	case <-time.After(endTime):
		return errStillRunning
	}
}

func (d *Daemon) logNotify(err error) {
	if err != nil {
		d.log.WithError(err).Warn("serve: systemd cannot be notified")
	}
}

// run runs the pipeline and the workers until ctx ends. Each goroutine is waited for.
func (inst *instance) run(ctx context.Context, d *Daemon) error {
	err := inst.openSources(ctx, d)
	if err != nil {
		if ctx.Err() != nil {
			return nil // asked to end before it had begun
		}
		return err
	}
	d.served = true
	if err := inst.arming.Adopt(ctx); err != nil {
		inst.log.WithError(err).Error("rules: the newly armed rules are not stored as accepted; the next start or reload tries again")
	}
	inst.route(ctx)
	inst.currentVaults.Store(inst.vaults)
	inst.monitor.setCurrent(inst)
	d.logNotify(d.options.Manager.Ready("following alerts; " + inst.cfg.Decide.ModesText()))
	running, ctx := errgroup.WithContext(ctx)
	running.Go(func() error { inst.carriers.Run(ctx); return nil })
	running.Go(func() error { inst.agents.Run(ctx); return nil }) // status waits for it, so it does not wait for Vault
	if inst.indexer != nil {
		running.Go(func() error { inst.indexer.Run(ctx); return nil })
	}
	running.Go(func() error { inst.runConsole(ctx); return nil })
	inst.firstLogin(ctx)
	inst.log.WithFields(logrus.Fields{"alerts": inst.cfg.Wazuh.AlertsFile(),
		"journal": inst.cfg.Wazuh.JournalDir()}).Info(catalog.LogFollowing)
	inst.storeMeters(ctx, false)
	running.Go(func() error { inst.streams.Run(ctx); return nil })
	running.Go(func() error { return inst.pipeline.Run(ctx, inst.sources...) })
	for _, publisher := range inst.publishers {
		running.Go(func() error { return publisher.Run(ctx) })
	}
	running.Go(func() error { return inst.responder.Run(ctx) })
	running.Go(func() error { return inst.approvals.Run(ctx) })
	running.Go(func() error { inst.seals.Run(ctx); return nil })
	running.Go(func() error { inst.hosts.Run(ctx, inst.api, inst.cfg); return nil })
	running.Go(func() error { inst.keepLosses(ctx); return nil })
	running.Go(func() error { inst.drills.Run(ctx); return nil })
	running.Go(func() error { process.LimitMemory(ctx); return nil })
	running.Go(func() error { return inst.runPruning(ctx) })
	running.Go(func() error { inst.foldUsage(ctx); return nil })
	running.Go(func() error { return inst.runDecoys(ctx) })
	running.Go(func() error { inst.recorder.Run(ctx, inst.cfg, inst.ruleHash, inst.wakePublishers); return nil })
	running.Go(func() error { return inst.runStore(ctx) })
	for _, c := range inst.canaries {
		running.Go(func() error { c.Run(ctx); return nil })
	}
	running.Go(func() error { inst.vaults.Run(ctx); return nil })
	running.Go(func() error { inst.monitor.lockedOut.Run(ctx, inst.lockoutVault); return nil })
	err = running.Wait()
	inst.storeMeters(ctx, true)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		err = nil
	}
	return errors.Join(err, closeSources(inst.sources))
}

// firstLoginTime bounds the wait for Vault at start: without it, identities come from the record until it is there.
const firstLoginTime = 5 * time.Second

func (inst *instance) firstLogin(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, firstLoginTime)
	defer cancel()
	var looking sync.WaitGroup
	defer looking.Wait()
	looking.Go(func() { inst.seals.ProbeAll(ctx) })
	if err := inst.vaults.Begin(ctx); err != nil {
		inst.log.WithError(err).Error("lookup: Vault does not accept the daemon's token; until it does, only the audit log names actors")
	}
}

package managers

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/listen"
	"custom-vault/internal/daemon/metrics"
	"custom-vault/internal/daemon/sidecar"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// retryLeadAfter is the backoff of a manager that got the lease and could not lead. Others get their turn meanwhile.
const retryLeadAfter = 5 * time.Second

// Serve follows and leads by turns until ctx ends. It reads the configuration anew at each signal. A database that is away is a fault,
// and no error.
func Serve(ctx context.Context, reload <-chan os.Signal, o Options) error {
	m, err := join(ctx, o)
	if err != nil {
		return err
	}
	m.log.WithFields(logrus.Fields{"version": o.Version, "manager": m.name}).Info("managers: joining")
	working, stop := context.WithCancel(context.WithoutCancel(ctx))
	var workers sync.WaitGroup
	tried := make(chan struct{})
	workers.Go(func() { m.collect(working, sync.OnceFunc(func() { close(tried) })) })
	select {
	case <-tried:
	case <-ctx.Done():
	}
	m.inspectDatabase(ctx)
	m.keepUp(ctx)
	workers.Go(func() { m.watchDatabase(working) })
	workers.Go(func() { wait.Every(working, syncEvery, func(time.Time) { m.keepUp(working) }) })
	workers.Go(func() { m.share(working) })
	workers.Go(func() { m.lookAround(working) })
	workers.Go(func() { m.faults.Run(working) })
	workers.Go(func() { m.feed(working) })
	workers.Go(func() { m.deliverSpools(working) })
	err = m.serve(ctx, reload)
	stop()
	workers.Wait()
	m.proving.Wait()
	return errors.Join(err, m.close())
}

func (m *Member) serve(ctx context.Context, reload <-chan os.Signal) error {
	for notBefore := time.Now(); ; {
		leader, t := m.follow(ctx, reload, notBefore)
		if leader == nil {
			m.notify(m.options.Systemd.Stopping())
			return nil
		}
		err := m.lead(ctx, reload, leader, t)
		if ctx.Err() != nil {
			return err
		}
		m.log.WithError(err).Warn("managers: this manager leads no more")
		if notBefore = time.Now(); !errors.Is(err, ErrTermOver) {
			m.failure.Store(&failure{err.Error(), time.Now()})
			notBefore = notBefore.Add(retryLeadAfter)
		}
		m.keepUp(ctx) // the roster from before still shows it as the leader
	}
}

// follow passes commands on until this manager leads. The leader is nil when ctx has ended.
func (m *Member) follow(ctx context.Context, reload <-chan os.Signal, notBefore time.Time) (Leader, *Term) {
	var endpoints *listen.Set
	whileFollowing, stopProving := context.WithCancel(ctx)
	defer stopProving()
	for ctx.Err() == nil {
		r := m.roster.Load()
		if r.Leads && r.hasReadierThan(m.db.ID) {
			notBefore = time.Now().Add(unreadyWaits)
		}
		if time.Now().After(notBefore) && m.troubles.sync.Load() == nil && r.isFor(m.db.ID) && !m.yields(r) {
			t := newTerm(m, r)
			leader, err := m.options.Lead(ctx, t)
			if err == nil {
				m.failure.Store(nil)
				defer closeEndpoints(endpoints) // the leader opens its own
				return leader, t
			}
			if !errors.Is(err, store.ErrLocked) && ctx.Err() == nil {
				m.log.WithError(err).Error("managers: this manager cannot lead; it goes on handing over its alerts")
				m.failure.Store(&failure{err.Error(), time.Now()})
				notBefore = time.Now().Add(retryLeadAfter)
			}
		}
		if endpoints == nil {
			endpoints = m.listen(ctx)
			m.proving.Go(func() { m.proveReadiness(whileFollowing) })
		}
		select {
		case <-m.synced:
		case <-reload:
			m.reload(ctx, endpoints)
		case <-ctx.Done():
		}
	}
	closeEndpoints(endpoints)
	return nil, nil
}

func closeEndpoints(endpoints *listen.Set) {
	if endpoints != nil {
		endpoints.Close()
	}
}

const following = "handing alerts to the leading manager"

func (m *Member) listen(ctx context.Context) *listen.Set {
	numbers := metrics.New(m.options.Version, nil)
	numbers.RegisterGauges(func(context.Context) metrics.Snapshot { return metrics.Snapshot{At: time.Now()} }, m.faults.Faults)
	endpoints := listen.New(m.config(), listen.Handlers{
		Control: m.relay().Handler(m.auth.Authenticate), Known: m.auth.Knows, Metrics: numbers.Handler(),
		Alive: sidecar.Alive(func() []health.Worker { return nil }, m.Unavailable),
		Ready: sidecar.Ready(func() bool { return m.Unavailable() == nil }),
		OnError: func(endpoint string, err error) {
			m.faults.Set(catalog.NotListening, endpoint, "the "+endpoint+" does not answer", err)
		},
	}, m.log)
	_ = endpoints.Open(ctx, m.config()) // only a new place is refused
	m.log.Info("managers: " + following)
	m.notify(m.options.Systemd.Ready(following))
	return endpoints
}

// reload is that of a follower.
func (m *Member) reload(ctx context.Context, endpoints *listen.Set) {
	m.notify(m.options.Systemd.Reloading())
	next, err := m.prepare()
	if err == nil {
		err = endpoints.Open(ctx, next.cfg)
	}
	m.reloaded(next, err)
	m.faults.Set(catalog.ConfigRefused, "", "the daemon refuses the new configuration, and keeps the old one", err)
	if err == nil {
		m.log.Info(catalog.LogReloaded)
	}
	m.notify(m.options.Systemd.Ready(following))
}

// reloaded opens the log anew in either case: logrotate asks for nothing else.
func (m *Member) reloaded(next *settings, refused error) {
	if refused != nil {
		next = m.settings.Load()
	}
	m.use(next)
}

func (m *Member) lead(ctx context.Context, reload <-chan os.Signal, leader Leader, t *Term) error {
	m.term.Store(t)
	m.readiness.Store(nil)
	defer m.term.Store(nil)
	m.log.WithField("fence", t.store.Lease().Fence).Info("managers: this manager leads")
	ended := make(chan error, 1)
	go func() { ended <- leader.Run(ctx) }()
	for {
		select {
		case err := <-ended:
			return errors.Join(err, leader.Close())
		case <-reload:
			next, err := m.prepare()
			t.reloading.Store(&prepared{next, err})
			m.reloaded(next, leader.Reload(ctx))
			t.reloading.Store(nil)
		}
	}
}

// feed feeds systemd's watchdog, unless the leader does.
func (m *Member) feed(ctx context.Context) {
	if period := m.options.FeedEvery; period > 0 {
		wait.Every(ctx, period, func(time.Time) {
			if m.term.Load() == nil {
				m.notify(m.options.Systemd.Alive())
			}
		})
	}
}

func (m *Member) notify(err error) {
	if err != nil {
		m.log.WithError(err).Warn("serve: systemd cannot be notified")
	}
}

// Package managers lets the daemons of several Wazuh managers act as one, on one PostgreSQL database.
//
// Each daemon is a Member: it hands its alerts to the inbox, sends a heartbeat, mirrors the halt, and passes commands on. The one that
// gets the lease leads for a Term, in which it also runs the whole daemon on the inbox. PostgreSQL does all coordination. A member
// that does not lead must never decide, respond, or write to the store's own tables.
package managers

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/daemon/sidecar"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/manager"
)

// Leader is the daemon that runs during a term.
type Leader interface {
	Run(ctx context.Context) error
	Reload(ctx context.Context) error
	Close() error
}

// Options are those of daemon.Options.
type Options struct {
	Load                func() (config.Config, error)
	ConfigPath, Version string
	Since               time.Duration
	Systemd             process.Systemd
	FeedEvery           time.Duration
	Stderr              io.Writer
	Engine              func(store.Engine) store.Engine // nil: as it is

	// Lead makes the leader. Its error is store.ErrLocked where another manager was quicker.
	Lead func(ctx context.Context, t *Term) (Leader, error)
}

// Member is this manager among the others.
type Member struct {
	options   Options
	started   time.Time
	name      string
	cluster   manager.Cluster // of Wazuh
	db        *postgres.Shared
	collector *inbox.Collector
	auth      api.UnixAuth
	faults    *health.Monitor
	log       *logrus.Logger
	closeLog  func() error
	unlock    func() error

	settings   atomic.Pointer[settings]
	roster     atomic.Pointer[roster]  // as last read
	term       atomic.Pointer[Term]    // nil while it follows
	failure    atomic.Pointer[failure] // to lead; nil: none
	local      atomic.Pointer[localState]
	readiness  atomic.Pointer[service.Takeover] // nil: not checked yet
	database   atomic.Pointer[databaseState]
	recheck    wait.Signal // the readiness is to be checked now
	inspection probe.Inspection
	troubles   troubles
	synced     wait.Signal
	reopen     wait.Signal // the collector is to read other files

	proving sync.WaitGroup // runs proveReadiness
	syncing sync.Mutex     // held while the halt files are compared with the database
}

// settings are a configuration that has passed its checks.
type settings struct {
	cfg    config.Config
	people access.Table
	sums   map[string]string
}

func join(ctx context.Context, o Options) (_ *Member, err error) {
	m := &Member{options: o, started: time.Now(), synced: wait.NewSignal(), reopen: wait.NewSignal(), recheck: wait.NewSignal()}
	first, err := m.prepare()
	if err != nil {
		return nil, exit.With(exit.Usage, err)
	}
	cfg := first.cfg
	if m.unlock, err = engines.LockFolder(ctx, cfg.Store); err != nil {
		return nil, err
	}
	m.name, m.cluster = nameOf(cfg), clusterOf(cfg)
	id, err := identify(cfg)
	if errors.Is(err, fs.ErrNotExist) {
		if err = smallfile.Replace(idFile(cfg), []byte(rand.Text())); err == nil {
			id, err = identify(cfg)
		}
	}
	if err == nil {
		m.db, err = postgres.Connect(cfg.Store, id)
	}
	if err != nil {
		return nil, errors.Join(err, m.unlock())
	}
	m.log, m.closeLog = logs.New(cfg, o.Stderr)
	m.faults = health.NewMonitor(ctx, unkept{}, m.log)
	m.collector = inbox.NewCollector(m.db, id, m.name, func(what any) { logs.Write(m.log, what) })
	m.roster.Store(new(roster))
	m.database.Store(new(databaseState))
	m.local.Store(new(localState))
	m.use(first)
	return m, nil
}

func (m *Member) close() error { return errors.Join(m.db.Close(), m.unlock(), m.closeLog()) }

func (m *Member) config() config.Config { return m.settings.Load().cfg }

// prepare reads and checks the configuration.
func (m *Member) prepare() (*settings, error) {
	cfg, err := m.options.Load()
	if err == nil {
		err = sidecar.Prepare(cfg)
	}
	if err != nil {
		return nil, err
	}
	if old := m.settings.Load(); old != nil {
		if err := cfg.Store.Continues(old.cfg.Store); err != nil {
			return nil, err
		}
	}
	if _, err := preflight.ReadFiles(cfg, func(string) {}); err != nil { // the leader logs the warnings
		return nil, err
	}
	people, unknown := cfg.Permissions()
	rules, err := preflight.LoadRules(&cfg)
	if err = errors.Join(err, preflight.Join(unknown)); err != nil {
		return nil, err
	}
	return &settings{cfg: cfg, people: people, sums: sumsOf(cfg, rules.Hash())}, nil
}

// use puts a configuration into force.
func (m *Member) use(next *settings) {
	old := m.settings.Swap(next)
	m.auth.SetGrants(next.people)
	m.closeLog = logs.Reopen(m.log, next.cfg, m.options.Stderr, m.closeLog)
	m.watch(next.cfg)
	if old != nil {
		m.recheck.Give()
	}
	if old != nil && old.cfg.Wazuh.Home != next.cfg.Wazuh.Home {
		m.reopen.Give()
	}
}

func clusterOf(cfg config.Config) manager.Cluster {
	host, _ := manager.Inspect(cfg.Wazuh.Home) // a container may not see ossec.conf
	return host.Cluster
}

// nameOf is what people call this manager.
func nameOf(cfg config.Config) string {
	hostname, _ := os.Hostname()
	return cmp.Or(cfg.Store.Manager, clusterOf(cfg).Node, hostname)
}

// identify gives the id under which the database has this manager's cursors. It goes with the daemon's folder, not with a host name,
// which a container may not keep. The name in the Wazuh cluster keeps the clones of a machine apart.
func identify(cfg config.Config) (string, error) {
	random, err := smallfile.Read(idFile(cfg), smallfile.Want{What: "id of the manager", Most: 100, Guard: smallfile.State})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(append(random, cmp.Or(cfg.Store.Manager, clusterOf(cfg).Node)...))), nil
}

func idFile(cfg config.Config) string { return filepath.Join(cfg.Store.Dir, "manager.id") }

// unkept is the store of a member's own faults, which are about the database.
type unkept struct{}

func (unkept) Faults(context.Context) ([]store.Fault, error)   { return nil, nil }
func (unkept) KeepFaults(context.Context, []store.Fault) error { return nil }

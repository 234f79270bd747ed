package daemon

import (
	"context"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/metrics"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
)

// monitor knows how the running daemon stands, for status, metrics, log and watchdog. The pipeline and the workers
// report to it; the rest it gathers when it is asked.
type monitor struct {
	*metrics.Metrics
	board      *health.Board
	configFile string
	started    time.Time
	pipeline   *heartbeat

	mu           sync.Mutex
	instance     *instance // the one that runs
	publishers   map[event.Destination]*heartbeat
	sourceErrors map[string]sourceError
	undated      map[[2]string]health.Dating // by cluster and agent
	recordsAhead map[[2]string]health.Dating // by cluster and agent
	sealers      map[wazuh.AgentID]tokenReport
	closed       map[string]string // endpoints at which nobody is answered, and why
	refused      string            // why the configuration was not read anew
	readiness    readiness
	loaded       time.Time // when the instance began
	analysisd    health.Contact
	unsaved      bool // the store does not know of the last change of the board yet

	retention health.Retention
}

// sourceError is why a source cannot be read.
type sourceError struct {
	why   string
	since time.Time
}

func newMonitor(version, configFile string) *monitor {
	m := &monitor{
		Metrics: metrics.New(version, nil), configFile: configFile, board: health.NewBoard(), started: time.Now(), sourceErrors: make(map[string]sourceError), closed: make(map[string]string),
		undated:      make(map[[2]string]health.Dating),
		recordsAhead: make(map[[2]string]health.Dating), sealers: make(map[wazuh.AgentID]tokenReport),
		pipeline: newHeartbeat("line of stages"), publishers: map[event.Destination]*heartbeat{event.Analysisd: newPublisherHeartbeat(event.Analysisd)},
	}
	m.RegisterStanding(m.standing, m.board.Faults)
	return m
}

// setCurrent says which instance runs from now on.
func (m *monitor) setCurrent(inst *instance) {
	m.mu.Lock()
	m.instance, m.loaded = inst, time.Now()
	m.readiness, m.analysisd = readiness{}, health.Contact{} // it checks them anew
	for _, receiver := range inst.receivers {
		m.Notifies(receiver.Name())
	}
	m.publishers = make(map[event.Destination]*heartbeat)
	for to := range inst.publishers {
		m.publishers[to] = newPublisherHeartbeat(to)
	}
	m.mu.Unlock()
	// The longest that each may take for one thing, with a busy disk besides.
	m.pipeline.within.Store(int64(time.Minute + inst.cfg.Lookup.Timeout))
	m.pipeline.beat()
}

// newPublisherHeartbeat is that of the publisher to a destination.
func newPublisherHeartbeat(to event.Destination) *heartbeat {
	if to == event.Analysisd {
		return newHeartbeat("publisher")
	}
	return newHeartbeat("publisher to " + string(to))
}

func (m *monitor) publisherGoesOn(to event.Destination) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if h := m.publishers[to]; h != nil {
		h.beat()
	}
}

// noteContact notes that a publisher has reached its destination, and whether an event has left.
func (m *monitor) noteContact(to event.Destination, sent bool) {
	m.publisherGoesOn(to)
	if to == event.Analysisd {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.analysisd = health.Contact{Connected: true, Sent: sent || m.analysisd.Sent}
	}
}

// current is the instance that runs; nil where none has begun yet.
func (m *monitor) current() *instance {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.instance
}

// setEndpointError notes why nobody is answered at one of the daemon's endpoints; nil says that they are.
func (m *monitor) setEndpointError(endpoint string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.closed, endpoint)
	if err != nil {
		m.closed[endpoint] = err.Error()
	}
}

// setReadiness notes whether agents could be told to seal.
func (m *monitor) setReadiness(r readiness) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.readiness = r
}

func (m *monitor) clearSourceErrors() {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.sourceErrors)
}

// setSourceError notes why a source cannot be read; nil says that it can.
func (m *monitor) setSourceError(source string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err == nil {
		delete(m.sourceErrors, source)
		return
	}
	since := time.Now()
	if before, ok := m.sourceErrors[source]; ok {
		since = before.since
	}
	m.sourceErrors[source] = sourceError{err.Error(), since}
}

// setRetention notes whether the store is over its size although it has forgotten what it may.
func (m *monitor) setRetention(over bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.retention = health.Retention{Done: true, Over: over}
}

// noteRecordsAhead notes that an audit record came from the future.
func (m *monitor) noteRecordsAhead(d pipeline.Dated) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.recordsAhead[[2]string{d.Cluster, string(d.Agent)}] = health.Dating{Cluster: d.Cluster, Agent: string(d.Agent), Ahead: d.Ahead, At: time.Now()}
}

func (m *monitor) noteUndated(u pipeline.Undated) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.undated[[2]string{u.Cluster, string(u.Agent)}] = health.Dating{Cluster: u.Cluster, Agent: string(u.Agent), At: time.Now()}
}

// workers are the parts of the daemon that must go on: the pipeline, the publishers, and the responder with one runner
// for each cluster that it has something to do for.
func (m *monitor) workers() []health.Worker {
	m.mu.Lock()
	inst := m.instance
	workers := []health.Worker{m.pipeline.worker()}
	for _, to := range slices.Sorted(maps.Keys(m.publishers)) {
		workers = append(workers, m.publishers[to].worker())
	}
	m.mu.Unlock()
	if inst == nil {
		return workers
	}
	progress := inst.responder.Progress()
	for _, cluster := range slices.Sorted(maps.Keys(progress)) {
		name := "responder"
		if cluster != "" {
			name += " of cluster " + cluster
		}
		workers = append(workers, health.Worker{Name: name, Last: progress[cluster], Within: time.Minute})
	}
	return workers
}

// reloaded notes how reading the configuration anew went.
func (m *monitor) reloaded(err error) {
	m.Reloaded(err == nil)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refused = ""
	if err != nil {
		m.refused = err.Error()
	}
}

// refreshEvery is how often the board of faults is brought up to date.
const refreshEvery = 5 * time.Second

// run keeps the board of faults, logs what changes on it, and feeds the service manager's watchdog until ctx ends. An
// update that takes long keeps nobody from feeding.
func (m *monitor) run(ctx context.Context, manager process.Systemd, feed time.Duration, log logrus.FieldLogger) {
	var feeding sync.WaitGroup
	if feed > 0 {
		feeding.Go(func() { every(ctx, feed, func(now time.Time) { m.feed(now, manager, log) }) })
	}
	var reported []string
	every(ctx, refreshEvery, func(time.Time) {
		if inst := m.current(); inst != nil {
			inst.inspection.refresh(ctx, inst.cfg, inspectEvery)
		}
		standing, faults := m.refresh(ctx, log)
		if inst := m.current(); inst != nil {
			reported = inst.announce(ctx, standing.Events(faults), reported)
		}
	})
	feeding.Wait()
}

func every(ctx context.Context, period time.Duration, do func(now time.Time)) {
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticker.C:
			do(now)
		}
	}
}

// feed feeds the watchdog, unless a worker hangs: then the service manager restarts the daemon.
func (m *monitor) feed(now time.Time, manager process.Systemd, log logrus.FieldLogger) {
	for _, worker := range m.workers() {
		if worker.Stuck(now) {
			log.WithField("worker", worker.Name).Error("serve: a worker hangs; systemd restarts the daemon if WatchdogSec is set")
			return
		}
	}
	if err := manager.Alive(); err != nil {
		log.WithError(err).Warn("serve: systemd's watchdog cannot be reached")
	}
}

// lastRefresh bounds the last look at what is wrong: people and systemd wait for the daemon to end.
const lastRefresh = time.Second

// saveLast looks once more before the daemon ends, so that the next one knows of faults that have just come.
func (m *monitor) saveLast(ctx context.Context, log logrus.FieldLogger) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastRefresh)
	defer cancel()
	m.refresh(ctx, log)
}

// refresh brings the board of faults up to date, and logs what changed. What it returns is of one moment.
func (m *monitor) refresh(ctx context.Context, log logrus.FieldLogger) (health.Standing, []health.Fault) {
	ctx, cancel := context.WithTimeout(ctx, refreshEvery)
	defer cancel()
	f := m.standing(ctx)
	now := m.board.Update(f.At, m.place().Fill(health.Assess(f)), f.Unsure)
	for _, fault := range now.Raised {
		entry := log.WithFields(logrus.Fields{"fault": fault.Code, "do": fault.Do, "run": fault.Run})
		switch fault.Severity {
		case catalog.Error:
			entry.Error("health: " + fault.Text)
		case catalog.Warning:
			entry.Warn("health: " + fault.Text)
		default:
			entry.Info("health: " + fault.Text)
		}
	}
	for _, fault := range now.Cleared {
		log.WithField("fault", fault.Code).Info("health: over: " + fault.Text)
	}
	m.saveFaults(ctx, now.Differ)
	return f, now.Faults
}

// place is what the commands against faults need to know; nothing where no configuration was read yet.
func (m *monitor) place() health.Place {
	inst := m.current()
	if inst == nil {
		return health.Place{}
	}
	user, group := process.Names(os.Geteuid(), os.Getegid())
	return health.Place{Config: inst.cfg, File: m.configFile, User: user, Group: group}
}

// saveFaults tells the store what is wrong when that has changed, so that a restart does not make it forgotten.
func (m *monitor) saveFaults(ctx context.Context, changed bool) {
	m.mu.Lock()
	inst, due := m.instance, m.unsaved || changed
	m.mu.Unlock()
	if inst == nil || !due {
		return
	}
	var faults []store.Fault
	for _, f := range m.board.Save() {
		faults = append(faults, store.Fault{Code: string(f.Code), Of: f.Of, Text: f.Text, Since: f.Since, Shown: f.Shown})
	}
	err := inst.store.KeepFaults(ctx, faults) // a store that fails is a fault of its own
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unsaved = err != nil
}

// restoreFaults takes up what was wrong before a restart.
func (m *monitor) restoreFaults(ctx context.Context, kept *store.Store) error {
	faults, err := kept.Faults(ctx)
	var known []health.Saved
	for _, f := range faults {
		known = append(known, health.Saved{Fault: health.Fault{Code: catalog.Code(f.Code), Of: f.Of, Text: f.Text, Since: f.Since}, Shown: f.Shown})
	}
	m.board.Restore(known)
	return err
}

// sealState is what becomes of a decision to seal, in a word.
func sealState(cfg config.Config) string {
	switch {
	case cfg.Decide.ObserveOnly:
		return "off"
	case cfg.Decide.Seal == config.ModeArmed:
		return "armed"
	case cfg.Decide.Seal == config.ModeApprove:
		return "approve"
	}
	return "observe"
}

// SealMode tells a person what becomes of a decision to seal.
func SealMode(cfg config.Config) string {
	switch {
	case cfg.Decide.ObserveOnly:
		return "off (observe_only)"
	case cfg.Decide.Seal == config.ModeArmed:
		return "ARMED"
	case cfg.Decide.Seal == config.ModeApprove:
		return "done when people approve it"
	}
	return "observed only"
}

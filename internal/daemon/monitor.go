package daemon

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/lockouts"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/metrics"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/report"
)

// monitor joins the metrics, the collector of faults, the watchdog, and the watchers that outlive a reload.
type monitor struct {
	*metrics.Metrics
	configFile string
	faults     *health.Monitor
	watchdog   health.Watchdog
	instance   atomic.Pointer[instance] // the one that runs

	sources   watch.Sources
	arrivals  *watch.Arrivals
	records   *watch.Records
	sealers   watch.Sealers
	lockedOut *lockouts.Tracker
	retention watch.Retention
	analysisd analysisd.Link
}

// pipelineWorker is frozen: it is a released key of workers_ms in the status.
const pipelineWorker = "line of stages"

func publisherWorker(to event.Destination) string {
	if to == event.Analysisd {
		return "publisher"
	}
	return "publisher to " + string(to)
}

func newMonitor(o Options, faults *health.Monitor) *monitor {
	m := &monitor{Metrics: metrics.New(o.Version, nil), configFile: o.ConfigPath, faults: faults, records: watch.NewRecords()}
	m.lockedOut = newLockoutTracker(faults.Faults())
	m.arrivals = watch.NewArrivals(m.Arrived)
	m.watchdog.Watch([]health.Worker{{Name: pipelineWorker, Within: time.Minute}}, nil)
	m.RegisterGauges(func(ctx context.Context) metrics.Snapshot {
		if inst := m.current(); inst != nil {
			return inst.snapshot(ctx)
		}
		return metrics.Snapshot{At: time.Now()}
	}, faults.Faults)
	return m
}

// current is the instance that runs; nil until one does.
func (m *monitor) current() *instance { return m.instance.Load() }

// setCurrent says which instance runs from now on.
func (m *monitor) setCurrent(inst *instance) {
	workers := []health.Worker{{Name: pipelineWorker, Within: time.Minute + inst.cfg.Lookup.Timeout}}
	for to := range inst.publishers {
		workers = append(workers, health.Worker{Name: publisherWorker(to), Within: time.Minute})
	}
	m.watchdog.Watch(workers, func() (runners []health.Worker) {
		if last, runs := inst.responder.LastActive(); runs {
			runners = append(runners, health.Worker{Name: "responder", Last: last, Within: time.Minute})
		}
		return runners
	})
	for _, receiver := range inst.receivers {
		m.Notifies(receiver.Name())
	}
	m.analysisd.Reloaded()
	user, group := process.Names(os.Geteuid(), os.Getegid())
	m.faults.Use(health.Scope{
		Place: health.Place{Config: inst.cfg, File: m.configFile, User: user, Group: group}, Report: inst.reportFaults,
		Inspect: func(ctx context.Context, maxAge time.Duration) { inst.inspection.Refresh(ctx, inst.cfg, maxAge) },
		Publish: func(ctx context.Context, e event.Event) error {
			return inst.publish(ctx, watch.WeighSilence(ctx, inst.store, e, time.Now()))
		},
	})
	m.instance.Store(inst)
}

// reportFaults asks each component for its own faults. Later ones may look at what earlier ones have found.
func (inst *instance) reportFaults(ctx context.Context, r *catalog.Report) {
	m, cfg := inst.monitor, inst.cfg
	backlog, err := inst.store.Report(ctx, r)
	if err == nil {
		err = watch.ReportPlans(ctx, r, cfg, inst.store, inst.seals)
	}
	if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		r.Add(catalog.StoreFailing, "", "%s: %s", storeFails, err)
	}
	m.retention.Report(r, backlog.Bytes, int64(cfg.Store.MaxSize)<<20)
	for _, s := range inst.sources {
		m.sources.Report(r, s.Name(), inst.lag(ctx, s), inst.progress.readUntil(s.Name()))
	}
	if inst.term != nil {
		inst.term.Report(r)
	} else {
		watch.ReportJournal(r, cfg.Wazuh.JournalDir())
	}
	inst.rules.Report(r, cfg)
	if cfg.Wazuh.HasHook() && inst.term == nil { // else there is no journal to compare alerts.json with
		m.arrivals.Report(r)
	}
	m.records.Report(r, cfg.Clusters)
	for _, cluster := range cfg.Clusters {
		watch.ReportLosses(r, inst.memory.Losses.Between(cluster.Name, r.Now.Add(-loss.Keep), r.Now))
	}
	inst.streams.Report(r)
	inst.vaults.Report(r, inst.seals)
	if inst.indexer != nil {
		inst.indexer.Report(r, backlog.Events[event.Analysisd])
	} else {
		m.analysisd.Report(r, backlog.Events[event.Analysisd])
	}
	for _, to := range inst.receivers {
		to.State().Report(r, to.Name(), backlog.Events[event.Destination(to.Name())])
	}
	watch.ReportArming(r, cfg)
	watch.ReportOrderKey(r, cfg)
	inst.agents.Report(r)
	inst.carriers.Report(r)
	m.sealers.Report(r, cfg)
	m.lockedOut.Report(r)
	inst.arming.Report(r)
	inst.trial.Report(r, cfg.Decide)
	inst.responder.ReportFaults(r)
	m.watchdog.Report(r)
	inst.inspection.Report(r)
	inst.canaries.Report(r, inst.seals)
}

const storeFails = "the store cannot be written or read"

// Report is a report.Func. It feeds the metrics and the watchers.
func (m *monitor) Report(what any) {
	m.Metrics.Report(what)
	m.analysisd.Observe(what, time.Now())
	switch what := what.(type) {
	case pipeline.Arrived:
		m.arrivals.Note(what.Source, what.Alert, time.Now())
	case pipeline.CommitResult:
		if !errors.Is(what.Err, context.Canceled) {
			m.faults.Set(catalog.StoreFailing, "", storeFails, what.Err)
		}
	default:
		if to, alive := publish.ProgressOf(what); alive {
			m.watchdog.Beat(publisherWorker(to))
		}
	}
}

func (m *monitor) beat() { m.watchdog.Beat(pipelineWorker) }

// setEndpointError notes why nobody is answered at one of the daemon's endpoints; nil says that they are.
func (m *monitor) setEndpointError(endpoint string, err error) {
	m.faults.Set(catalog.NotListening, endpoint, "the "+endpoint+" does not answer", err)
}

// reloaded notes how a reload went.
func (m *monitor) reloaded(err error) {
	m.Reloaded(err == nil)
	m.faults.Set(catalog.ConfigRefused, "", "the daemon refuses the new configuration, and keeps the old one", err)
}

// reporter passes on what happened to a log, and in a daemon to its monitor.
func (s *sharedState) reporter(log logrus.FieldLogger) report.Func {
	return func(what any) {
		logs.Write(log, what)
		if s.monitor != nil {
			s.monitor.Report(what)
		}
	}
}

func (inst *instance) report(what any) { inst.reporter(inst.log)(what) }

package daemon

import (
	"context"
	"os"
	"reflect"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/metrics"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/notify"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
)

// snapshot is the state of this moment, for the gauges and for status.
func (inst *instance) snapshot(ctx context.Context) metrics.Snapshot {
	s := metrics.Snapshot{
		At: time.Now(), Suspects: inst.screen.Waiting(), Receivers: make(map[string]notify.State), Clocks: make(map[string]time.Duration),
	}
	s.Modes, s.Unaccepted = inst.cfg.Decide.Modes().ByAction(), inst.arming.Unaccepted()
	s.Audit = inst.auditGauges(s.At)
	s.Budget = inst.memory.Budget(inst.cfg.Publish, s.At)
	s.Store, _ = inst.store.Backlog(ctx) // a store that fails is a fault
	for _, source := range inst.sources {
		s.Sources = append(s.Sources, metrics.Source{Name: source.Name(), Unread: inst.lag(ctx, source)})
	}
	for _, to := range inst.receivers {
		s.Receivers[to.Name()] = to.State()
	}
	for _, cluster := range inst.cfg.Clusters {
		_, s.Clocks[cluster.Name] = inst.seals.WorstClock(cluster.Name)
		if v, ok := inst.vaults.Clusters[cluster.Name]; ok {
			s.Clusters = append(s.Clusters, metrics.Cluster{
				Status: inst.vaults.Status(cluster, inst.seals), Cached: v.Cached(), Indexed: v.Indexed(),
				Trip: inst.canaries.Took(cluster.Name),
			})
		}
	}
	return s
}

// condition is what status says of Vault and of the halt.
type condition struct {
	clusters []service.Cluster
	halted   bool
}

func (inst *instance) condition() condition {
	c := condition{clusters: []service.Cluster{}}
	c.halted, _ = halt.On(inst.cfg.HaltFiles()...) // an error is a fault
	for _, cluster := range inst.cfg.Clusters {
		if _, ok := inst.vaults.Clusters[cluster.Name]; ok {
			c.clusters = append(c.clusters, clusterStatus(inst.vaults.Status(cluster, inst.seals), inst.seals.Status(cluster.Name).Sealed))
		}
	}
	return c
}

// verdictTries bounds how often verdict looks again at a condition that keeps changing.
const verdictTries = 5

// verdict collects the faults between two readings of the condition that agree, so that both are of one moment.
func (inst *instance) verdict(ctx context.Context) ([]health.Fault, condition) {
	before := inst.condition()
	for try := 1; ; try++ {
		faults, after := inst.monitor.faults.Current(ctx), inst.condition()
		if try == verdictTries || reflect.DeepEqual(before, after) {
			return faults, after
		}
		before = after
	}
}

// status looks at the daemon now. Right after a start or a reload it waits for the first checks.
func (inst *instance) status(ctx context.Context) service.Status {
	faults, now := inst.verdict(ctx)
	f := inst.snapshot(ctx)
	s := service.Status{
		Healthy: health.Healthy(faults), Faults: faults, Version: inst.version, PID: os.Getpid(), Started: inst.monitor.faults.Started,
		Config: inst.monitor.configFile,
		Seal:   inst.cfg.Decide.SealState(), Halted: now.halted, Publish: inst.cfg.Publish.What, Budget: f.Budget, Suspects: f.Suspects,
		Modes: inst.cfg.Decide.Modes(), Unaccepted: f.Unaccepted,
		Outbox:    outboxStatus(f.Store),
		Responses: service.Responses{Waiting: f.Store.Waiting, Running: f.Store.Running},
		Sources:   []service.Source{}, Clusters: now.clusters, StoreBytes: f.Store.Bytes,
		StoreMost: int64(inst.cfg.Store.MaxSize) << 20,
		ConfigSum: inst.cfg.Sum, Workers: make(map[string]int64),
	}
	if inst.term != nil {
		s.Manager, s.Managers = inst.term.Managers(ctx)
	}
	s.AuditStream = inst.streams.Status(f.At)
	for _, source := range f.Sources {
		s.Sources = append(s.Sources, service.Source{Name: source.Name, Unread: source.Unread})
	}
	inst.memory.Baselines(func(b *baseline.Baselines) { s.Learning = b.Progress() })
	s.Coverage = inst.lacks(s.Learning, f.At)
	for _, worker := range inst.monitor.watchdog.Workers() {
		s.Workers[worker.Name] = time.Since(worker.Last).Milliseconds()
	}
	return s
}

// outboxStatus is what waits for all destinations together.
func outboxStatus(backlog store.Backlog) service.Outbox {
	var all service.Outbox
	for _, events := range backlog.Events {
		all.Pending, all.Sent, all.Faults = all.Pending+events.Pending, all.Sent+events.Sent, all.Faults+events.Faults
		if old := events.OldestPending; !old.IsZero() && (all.OldestPending.IsZero() || old.Before(all.OldestPending)) {
			all.OldestPending = old
		}
	}
	return all
}

func clusterStatus(cluster conn.Status, sealed bool) service.Cluster {
	return service.Cluster{
		Name: cluster.Name, Nodes: cluster.Nodes, NodesAway: cluster.Stats.Open,
		NodesSilent: len(cluster.Stats.Silent), Silent: cluster.Stats.SilentBecause(), Sealed: sealed,
		Asked:      cluster.Asked() || len(cluster.Stats.Silent) > 0,
		TokenTried: cluster.Token.Tried, TokenValid: cluster.Token.Valid && cluster.Token.Tried, TokenExpires: cluster.Token.Expires,
		Renewable: cluster.Token.Renewable,
	}
}

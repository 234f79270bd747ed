package daemon

import (
	"context"
	"os"
	"slices"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// checkingPoll is how often Status looks whether the first checks have ended.
const checkingPoll = 100 * time.Millisecond

// status looks at the daemon now. Right after a start or a reload it waits for the first checks.
func (inst *instance) status(ctx context.Context) service.Status {
	inst.inspection.refresh(ctx, inst.cfg, inspectForPeople)
	f, faults := inst.monitor.refresh(ctx, inst.log)
	for asked := f.At; f.Checking(faults) && f.At.Sub(asked) < health.AnswerWithin && wait.For(ctx, checkingPoll); {
		f, faults = inst.monitor.refresh(ctx, inst.log)
	}
	s := service.Status{
		Healthy: health.Healthy(faults), Faults: faults, Version: inst.version, PID: os.Getpid(), Started: f.Started, Config: inst.monitor.configFile,
		Seal: f.Responding.Seal, Halted: f.Responding.Halted, Publish: inst.cfg.Publish.What, Suspects: f.Suspects,
		Outbox:    outboxStatus(f.Store),
		Responses: service.Responses{Waiting: f.Store.Waiting, Running: f.Store.Running},
		Sources:   []service.Source{}, Clusters: []service.Cluster{}, StoreBytes: f.Store.Bytes, StoreMost: f.StoreMost,
		ConfigSum: inst.cfg.Sum, Workers: make(map[string]int64),
	}
	for _, source := range f.Sources {
		s.Sources = append(s.Sources, service.Source{Name: source.Name, Unread: source.Unread})
	}
	for _, cluster := range f.Clusters {
		s.Clusters = append(s.Clusters, clusterStatus(cluster, slices.Contains(f.Sealed, cluster.Name)))
	}
	for _, worker := range f.Workers {
		s.Workers[worker.Name] = f.At.Sub(worker.Last).Milliseconds()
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

func clusterStatus(cluster health.Cluster, sealed bool) service.Cluster {
	return service.Cluster{
		Name: cluster.Name, Nodes: cluster.Nodes, NodesAway: cluster.Stats.Open,
		NodesSilent: len(cluster.Stats.Silent), Silent: cluster.Stats.SilentBecause(), Sealed: sealed, Asked: cluster.Asked() || len(cluster.Stats.Silent) > 0,
		TokenTried: cluster.Own.Tried, TokenValid: cluster.Own.Valid && cluster.Own.Tried, TokenExpires: cluster.Own.Expires, Renewable: cluster.Own.Renewable,
	}
}

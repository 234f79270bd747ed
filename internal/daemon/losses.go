package daemon

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/metrics"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

const (
	storeLossesEvery = time.Second
	storeMetersTime  = 5 * time.Second
)

// restoreLosses takes up the losses and the meters of the process before.
func (s *sharedState) restoreLosses(ctx context.Context, now time.Time) error {
	losses, lossesErr := s.store.Losses(ctx, now.Add(-loss.Keep))
	meters, metersErr := s.store.Meters(ctx, now.Add(-loss.Keep))
	s.memory.Losses.Resume(losses, meters, now)
	return errors.Join(lossesErr, metersErr)
}

func (inst *instance) newStreams() *watch.Streams {
	return &watch.Streams{
		Config: inst.cfg, API: inst.api, Tracker: inst.memory.Losses,
		ReadUntil: func() time.Time {
			if inst.term != nil && inst.term.Withheld() {
				return time.Time{}
			}
			return inst.progress.alertsReadUntil()
		},
		Probe: func(ctx context.Context, cluster string) string {
			if v, ok := inst.vaults.Clusters[cluster]; ok && v.Token.State().Valid {
				return canary.Request(v.Nodes)(ctx)
			}
			return ""
		},
	}
}

func (inst *instance) auditGauges(now time.Time) map[string]metrics.Audit {
	gauges := make(map[string]metrics.Audit)
	for _, agent := range inst.streams.Status(now).Agents {
		audit := gauges[agent.Cluster]
		audit.Gaps = len(inst.memory.Losses.Between(agent.Cluster, now.Add(-loss.Keep), now))
		if !agent.Measured {
			audit.Unmeasured++
		}
		gauges[agent.Cluster] = audit
	}
	return gauges
}

// storeMeters stores the counts of received lines after the pipeline has stopped, and removes them before it runs. Counts that a
// crash left behind would lack the last lines, which would then look lost.
func (inst *instance) storeMeters(ctx context.Context, withCounts bool) {
	meters := inst.memory.Losses.Meters(withCounts)
	if len(meters) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeMetersTime)
	defer cancel()
	var losses []loss.Loss
	if withCounts {
		losses, _ = inst.memory.Losses.TakeChanges()
	}
	if err := inst.store.KeepLosses(ctx, losses, meters...); err != nil {
		inst.report(report.Failure("keep: the counts of audit records could not be stored", err, nil))
	}
}

// keepLosses stores lost audit records until ctx ends, for enrich incident and for the next process. It tries again
// while the store fails.
func (inst *instance) keepLosses(ctx context.Context) {
	losses, meters := make(map[string]loss.Loss), make(map[loss.Stream]loss.Meter)
	for failing := false; wait.For(ctx, storeLossesEvery); {
		changedLosses, changedMeters := inst.memory.Losses.TakeChanges()
		for _, l := range changedLosses {
			losses[l.Cluster+" "+l.Key()] = l
		}
		for _, m := range changedMeters {
			meters[m.Stream] = m
		}
		if len(losses)+len(meters) == 0 {
			continue
		}
		err := inst.store.KeepLosses(ctx, slices.Collect(maps.Values(losses)), slices.Collect(maps.Values(meters))...)
		if err == nil {
			clear(losses)
			clear(meters)
		} else if !failing && ctx.Err() == nil {
			inst.report(report.Failure("keep: a loss of audit records could not be stored; enrich incident does not show it yet", err, nil))
		}
		failing = err != nil
	}
}

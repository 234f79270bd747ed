package daemon

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/vaultcluster"
)

// Release implements api.Service.
func (d *Daemon) Release(ctx context.Context, who unixhttp.Peer, id string) (list casefile.Checklist, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return list, api.ErrStarting
	}
	plan, isPlan, err := inst.store.Ordered(ctx, id)
	if isPlan {
		list = casefile.Checklist{Cluster: plan.Cluster, Items: []casefile.Item{}, Notes: []string{"this lists what an incident leaves to replace: enrich incident rotate ID"}}
	} else if err == nil {
		list, err = inst.checklist(ctx, id)
		id = list.Incident
	}
	if err != nil {
		return list, err
	}
	release, err := inst.responder.Release(ctx, list.Cluster, id, access.PersonOf(who).Name(nameOf))
	switch {
	case err != nil:
		return list, err
	case release.Refused:
		return list, fmt.Errorf("%w: %s", api.ErrHeld, release.Text)
	}
	list.Released = release.Text
	defer inst.stepWritten()
	return list, inst.store.Commit(ctx, store.Commit{At: time.Now(), Entries: release.Entries, Events: release.Events})
}

// Rotate implements api.Service.
func (d *Daemon) Rotate(ctx context.Context, who unixhttp.Peer, id string, ticks api.Ticks) (list casefile.Checklist, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return list, api.ErrStarting
	}
	if list, err = inst.checklist(ctx, id); err != nil || len(ticks.Items) == 0 {
		return list, err
	}
	why := display.Line(ticks.Why, maxWhy)
	if strings.TrimSpace(why) == "" {
		return list, fmt.Errorf("%w: say what you have done, with --why", api.ErrHeld)
	}
	entry, err := list.Tick(ticks.Items, access.PersonOf(who).Name(nameOf), why, time.Now())
	if err != nil {
		return list, fmt.Errorf("%w: %w", api.ErrHeld, err)
	}
	defer inst.stepWritten()
	return list, inst.store.Record(ctx, entry)
}

// checklistTime bounds all questions to Vault about one checklist: the command waits 10 seconds for its answer.
const checklistTime = 7 * time.Second

func (inst *instance) checklist(ctx context.Context, id string) (casefile.Checklist, error) {
	asking, cancel := context.WithTimeout(ctx, checklistTime)
	defer cancel()
	return casefile.ReadChecklist(ctx, inst.store.Reader(), id, func(cluster string, item casefile.Item) (bool, error) {
		v := inst.resolvers.clusters[cluster]
		switch {
		case v == nil:
			return false, errors.New("custom-vault has no token for this cluster")
		case inst.seals.Status(cluster).Sealed:
			return false, errors.New("the cluster is sealed")
		case asking.Err() != nil:
			return false, errors.New("no time was left to ask Vault")
		case item.Kind == casefile.ItemLease:
			return inst.lockouts.LeaseGone(asking, cluster, item.Name)
		}
		_, err := v.Lookup(asking, item.Name)
		if errors.Is(err, vaultcluster.ErrGone) {
			return true, nil
		}
		return false, err
	})
}

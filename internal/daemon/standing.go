package daemon

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/follow"
)

// standing gathers how the daemon stands.
func (m *monitor) standing(ctx context.Context) health.Standing {
	m.mu.Lock()
	inst, troubles := m.instance, maps.Clone(m.sourceErrors)
	f := health.Standing{At: time.Now(), Started: m.started, Refused: m.refused, Retention: m.retention}
	f.Loaded, f.Analysisd, f.Starting = m.loaded, m.analysisd, inst == nil || !inst.inspection.done()
	f.Responding.NoLogin, f.Responding.NoAPI, f.Responding.Unready, f.Responding.Looked = m.readiness.noLogin, m.readiness.noAPI, m.readiness.unready, m.readiness.checked
	f.Dated, f.Undated = slices.Collect(maps.Values(m.recordsAhead)), slices.Collect(maps.Values(m.undated))
	for name, why := range m.closed {
		f.Closed = append(f.Closed, health.Endpoint{Name: name, Why: why})
	}
	m.mu.Unlock()
	f.Workers = m.workers()
	m.AddStanding(&f)
	if inst == nil {
		return f
	}
	if err := inst.storeStanding(ctx, &f); err != nil && !errors.Is(ctx.Err(), context.Canceled) { // nobody waits for it
		f.StoreFailing = err.Error()
	}
	f.Suspects = inst.screen.Waiting()
	for _, s := range inst.sources {
		name := s.Name()
		f.Sources = append(f.Sources, health.Source{
			Name: name, Unread: inst.lag(ctx, s), Trouble: troubles[name].why, Since: troubles[name].since,
			Read: inst.progress.readUntil(name).After(f.Loaded),
		})
	}
	f.Receivers = inst.receiverStandings()
	f.Stray = inst.stray()
	f.Clashes = inst.rules.refresh(inst.cfg, f.At)
	f.Inspected, f.Names = inst.inspection.last(), inst.nameFaults(f.At)
	f.Unheard = inst.unheard() // before what the nodes say, so that no answer falls between the two
	f.Clusters = inst.clusterStandings()
	f.Sealers = m.sealerStandings(inst.cfg)
	for _, cluster := range inst.cfg.Clusters {
		f.Losses = append(f.Losses, inst.memory.Losses.Between(cluster.Name, f.At.Add(-loss.Keep), f.At)...)
		node, ahead := inst.seals.WorstClock(cluster.Name)
		f.Clocks = append(f.Clocks, health.Clock{Cluster: cluster.Name, Node: node, Ahead: ahead})
		if inst.seals.Status(cluster.Name).Sealed {
			f.Sealed = append(f.Sealed, cluster.Name)
		}
		if !cluster.HasToken() {
			f.Unasked = append(f.Unasked, health.Cluster{Name: cluster.Name, Nodes: len(cluster.Nodes), Stats: vaultcluster.Stats{Silent: inst.silent(cluster.Name)}})
		}
		if len(cluster.Sources) == 0 {
			f.NoSources = append(f.NoSources, cluster.Name)
		}
	}
	f.Dated = slices.DeleteFunc(f.Dated, func(d health.Dating) bool { // of a cluster that left the configuration
		return !slices.ContainsFunc(f.Clocks, func(c health.Clock) bool { return c.Cluster == d.Cluster })
	})
	f.Responding.Seal, f.Responding.ArmedNode = sealState(inst.cfg), inst.cfg.Decide.ArmedNode
	if armed(inst.cfg.Decide) {
		f.Responding.Untried = inst.trial.missing()
	}
	f.Responding.OverdueKnown, f.Responding.Overdue = inst.lockouts.OverdueKnown(), inst.lockouts.Overdue()
	f.Responding.OrderKey = orderkey.Check(inst.cfg.Wazuh.API.OrderKeyFile)
	halted, err := halt.On(inst.cfg.HaltFiles()...)
	if f.Responding.Halted = halted; err != nil {
		f.Responding.HaltUnknown = err.Error()
	}
	return f
}

// eventsWithin is how long a past event counts as a fault.
const eventsWithin = 24 * time.Hour

// storeStanding reads what the store knows. What it could not tell before it failed is left out.
func (inst *instance) storeStanding(ctx context.Context, f *health.Standing) error {
	f.StoreMost = int64(inst.cfg.Store.MaxSize) << 20
	var err error
	if f.Store, err = inst.store.Backlog(ctx); err != nil {
		return err
	}
	if f.LastEvents, err = inst.store.LastEvents(ctx, f.At.Add(-eventsWithin)); err != nil {
		return err
	}
	if f.Responding.Node, err = inst.store.ManagerNode(ctx); err != nil {
		return err
	}
	if err := inst.drillStanding(ctx, f); err != nil {
		return err
	}
	plans, err := inst.store.LastPlans(ctx, escalation.Seal)
	for _, plan := range plans {
		last, failed := inst.outcome(ctx, plan, f.At)
		err = errors.Join(err, failed)
		ours := slices.ContainsFunc(inst.cfg.Clusters, func(c config.Cluster) bool { return c.Name == plan.Cluster })
		if ours || !last.Closed { // of a cluster that left the configuration nobody knows when it is unsealed
			f.Responding.Last = append(f.Responding.Last, last)
		}
	}
	return err
}

// drillStanding reads how the last drill of each cluster went, and where one is missing that the configuration demands.
func (inst *instance) drillStanding(ctx context.Context, f *health.Standing) error {
	drills, err := inst.store.LastPlans(ctx, escalation.Drill)
	if err != nil {
		return err
	}
	for _, cluster := range inst.cfg.Clusters {
		for _, drill := range drills {
			if drill.Cluster == cluster.Name && drill.State != response.PlanCancelled {
				f.Responding.Drills = append(f.Responding.Drills, response.OutcomeOf(drill))
			}
		}
		if within := inst.cfg.Decide.DrilledWithin; within > 0 {
			last, err := inst.store.PlanState(ctx, cluster.Name, escalation.Drill, f.At)
			if err != nil {
				return err
			}
			if f.At.Sub(last.Closed) > within {
				f.Responding.Undrilled = append(f.Responding.Undrilled, cluster.Name)
			}
		}
	}
	return nil
}

// outcome is how a plan ended, and what became of the cluster since: what the plan has left to do, people may have
// done.
func (inst *instance) outcome(ctx context.Context, plan response.Plan, now time.Time) (last response.Outcome, err error) {
	last = response.OutcomeOf(plan)
	cluster := inst.seals.Status(plan.Cluster)
	last.Closed = last.Closed || !last.Unlisted && cluster.Closed.After(last.Ended)
	if last.Closed && last.Reopened.IsZero() && cluster.Open {
		last.Reopened = now
		err = inst.store.Reopened(ctx, plan.ID, now)
	}
	return last, err
}

// strayNames is how many of the files that do not belong into the journal's folder are named.
const strayNames = 3

// foreign looks for them. A folder that cannot be read is the follower's trouble.
func (inst *instance) stray() health.Stray {
	files, all, err := follow.StrayInJournal(inst.cfg.Wazuh.JournalDir(), time.Now(), strayNames)
	if err != nil {
		return health.Stray{}
	}
	return health.Stray{Files: files, All: all}
}

func (inst *instance) clusterStandings() []health.Cluster {
	var facts []health.Cluster
	for _, cluster := range inst.cfg.Clusters {
		if v, ok := inst.resolvers.clusters[cluster.Name]; ok {
			f := v.facts(cluster)
			f.NamesUnasked = v.names.last.Load() == nil && len(inst.cfg.Declared.Names(time.Now())) > 0
			f.ResponderUntried = errors.Is(v.stops.ready(), revoke.ErrNotYet)
			f.Responder = v.stops.missing(wantsStops(inst.cfg.Decide))
			if c := inst.canaries[cluster.Name]; c != nil {
				trip := c.Trip()
				f.Canary = &trip
			}
			f.OwnUnknown = !clusterHistory{&inst.history, inst.resolvers}.KnowsOwn(cluster.Name)
			// Where nobody acts nothing is looked up, and then only package sealwatch finds out that Vault is gone.
			if silent := inst.silent(cluster.Name); len(silent) > len(f.Stats.Silent) {
				f.Stats.Silent = silent
			}
			facts = append(facts, f)
		}
	}
	return facts
}

// unheard are the clusters with a node of which nothing is known yet.
func (inst *instance) unheard() (names []string) {
	for _, cluster := range inst.cfg.Clusters {
		if len(inst.seals.Words(cluster.Name))+len(inst.seals.Silent(cluster.Name)) < len(cluster.Nodes) {
			names = append(names, cluster.Name)
		}
	}
	return names
}

// silent says why nodes do not tell whether they are sealed.
func (inst *instance) silent(cluster string) (why []vaultclient.Failure) {
	for _, err := range inst.seals.Silent(cluster) {
		why = append(why, vaultclient.Classify(err))
	}
	return why
}

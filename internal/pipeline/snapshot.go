package pipeline

import (
	"cmp"
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/response"
)

// snapshot is what was known just before a batch was decided. It is kept up to date while the batch is.
type snapshot struct {
	now         time.Time
	guards      map[string]escalation.State // by cluster
	incidents   map[subjectKey]*incident.Incident
	changed     map[string]*incident.Incident  // by id
	triggers    map[alert.Key]response.Trigger // why we sealed, for alerts that are a consequence of it
	silences    []escalation.Silence
	unordered   map[alert.Key]subjectKey                                      // alerts that report a seal which custom-vault has not ordered
	foreignPlan *screen.ForeignPlan                                           // of another manager; nil: none was met
	trace       func(lineage.Source, lineage.Suspicion) (lineage.Part, error) // asks the store
	confirmer   confirmer

	maintenance struct { // the last answer of maintenanceAt
		at     time.Time
		window string
	}
}

// maintenanceAt is the maintenance window at a time, to the second. To find it takes long, and the alerts of a batch
// mostly have the same time.
func (snap *snapshot) maintenanceAt(d *declared.Declared, at time.Time) string {
	last := &snap.maintenance
	if at = at.Truncate(time.Second); !at.Equal(last.at) {
		last.at, last.window = at, d.Open(at)
	}
	return last.window
}

func newSnapshot() snapshot {
	return snapshot{
		guards: make(map[string]escalation.State), incidents: make(map[subjectKey]*incident.Incident),
		changed: make(map[string]*incident.Incident), triggers: make(map[alert.Key]response.Trigger), unordered: make(map[alert.Key]subjectKey),
	}
}

// reset empties the snapshot, and keeps the memory of its maps.
func (snap *snapshot) reset(now time.Time) {
	clear(snap.guards)
	clear(snap.incidents)
	clear(snap.changed)
	clear(snap.triggers)
	clear(snap.unordered)
	*snap = snapshot{
		now: now, guards: snap.guards, incidents: snap.incidents, changed: snap.changed, triggers: snap.triggers, unordered: snap.unordered,
	}
}

// takeSnapshot reads what deciding about the batch needs. The result is valid until the next call.
func (p *Pipeline) takeSnapshot(ctx context.Context, j *job) (*snapshot, error) {
	snap := &p.snap
	snap.reset(p.deps.Now())
	snap.confirmer = confirmer{Pipeline: p, ctx: ctx}
	snap.trace = func(source lineage.Source, s lineage.Suspicion) (lineage.Part, error) {
		return lineage.Trace(context.WithoutCancel(ctx), source, s) // a decided batch is stored whole
	}
	p.windows.SetRevocations(p.deps.Revocations())
	var err error
	if snap.silences, err = p.deps.Store.Silences(ctx, snap.now); err != nil {
		return nil, err
	}
	if snap.foreignPlan, err = p.findForeignPlan(ctx, j); err != nil {
		return nil, err
	}
	if err := p.recordSeals(ctx, j.identified); err != nil {
		return nil, err
	}
	for i := range j.identified {
		in := &j.identified[i]
		if in.own() {
			continue
		}
		if _, ok := snap.guards[in.Cluster]; !ok {
			state, err := p.guards(ctx, in.Origin, snap.now)
			if err != nil {
				return nil, err
			}
			state.CatchingUp = state.CatchingUp && !j.catchesUp()
			snap.guards[in.Cluster] = state
		}
		if err := p.loadSealingPlan(ctx, snap, in); err != nil {
			return nil, err
		}
		if err := p.findUnordered(ctx, snap, in); err != nil {
			return nil, err
		}
	}
	if err := p.settleActs(ctx); err != nil { // after the guards: a seal that they saw ended must not count as open
		return nil, err
	}
	return snap, p.loadIncidents(ctx, snap, j)
}

func (in *Identified) own() bool { return in.Verdict == screen.Lookup }

// State reads how things stand now with the guards for an alert that was decided on before. It may be called beside
// everything else.
func (p *Pipeline) State(ctx context.Context, a *alert.Alert) (escalation.State, error) {
	return p.guards(ctx, p.originOf(a), p.deps.Now())
}

// ClusterState reads how things stand now with a cluster, whatever somebody has found there.
func (p *Pipeline) ClusterState(ctx context.Context, cluster string) (escalation.State, error) {
	return p.guards(ctx, config.Origin{Cluster: cluster, Trust: config.Declared}, p.deps.Now())
}

// guards reads how things stand with a cluster's guards.
func (p *Pipeline) guards(ctx context.Context, origin config.Origin, now time.Time) (escalation.State, error) {
	state := p.settings(origin)
	state.Began, state.OwnUnknown = p.deps.History.Began(now), !p.deps.History.KnowsOwn(origin.Cluster)
	plans, err := p.deps.Store.PlanState(ctx, origin.Cluster, escalation.Seal, now.Add(-24*time.Hour))
	if err != nil {
		return state, err
	}
	state.CatchingUp = p.catchingUp.Load()
	state.SealBudget, state.Closed = p.cfg.Decide.SealsPerDay-plans.Used, p.closure(origin.Cluster, plans.Closed)
	if most := state.Budgets[escalation.Seal].Hour; most < p.cfg.Decide.SealsPerDay {
		lately, err := p.deps.Store.PlanState(ctx, origin.Cluster, escalation.Seal, now.Add(-time.Hour))
		if err != nil {
			return state, err
		}
		state.SealedLately = lately.Used >= most
	}
	if state.DrillWithin > 0 {
		drills, err := p.deps.Store.PlanState(ctx, origin.Cluster, escalation.Drill, now)
		if err != nil {
			return state, err
		}
		state.Drilled = drills.Closed
	}
	if len(state.Approve) > 0 {
		if state.Questions, err = p.deps.Store.Questions(ctx, origin.Cluster, now.Add(-escalation.DenialHolds)); err != nil {
			return state, err
		}
	}
	state.PlanRunning = plans.Running || plans.Waiting && !p.outdated(origin.Cluster, state.Closed)
	return state, nil
}

// settings is the part of it that the configuration says, and the halt file.
func (p *Pipeline) settings(origin config.Origin) escalation.State {
	decide := p.cfg.Decide
	state := escalation.State{
		Cluster: origin.Cluster, NoSources: p.noSources[origin.Cluster], ForeignSource: origin.Foreign(),
		ArmedNode: decide.ArmedNode, Armed: p.armed, Approve: p.approve,
		NoCarrier:   !p.canSeal,
		NoResponder: p.deps.Unable(origin.Cluster),
		ObserveOnly: decide.ObserveOnly, StaleAfter: decide.StaleAfter, Changed: p.cfg.Changed, ChangeWait: decide.WaitAfterChange,
		DrillWithin: decide.DrilledWithin,
		Maintenance: p.cfg.Declared.Open(p.deps.Now()),
		Budgets:     p.budgets,
	}
	if p.deps.Unaccepted != nil {
		state.Unaccepted = p.deps.Unaccepted()
	}
	halted, err := halt.On(p.cfg.HaltFiles()...)
	if state.Halted = halted; err != nil {
		state.HaltUnknown = err.Error()
	}
	return state
}

// Budgets are what the configuration allows each action.
func Budgets(decide config.Decide) map[escalation.Action]escalation.Budget {
	return map[escalation.Action]escalation.Budget{
		escalation.Seal:    {Hour: cmp.Or(decide.SealsPerHour, decide.SealsPerDay), Day: decide.SealsPerDay},
		escalation.Revoke:  {Hour: decide.RevokesPerHour, Day: decide.RevokesPerDay},
		escalation.Disable: {Hour: decide.DisablesPerHour, Day: decide.DisablesPerDay},
	}
}

// markPlanned notes that an alert of this batch has led to an intent to seal: the next one of its cluster finds it
// under way.
func (snap *snapshot) markPlanned(cluster string) {
	state := snap.guards[cluster]
	state.PlanRunning = true
	snap.guards[cluster] = state
}

// outdated says whether the intent that waits for a cluster has evidence from before the cluster was last sealed. It is
// going to be dropped, so it must not keep an alert about what came after that from having its own.
func (p *Pipeline) outdated(cluster string, closed escalation.Closure) bool {
	evidence, ok := p.lastIntents.Load(cluster)
	return ok && evidence.(time.Time).Before(closed.At)
}

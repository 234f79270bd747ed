// Package replay takes recorded alerts through the pipeline by their own time: what would have been decided then, by
// these rules. It asks Vault nothing and keeps nothing. It must never reach a network, or write into a store.
package replay

import (
	"context"
	"hash/maphash"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// Who answers who acted, better than the record does; ok is false where it does not know.
type Who func(a *alert.Alert, recorded identity.Identity) (who identity.Identity, ok bool)

// Replay is a pipeline in another time. It is for one goroutine at a time.
type Replay struct {
	cfg      config.Config
	deps     pipeline.Deps
	pipeline *pipeline.Pipeline
	learns   bool // each place that lines come from is a source of the one cluster
	now      time.Time
	past     *past
	foreign  bool // the pipeline has set the last alert apart: it came from no source

	onRevocation func(observe.Revocation)
	revocations  []observe.Revocation // the oldest first
}

// Options is what a replay goes by.
type Options struct {
	Config config.Config // without clusters every place counts as a source of one
	Rules  *escalation.RuleSet
	Who    Who // nil: only the record tells
	// Meaning is the id in docs/detections.md of a rule that was moved to another one; nil where none was.
	Meaning func(rule string) string
	Explain func(escalation.Input) // as in pipeline.Deps
	// Recall gives what the daemon went by when it decided about an alert; nil: nobody knows.
	Recall func(alert.Key) (grounds.Grounds, bool)
	// Armed: nothing is held back by what is set, today or then.
	Armed bool
	// Compared: the rules are compared with others, so they must not know more of the time before than those.
	Compared bool
	// OneCluster: every place counts as a source of the first cluster, whatever the configuration says.
	OneCluster bool
	// OnRevocation, if set, makes each decided revocation count as carried out, and is told of it.
	OnRevocation func(observe.Revocation)
}

// guessed is the cluster of a configuration that has none.
const guessed = "vault"

// New makes a pipeline that remembers nothing yet.
func New(opts Options) *Replay {
	r := &Replay{cfg: opts.Config, past: newPast(), learns: len(opts.Config.Clusters) == 0 || opts.OneCluster}
	r.onRevocation = opts.OnRevocation
	if opts.Armed {
		r.cfg = armed(r.cfg)
	}
	if r.learns {
		r.cfg.Clusters = []config.Cluster{{Name: guessed}}
		if len(opts.Config.Clusters) > 0 {
			r.cfg.Clusters[0].Name = opts.Config.Clusters[0].Name
		}
	}
	nobody := func(string) screen.Self { return screen.Self{} }
	r.deps = pipeline.Deps{
		Store: r.past, Resolver: resolver{opts.Who}, Screen: screen.New(nobody, screen.NopRequestLog{}), Rules: opts.Rules, Meaning: opts.Meaning,
		Now: func() time.Time { return r.now }, Memory: pipeline.NewMemory(), Hooks: pipeline.Hooks{Explain: opts.Explain},
		Revocations: r.recentRevocations, Offline: true,
	}
	if opts.Recall != nil {
		r.deps.Recall = opts.recall
	}
	r.pipeline = pipeline.New(r.cfg, r.deps)
	return r
}

// Memory is what the pipeline remembers of the alerts so far.
func (r *Replay) Memory() *pipeline.Memory { return r.deps.Memory }

// Cluster is the name of the first cluster.
func (r *Replay) Cluster() string { return r.cfg.Clusters[0].Name }

// Next decides about an alert at the time that it has, and after all before it.
func (r *Replay) Next(ctx context.Context, a *alert.Alert) ([]pipeline.Decided, error) {
	return r.NextInto(ctx, a, nil)
}

// NextInto is Next with the memory of earlier decisions, which it overwrites.
func (r *Replay) NextInto(ctx context.Context, a *alert.Alert, room []pipeline.Decided) ([]pipeline.Decided, error) {
	own := *a // others may have the same alert, and the pipeline writes into it
	if r.learns {
		r.learn(a)
	}
	r.setClock(a.Timestamp)
	result, err := r.pipeline.TakeInto(ctx, source.Batch{Source: "replay", Alerts: []*alert.Alert{&own}}, room)
	if err != nil {
		return nil, err
	}
	r.foreign = result.Foreign > 0
	r.past.remember(a.Key)
	for i := range result.Decided {
		d := &result.Decided[i]
		r.modelRevocation(d)
		if d.Decision.Action == escalation.Seal {
			r.past.addSeal(d.Cluster, r.now)
		}
	}
	return result.Decided, nil
}

// setClock sets the clock. A line that came a little late is decided when it came; where time goes back further, the
// manager's clock was set back.
func (r *Replay) setClock(at time.Time) {
	if at.After(r.now) || !at.IsZero() && r.now.Sub(at) > r.cfg.Decide.StaleAfter {
		r.now = at
	}
}

// maxPlaces bounds the places that are learnt.
const maxPlaces = 1000

// learn takes the place of an alert for a source. The pipeline goes on under the new configuration, as a daemon does
// after a reload.
func (r *Replay) learn(a *alert.Alert) {
	cluster := r.cfg.Clusters[0]
	place := sourceOf(a)
	if slices.Contains(cluster.Sources, place) || len(cluster.Sources) >= maxPlaces {
		return
	}
	cluster.Sources = append(slices.Clone(cluster.Sources), place)
	if !slices.ContainsFunc(cluster.Nodes, func(n config.Node) bool { return n.Agent == a.Agent.ID }) {
		cluster.Nodes = append(slices.Clone(cluster.Nodes), config.Node{Name: a.Agent.Name, Agent: a.Agent.ID})
	}
	r.cfg.Clusters = []config.Cluster{cluster}
	r.pipeline = pipeline.New(r.cfg, r.deps)
}

// sourceOf is the source from which an alert's line would come if it was Vault's.
func sourceOf(a *alert.Alert) config.Source {
	kind := config.SourceAudit
	if a.Kind == alert.KindOperational {
		kind = config.SourceServer
	}
	return config.Source{Agent: a.Agent.ID, Location: a.Location, Kind: kind}
}

// recall takes what the daemon went by for what is known of the alert. What rules have found before depends on the
// rules.
func (o Options) recall(in escalation.Input) escalation.Input {
	was, ok := o.Recall(in.Alert.Key)
	if !ok {
		return in
	}
	switch {
	case was.Rules != o.Rules.Hash() || o.Compared:
		was.Past = in.Past
	case o.Armed:
		was.Past = armedPast{Past: in.Past, then: was.Past}
	}
	if o.Armed {
		was.State = unset(was.State, in.State)
		if was.Again != nil {
			again := *was.Again
			again.Held, again.Between, again.Below = nil, nil, nil
			was.Again = &again
		}
	}
	return was.Input
}

// armedPast has the signals that the daemon had, and the acts of the replay: those begin cooldowns and use up budgets,
// whether the daemon was armed or not.
type armedPast struct {
	escalation.Past
	then escalation.Past
}

// Of implements escalation.Past.
func (p armedPast) Of(cluster, subject string, at time.Time) observe.Past {
	found := p.then.Of(cluster, subject, at)
	found.Asked = p.Past.Of(cluster, subject, at).Asked
	return found
}

// InSession implements escalation.Past.
func (p armedPast) InSession(cluster string, s observe.Session, at time.Time) []observe.Signal {
	return p.then.InSession(cluster, s, at)
}

// unset is how things stood with the guards then, but for what is set. Seals count that were made then, or that would
// have been.
func unset(then, now escalation.State) escalation.State {
	then.Armed, then.Approve, then.ArmedNode, then.ObserveOnly, then.NoCarrier = now.Armed, now.Approve, now.ArmedNode, now.ObserveOnly, now.NoCarrier
	then.Unaccepted = now.Unaccepted
	then.Halted, then.HaltUnknown, then.Changed, then.ChangeWait = now.Halted, now.HaltUnknown, now.Changed, now.ChangeWait
	then.SealBudget, then.SealedLately = min(then.SealBudget, now.SealBudget), then.SealedLately || now.SealedLately
	return then
}

// armed is a configuration in which an act is held back by what is known of an alert, and not by what is set.
func armed(cfg config.Config) config.Config {
	cfg.Decide.Seal, cfg.Decide.Revoke, cfg.Decide.Disable = config.ModeArmed, config.ModeArmed, config.ModeArmed
	cfg.Decide.ObserveOnly, cfg.Decide.ArmedNode, cfg.Decide.HaltFile, cfg.Store.Dir = false, "", noFile, ""
	cfg.Decide.WaitAfterChange, cfg.Changed, cfg.Decide.DrilledWithin = 0, time.Time{}, 0
	return cfg
}

// resolver answers from what somebody knows, else from the record.
type resolver struct{ who Who }

// FromCache answers at once: nobody can be asked.
func (r resolver) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	recorded := vaultlookup.FromRecord(a)
	if r.who != nil {
		if who, ok := r.who(a, recorded); ok {
			return who, false
		}
	}
	return recorded, false
}

// Ask is never called, since FromCache has all there is.
func (r resolver) Ask(_ context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	return vaultlookup.FromRecord(a)
}

// maxKeys bounds the alerts that are known again. A line that comes twice comes soon after itself.
const maxKeys = 200_000

// past is the store of a replay.
type past struct {
	pipeline.Discard
	seed  maphash.Seed
	known map[uint64]bool // by the hashes of keys
	keys  []uint64        // a ring
	next  int
	seals map[string][]time.Time // that were decided, by cluster

	incidents map[subjectKey]incident.Incident
	swept     time.Time
}

func newPast() *past {
	return &past{
		seed: maphash.MakeSeed(), known: make(map[uint64]bool),
		seals: make(map[string][]time.Time), incidents: make(map[subjectKey]incident.Incident),
	}
}

// addSeal notes a seal for as long as it counts.
func (p *past) addSeal(cluster string, at time.Time) {
	p.seals[cluster] = append(slices.DeleteFunc(p.seals[cluster], func(old time.Time) bool { return at.Sub(old) > 24*time.Hour }), at)
}

func (p *past) remember(alertKey alert.Key) {
	key := maphash.Comparable(p.seed, alertKey)
	if len(p.keys) < maxKeys {
		p.keys = append(p.keys, key)
	} else {
		delete(p.known, p.keys[p.next])
		p.keys[p.next], p.next = key, (p.next+1)%maxKeys
	}
	p.known[key] = true
}

func (p *past) knows(key alert.Key) bool { return p.known[maphash.Comparable(p.seed, key)] }

// Known tells which alerts were there before.
func (p *past) Known(_ context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	known := make(map[alert.Key]bool)
	for _, a := range alerts {
		if p.knows(a.Key) {
			known[a.Key] = true
		}
	}
	return known, nil
}

// PlanState counts the seals that would have been. What was recorded went on without them.
func (p *past) PlanState(_ context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error) {
	var state store.PlanState
	for _, at := range p.seals[cluster] {
		if action == escalation.Seal && at.After(since) {
			state.Used++
		}
	}
	return state, nil
}

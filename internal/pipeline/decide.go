package pipeline

import (
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/grounds"
)

// evaluate asks rules and guards. It leaves no trace.
func (p *Pipeline) evaluate(out *Decided, in *Observed, snap *snapshot) {
	state := snap.guards[in.Cluster]
	state.OurToken = in.Verdict == screen.Suspect || in.Verdict == screen.Peer
	state.ForeignSource = in.Foreign()
	state.Host = p.deps.HostAt(event.SourceOf(in.Alert.Record))
	if state.Maintenance == "" { // its record may come when the window has ended
		state.Maintenance = snap.maintenanceAt(&p.cfg.Declared, escalation.EvidenceTime(in.Alert))
	}
	out.Observed = *in
	out.Input = escalation.Input{
		Alert: in.Alert, Identity: in.Identity, Seen: in.Seen, State: state, Now: snap.now, Waited: snap.now.Sub(in.Arrived),
		Evidence: escalation.Weigh(p.windows, in.Cluster, in.Alert), Past: grounds.Note(p.findings, in.Cluster, escalation.EvidenceTime(in.Alert)),
		Place: p.cfg.Declared.PlaceOf(in.Alert.Record), Declared: p.declared(in.Cluster).OfAlert(in.Alert, in.Identity, in.Seen.Maker),
	}
	if in.before != nil && in.awaited != pending.Proof { // a proof is of something new
		out.Input.Again = &in.before.Decision
	}
	if len(snap.silences) > 0 {
		out.Input.State.Silences = escalation.Silencing(snap.silences, out.Input)
	}
	if p.deps.Recall != nil {
		out.Input = p.deps.Recall(out.Input)
		out.Identity = out.Input.Identity
		out.Seen = out.Input.Seen
	}
	out.Decision = escalation.Decide(p.deps.Rules, out.Input)
}

// decide asks rules and guards, and groups what belongs together. It overwrites out.
func (p *Pipeline) decide(out *Decided, in *Observed, snap *snapshot) {
	*out = Decided{}
	p.evaluate(out, in, snap)
	if in.provisional && in.before == nil && snap.confirmer.confirm(in, out) {
		p.evaluate(out, in, snap)
	}
	p.deps.Explain(out.Input)
	for _, problem := range out.Decision.Problems {
		p.report(report.Failure("decide: a rule could not be evaluated", nil, report.Fields{"problem": problem}))
	}
	out.Incident = snap.joinIncident(out)
	out.addGoals()
	_, out.unordered = snap.unordered[in.Alert.Key]
	// What a response of ours has caused is told by the events about the response.
	if snap.triggers[in.Alert.Key].Plan == "" && (out.published() || p.worthPublishing(out)) {
		if out.Folded = p.fold(out); !out.Folded {
			out.Event = p.eventOf(*out)
		}
	}
}

// eventOf makes the event about a decided alert.
func (p *Pipeline) eventOf(d Decided) *event.Event {
	if d.Alert.Record != nil {
		d.Input.Seen.Lately = p.windows.Lately(d.Cluster, d.Seen.Subject, d.Alert.Record.Time)
	}
	build := event.Enriched
	if d.before != nil {
		build = eventAgain[d.awaited]
	}
	e := build(d.Input, d.Decision, d.incidentID()).OfIncident(d.Incident)
	for _, g := range d.goals { // the event names the gravest
		if !g.Asks {
			e = e.Planned(g.plan, g.Action)
		}
	}
	return new(p.spend(&d, e))
}

// goal is an act that a decision adds to what its alert has led to.
type goal struct {
	escalation.Act
	plan string // id of the plan that is to follow; empty while people are asked
}

// addGoals finds what follows from the decision. However often an alert is decided, it leads to each act once.
func (d *Decided) addGoals() {
	if d.before != nil {
		d.ledTo = slices.Clone(d.before.ledTo)
	}
	for _, act := range d.Decision.Acts() {
		repeats := func(old escalation.Act) bool { return old.Action == act.Action && (act.Asks || !old.Asks) }
		if act.Undone != "" || slices.ContainsFunc(d.ledTo, repeats) {
			continue
		}
		g := goal{Act: act}
		if !act.Asks {
			g.plan = response.NewPlanID()
		}
		d.goals, d.ledTo = append(d.goals, g), append(d.ledTo, act)
	}
}

// eventAgain makes the event about an alert that is decided again, by what it has waited for.
var eventAgain = map[pending.Reason]func(escalation.Input, escalation.Decision, string) event.Event{
	pending.Identity: event.Late, pending.Proof: event.Proved, pending.Response: event.Uncovered,
}

// publishLevel is the level from which every alert is published.
const publishLevel = 7

func (p *Pipeline) worthPublishing(d *Decided) bool {
	return p.cfg.Publish.All() || d.notable() || isNewcomer(d) && p.worthOwnEvent(d, d.Input.Now)
}

func (d *Decided) notable() bool {
	return d.Alert.Rule.Level >= publishLevel || d.Decision.Wanted >= escalation.Watch
}

// intent is what the responder gets of a goal. Its id follows from the alert and the action.
func (d *Decided) intent(g goal, now time.Time) (response.Intent, error) {
	intent, err := response.NewIntent(d.Alert.Key, d.Cluster, d.trigger(d.Decision.Only(g.Act), g.plan, now), now)
	return intent.Raised(), err
}

// trigger is why a response follows, or people are asked about one.
func (d *Decided) trigger(decision escalation.Decision, plan string, now time.Time) response.Trigger {
	return response.Trigger{
		Decision: decision, AlertID: d.Alert.ID, AlertKey: d.Alert.Key.String(), Agent: event.AgentOf(d.Alert),
		Evidence: response.EvidenceOf(d.Alert, now.Sub(d.Arrived)), Subject: d.Seen.Subject, Maker: d.Seen.Maker, Name: d.Identity.Name(),
		Whom: d.whom(), Certain: d.Input.Place.Honey,
		Issued: d.Identity.Token.Created.Truncate(time.Second), Policies: lineage.PolicySet(d.Identity.Policies.Token),
		Incident: d.incidentID(), Plan: plan, Deed: event.Deed(d.Input), From: event.SourceOf(d.Alert.Record),
	}
}

// inMode are the actions that the configuration has in a mode.
func inMode(decide config.Decide, mode config.Mode) map[escalation.Action]struct{} {
	set := make(map[escalation.Action]struct{})
	for action, is := range map[escalation.Action]config.Mode{escalation.Seal: decide.Seal, escalation.Revoke: decide.Revoke, escalation.Disable: decide.Disable} {
		if is == mode {
			set[action] = struct{}{}
		}
	}
	return set
}

package pipeline

import (
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/grounds"
)

// decide asks rules and guards, and groups what belongs together.
func (p *Pipeline) decide(in Observed, snap *snapshot) Decided {
	state := snap.guards[in.Cluster]
	state.OurToken = in.Verdict == screen.Suspect || in.Verdict == screen.Peer
	state.ForeignSource = in.Foreign()
	state.Host = p.deps.HostAt(event.SourceOf(in.Alert.Record))
	if state.Maintenance == "" { // its record may come when the window has ended
		state.Maintenance = snap.maintenanceAt(&p.cfg.Declared, escalation.EvidenceTime(in.Alert))
	}
	out := Decided{Observed: in}
	out.Input = escalation.Input{
		Alert: in.Alert, Identity: in.Identity, Seen: in.Seen, State: state, Now: snap.now, Waited: snap.now.Sub(in.Arrived),
		Evidence: escalation.Weigh(p.windows, in.Cluster, in.Alert), Past: grounds.Note(p.findings, in.Cluster, escalation.EvidenceTime(in.Alert)),
		Place: p.cfg.Declared.PlaceOf(in.Alert.Record), Declared: p.declared(in.Cluster).OfAlert(in.Alert, in.Identity, in.Seen.Maker),
	}
	if in.before != nil && in.awaited != awaitsProof { // a proof is of something new
		out.Input.Again = &in.before.Decision
	}
	out.Input.State.Silences = escalation.Silencing(snap.silences, out.Input)
	out.Input = p.deps.Recall(out.Input)
	out.Identity, out.Seen = out.Input.Identity, out.Input.Seen
	out.Decision = escalation.Decide(p.deps.Rules, out.Input)
	p.deps.Explain(out.Input)
	escalation.Remember(p.findings, out.Input, out.Decision)
	for _, problem := range out.Decision.Problems {
		p.report(report.Failure("decide: a rule could not be evaluated", nil, report.Fields{"problem": problem}))
	}
	out.Incident = snap.joinIncident(&out)
	if out.leadsToIntent() {
		out.plan = response.NewPlanID()
	}
	_, out.unordered = snap.unordered[in.Alert.Key]
	out.Event = p.eventOf(out, snap)
	return out
}

// eventOf makes the event about a decided alert; nil: it is worth none. What a response of ours has caused is told by
// the events about the response.
func (p *Pipeline) eventOf(d Decided, snap *snapshot) *event.Event {
	if snap.triggers[d.Alert.Key].Plan != "" || (d.before == nil || d.before.Event == nil) && !p.worthPublishing(&d) {
		return nil
	}
	if d.Alert.Record != nil {
		d.Input.Seen.Lately = p.windows.Lately(d.Cluster, d.Seen.Subject, d.Alert.Record.Time)
	}
	build := event.Enriched
	if d.before != nil {
		build = eventAgain[d.awaited]
	}
	e := build(d.Input, d.Decision, d.incidentID())
	if d.plan != "" {
		e = e.Planned(d.plan, d.Decision.Action)
	}
	return &e
}

// leadsToIntent says whether a response is to follow. An alert that is decided again leads only to a higher one.
func (d *Decided) leadsToIntent() bool {
	return d.Decision.Carried() && d.Decision.Action > d.carriedBefore()
}

// carriedBefore is the highest act that an earlier decision about the alert has led to; Record: none.
func (d *Decided) carriedBefore() (highest escalation.Action) {
	for before := d.before; before != nil; before = before.before {
		if before.Decision.Carried() {
			highest = max(highest, before.Decision.Action)
		}
	}
	return highest
}

// eventAgain makes the event about an alert that is decided again, by what it has waited for.
var eventAgain = map[string]func(escalation.Input, escalation.Decision, string) event.Event{
	awaitsIdentity: event.Late, awaitsProof: event.Proved, awaitsResponse: event.Uncovered,
}

// publishLevel is the level from which every alert is published.
const publishLevel = 7

func (p *Pipeline) worthPublishing(d *Decided) bool {
	return p.cfg.Publish.What == "all" || d.Alert.Rule.Level >= publishLevel || d.Decision.Wanted >= escalation.Watch ||
		isNewcomer(d) && p.worthOwnEvent(d, d.Input.Now)
}

// intent is the response that the decision asks for; ok is false where it asks for none.
func (d *Decided) intent(now time.Time) (intent response.Intent, ok bool, err error) {
	if !d.leadsToIntent() && !d.unordered {
		return response.Intent{}, false, nil
	}
	if !d.leadsToIntent() {
		intent, err = response.NewFollowed(d.Alert.Key, d.Cluster, d.trigger(now), now)
		return intent, err == nil, err
	}
	intent, err = response.NewIntent(d.Alert.Key, d.Cluster, d.trigger(now), now)
	if d.carriedBefore() != escalation.Record {
		intent = intent.Raised()
	}
	return intent, err == nil, err
}

// trigger is why a response follows, or people are asked about one.
func (d *Decided) trigger(now time.Time) response.Trigger {
	return response.Trigger{
		Decision: d.Decision, AlertID: d.Alert.ID, AlertKey: d.Alert.Key.String(), Agent: event.AgentOf(d.Alert),
		Evidence: response.EvidenceOf(d.Alert, now.Sub(d.Arrived)), Subject: d.Seen.Subject, Name: d.Identity.Name(), Whom: d.whom(), Incident: d.incidentID(), Plan: d.plan,
		Deed: event.Deed(d.Input), From: event.SourceOf(d.Alert.Record),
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

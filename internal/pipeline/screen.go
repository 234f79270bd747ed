package pipeline

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// screen marks what is our own.
func (p *Pipeline) screen(batch []Accepted) {
	now := p.deps.Now()
	p.deps.Screen.Read(now)
	for i := range batch {
		batch[i].Verdict = p.judge(&batch[i], now)
		screened := Screened{Verdict: batch[i].Verdict, Cluster: batch[i].Cluster}
		if record := batch[i].Alert.Record; record != nil {
			screened.RequestID, screened.Path = record.RequestID, record.Path
		}
		p.report(screened)
		p.deps.OnScreened(screened)
	}
}

// addSuspect keeps a suspect in the same commit that says that its line was read: the screen remembers it only for as
// long as this process lives.
func (p *Pipeline) addSuspect(j *job, d *Decided, snap *snapshot) {
	if d.Verdict != screen.Suspect && d.Verdict != screen.Stranger {
		return
	}
	text, err := json.Marshal(d.Alert)
	if err != nil {
		p.report(report.Failure("keep: a suspicious request could not be stored; a restart within 30 seconds forgets it",
			err, report.Fields{"alert": d.Alert.ID}))
		return
	}
	j.commit.Suspects = append(j.commit.Suspects, store.Suspect{
		Key: d.Alert.Key, Until: snap.now.Add(screen.SuspectTimeout), Alert: string(text),
	})
}

// screenSeal hands on a seal with the sealer's token that no plan of ours asked for. The rules take it for ours.
func (p *Pipeline) screenSeal(d *Decided, snap *snapshot) {
	_, planned := snap.triggers[d.Alert.Key]
	_, seals := sealing(d.Alert)
	if !seals || planned || d.Alert.Record == nil || !d.Alert.InGroup(alert.GroupSealer) {
		return
	}
	if !p.otherManager.Expected(d.Alert) && p.deps.Screen.Remembers(d.Alert) {
		p.intruders.NoteSeal(d.Cluster, d.Alert, snap.now)
	}
}

// addIntruders gathers the incidents and events about misuse of our tokens.
func (p *Pipeline) addIntruders(j *job, snap *snapshot) {
	suspects, settled := p.deps.Screen.Due(snap.now)
	j.commit.Settled = settled
	for _, sighting := range p.intruders.Due(suspects, snap.now) {
		snap.addSighting(sighting)
	}
	for _, cluster := range p.cfg.Clusters {
		for _, token := range event.Credentials() {
			n := snap.incidents[misused(cluster.Name, token)]
			if n == nil {
				continue
			}
			if last, due := p.intruders.Announce(n, token, snap.now); due {
				e := event.Misuse(n, token, last)
				p.report(report.Failure("screen: "+e.Sentence, nil,
					report.Fields{"cluster": n.Cluster, "requests": n.Alerts, "alert": e.AlertID}))
				p.publish(j, e, last)
			}
		}
	}
}

func misused(cluster string, token event.Credential) subjectKey {
	return subjectKey{cluster, screen.MisuseSubject(token)}
}

// findForeignPlan looks for a plan of another manager in the job.
func (p *Pipeline) findForeignPlan(ctx context.Context, j *job) (*screen.ForeignPlan, error) {
	alerts := slices.Clone(j.echoes)
	for i := range j.identified {
		alerts = append(alerts, j.identified[i].Alert)
	}
	return p.otherManager.Find(alerts, func(plan string, began time.Time) (bool, error) {
		if p.deps.History.PredatesReset(began) {
			return true, nil
		}
		return p.deps.Store.Issued(ctx, plan)
	})
}

// addOtherManager gathers the event about that plan.
func (p *Pipeline) addOtherManager(j *job, snap *snapshot) {
	plan := snap.foreignPlan
	if plan == nil || !p.otherManager.Announce(snap.now) {
		return
	}
	p.report(report.Failure("response: another manager sends commands to the agents of these Vault nodes; name the manager that "+
		"may seal in decide.armed_node", nil, report.Fields{"plan": plan.ID}))
	cluster, _ := p.cfg.ClusterOf(plan.Alert.Agent.ID)
	p.publish(j, event.OtherManager(plan.Alert, plan.ID, cluster.Name), nil)
}

// addForeignLines counts lines that came from no source, and keeps and reports the first of each place.
func (p *Pipeline) addForeignLines(j *job, now time.Time) {
	for _, a := range j.foreign {
		p.foreign.Note(a.Alert, a.Source, now)
	}
	for _, sighting := range p.foreign.Due(now) {
		d := p.decideForeign(sighting, now)
		j.addRow(&d, foreignRow)
		const text = "accept: lines that look like Vault's came from a place that is not in clusters[].sources"
		p.report(report.Entry{Level: report.Warning, Text: text, Fields: report.Fields{
			"alert": d.Alert.ID, "agent": d.Alert.Agent.ID, "location": d.Alert.Location, "lines": sighting.Lines,
		}})
		p.publish(j, *d.Event, d.Alert)
	}
}

// decideForeign says what would follow if the line were Vault's. Who acted is not asked: whoever wrote it has chosen
// the name.
func (p *Pipeline) decideForeign(s screen.Sighting, now time.Time) Decided {
	var d Decided
	d.Alert, d.Origin = s.First, p.originOf(s.First)
	state := p.settings(d.Origin)
	state.SealBudget = p.cfg.Decide.SealsPerDay
	d.Input = escalation.Input{Alert: s.First, State: state, Now: now}
	d.Decision = escalation.Decide(p.deps.Rules, d.Input)
	p.deps.Explain(d.Input)
	e := event.ForeignSource(d.Input, d.Decision, event.Foreign{Lines: s.Lines, Since: s.Since, Other: s.Other})
	d.Event = &e
	return d
}

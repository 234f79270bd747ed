package pipeline

import (
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
)

// splitForeign sets lines apart that look like Vault's and come from no source. They are not looked up, in Vault or in
// the store: a flood of them must cost little.
func (p *Pipeline) splitForeign(parsed []Accepted) (ours, elsewhere []Accepted) {
	ours = parsed[:0]
	for _, a := range parsed {
		if a.Trust == config.Elsewhere && a.Alert.Kind != alert.KindOther && a.Alert.Kind != alert.KindUnread {
			p.report(Foreign{a.Source})
			a.Text = nil // it may be megabytes, and was read
			elsewhere = append(elsewhere, a)
			continue
		}
		ours = append(ours, a)
	}
	return ours, elsewhere
}

// addForeign counts lines that came from no source, and keeps and reports the first of each place.
func (p *Pipeline) addForeign(j *job, now time.Time) {
	for _, a := range j.foreign {
		p.foreign.Note(a.Alert, a.Source, now)
	}
	for _, sighting := range p.foreign.Due(now) {
		d := p.decideForeign(sighting, now)
		p.addRow(j, &d, foreignRow)
		p.report(report.Entry{Level: report.Warning, Text: "accept: lines that look like Vault's came from a place that is not in clusters[].sources", Fields: report.Fields{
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

// reportNoSources reports clusters without sources, once a day. After a restart on the same day the event is known.
func (p *Pipeline) reportNoSources(j *job, now time.Time) {
	day := now.UTC().Format(time.DateOnly)
	if p.noSourcesReported == day {
		return
	}
	p.noSourcesReported = day
	for _, cluster := range p.cfg.Clusters {
		if len(cluster.Sources) == 0 {
			p.report(report.Failure("decide: the cluster has no sources, so it is never sealed; enrich config check prints what to add", nil,
				report.Fields{"cluster": cluster.Name}))
			p.publish(j, event.NoSources(cluster.Name, now), nil)
		}
	}
}

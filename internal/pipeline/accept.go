package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuh/source"
)

// newJob finds out whose each alert of a batch is, and sets apart those that need no stage. It touches nothing that the
// stages own, so Run calls it on the goroutine of the source.
func (p *Pipeline) newJob(batch source.Batch) *job {
	j := new(job)
	p.resetJob(j, batch)
	return j
}

// resetJob is newJob with the memory of a job that has ended.
func (p *Pipeline) resetJob(j *job, batch source.Batch) {
	*j = job{
		source: batch.Source, cursor: batch.Cursor, until: batch.Until, gaps: batch.Gaps, lines: batch.Lines, bytes: batch.Bytes,
		parsed: j.parsed[:0], identified: j.identified[:0], rows: j.rows[:0],
	}
	for _, rejected := range batch.Rejected {
		p.report(rejected)
	}
	for range batch.Unrelated {
		p.report(Unrelated{batch.Source})
	}
	for _, buffer := range batch.Buffers {
		p.trackBuffer(buffer)
	}
	all := slices.Grow(j.parsed, len(batch.Alerts))[:len(batch.Alerts)]
	alerts := batch.Alerts // so that the closure does not move the batch to the heap
	wait.All(len(all), func(i int) { all[i] = p.attribute(j.source, alerts[i]) })
	now := p.deps.Now()
	j.parsed = all[:0]
	for _, a := range all {
		switch {
		case screen.IsForeignLine(a.Alert, a.Origin): // no lookup, in Vault or in the store: a flood must cost little
			p.report(Foreign{a.Source})
			j.foreign = append(j.foreign, a)
		case a.Alert.Kind == alert.KindOwn: // its row in the outbox says that it was handled, so it needs none as an alert
			p.report(Arrived{a.Source, a.Alert, true})
			p.report(Screened{Verdict: screen.Echo})
			p.report(Seen{a.Alert.Own.EventID, now})
			p.deps.OnEcho(a.Alert.Own.EventID)
			j.echoes = append(j.echoes, a.Alert)
		default:
			a.Arrived = arrivedAt(a.Alert.Timestamp, batch.Since, now)
			j.parsed, j.acting = append(j.parsed, a), j.acting || a.Rule != ""
		}
	}
}

// attribute completes an alert with what the configuration says of it.
func (p *Pipeline) attribute(from string, a *alert.Alert) Accepted {
	if meaning := p.deps.Meaning(a.Rule.ID); meaning != a.Rule.ID {
		a.Rule.ID, a.Rule.MovedTo = meaning, a.Rule.ID
	}
	a.Locate(p.cfg.Declared.ClientOf)
	origin := p.originOf(a)
	if !origin.Foreign() {
		p.setClock(a, origin.Cluster)
	}
	accepted := Accepted{Source: from, Alert: a, Origin: origin}
	if !p.deps.Offline {
		accepted.Rule = p.ruleThatMayAct(a)
	}
	return accepted
}

// ruleThatMayAct names the rule that could act on an alert, whoever its actor is; empty if the alert only informs.
func (p *Pipeline) ruleThatMayAct(a *alert.Alert) string {
	return p.deps.Rules.MayAct(a, p.cfg.Declared.PlaceOf(a.Record))
}

// originOf finds out whose line an alert is about.
func (p *Pipeline) originOf(a *alert.Alert) config.Origin {
	switch a.Kind {
	case alert.KindOwn:
		return config.Origin{Trust: config.Declared} // the manager's rules have looked at where it came from
	case alert.KindReport:
		return p.cfg.ReportOrigin(a.Agent.ID, a.Location)
	case alert.KindAudit:
		return p.cfg.OriginOf(a.Agent, a.Location, config.SourceAudit)
	case alert.KindOperational:
		return p.cfg.OriginOf(a.Agent, a.Location, config.SourceServer)
	case alert.KindUnread, alert.KindOther:
	}
	return p.cfg.OriginOf(a.Agent, a.Location, "")
}

// arrivedAt is when an alert could first be read. analysisd writes an alert when it is dated; one that is older than
// the last time at which nothing was left to read has come later than that. What it waits from then on, it waits here.
func arrivedAt(dated, since, now time.Time) time.Time {
	since, now = since.Round(0), now.Round(0) // by the clock on the wall, like the alert's
	switch {
	case since.IsZero(), dated.After(now), since.After(now): // the last one: the clock was set back
		return now
	case dated.Before(since):
		return since
	}
	return dated
}

// accept drops alerts that were handled before, which spares the work on them. That none is handled twice is due to the
// commit, which takes each by inserting it. Unless it fails, accept overwrites parsed.
func (p *Pipeline) accept(ctx context.Context, parsed []Accepted) ([]Accepted, error) {
	alerts := make([]*alert.Alert, len(parsed))
	for i, a := range parsed {
		alerts[i] = a.Alert
	}
	known, err := p.deps.Store.Known(ctx, alerts)
	if err != nil {
		return nil, err
	}
	p.inFlight.addKnown(known)
	accepted := parsed[:0]
	for i, a := range parsed {
		first := !known[a.Alert.Key]
		p.report(Arrived{a.Source, a.Alert, first})
		if !first {
			continue
		}
		accepted = append(accepted, a)
		if i < len(parsed)-1 { // a second arrival may follow in the same batch
			known[a.Alert.Key] = true
		}
	}
	p.trackLosses(accepted)
	return accepted, nil
}

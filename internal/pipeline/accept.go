package pipeline

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/wait"
)

// parse reads lines as alerts, on all processors, and leaves out those that are not ours.
func (p *Pipeline) parse(lines []Line) []Accepted {
	parsed := make([]Accepted, len(lines))
	wait.All(len(lines), func(i int) { parsed[i] = p.parseLine(lines[i]) })
	return slices.DeleteFunc(parsed, func(a Accepted) bool { return a.Alert == nil })
}

func (p *Pipeline) parseLine(line Line) Accepted {
	a, err := line.Parsed, error(nil)
	if a == nil {
		a, err = alert.Parse(line.Text)
	}
	switch {
	case errors.Is(err, alert.ErrNotVault):
		if buffer, ok := errors.AsType[alert.Buffer](err); ok {
			p.trackBuffer(buffer)
		}
		p.report(Unrelated{line.Source})
		return Accepted{}
	case err != nil:
		p.report(Refused{line, alert.RefusalOf(err), err})
		return Accepted{}
	}
	if meaning := p.deps.Meaning(a.Rule.ID); meaning != a.Rule.ID {
		a.Rule.ID, a.Rule.MovedTo = meaning, a.Rule.ID
	}
	a.Locate(p.cfg.Declared.ClientOf)
	origin := p.originOf(a)
	if !origin.Foreign() {
		p.setClock(a, origin.Cluster)
	}
	accepted := Accepted{Line: line, Alert: a, Origin: origin}
	if line.Parsed == nil { // of an alert of the past nobody is asked who it was, so nothing presses
		accepted.Rule = p.deps.Rules.MayAct(a, p.cfg.Declared.PlaceOf(a.Record))
	}
	return accepted
}

// originOf finds out whose line an alert is about.
func (p *Pipeline) originOf(a *alert.Alert) config.Origin {
	switch a.Kind {
	case alert.KindOwn:
		return config.Origin{Trust: config.Declared} // the manager's rules have looked at where it came from
	case alert.KindReport:
		return p.cfg.ReportOrigin(a.Agent.ID, a.Location)
	case alert.KindAudit:
		return p.cfg.OriginOf(a.Agent.ID, a.Location, config.SourceAudit)
	case alert.KindOperational:
		return p.cfg.OriginOf(a.Agent.ID, a.Location, config.SourceServer)
	case alert.KindUnread, alert.KindOther:
	}
	return p.cfg.OriginOf(a.Agent.ID, a.Location, "")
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
// commit, which takes each by inserting it.
func (p *Pipeline) accept(ctx context.Context, parsed []Accepted) ([]Accepted, error) {
	alerts := make([]*alert.Alert, len(parsed))
	for i, a := range parsed {
		alerts[i] = a.Alert
	}
	known, err := p.deps.Store.Known(ctx, alerts)
	if err != nil {
		return nil, err
	}
	accepted := make([]Accepted, 0, len(parsed))
	for _, a := range parsed {
		first := !known[a.Alert.Key] && !p.pending.have(a.Alert.Key)
		p.report(Arrived{a.Source, a.Alert, first})
		if first {
			known[a.Alert.Key] = true // a second arrival may be in the same batch
			accepted = append(accepted, a)
		}
	}
	p.trackLosses(accepted)
	return accepted, nil
}

package pipeline

import (
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/observe"
)

// trackLosses hands the lines of the sources to the tracker, our own requests too.
func (p *Pipeline) trackLosses(batch []Accepted) {
	if p.deps.Offline { // there are no statistics of agents to compare the counts with
		return
	}
	now := p.deps.Now()
	for i := range batch {
		if a := &batch[i]; a.Trust == config.Declared && a.Cluster != "" && a.Alert.Kind != alert.KindReport {
			p.Losses.Count(a.Cluster, a.Alert, now)
		}
	}
}

// trackBuffer hands on what an agent reports of its buffer, if it sends audit records of a cluster.
func (p *Pipeline) trackBuffer(b alert.Buffer) {
	sends := func(s config.Source) bool {
		return s.Kind == config.SourceAudit && p.cfg.Collects(s, alert.Agent{ID: b.Agent, Name: b.Name})
	}
	for _, cluster := range p.cfg.Clusters {
		if slices.ContainsFunc(cluster.Sources, sends) {
			p.Losses.Buffer(cluster.Name, b)
		}
	}
}

// markIncomplete says of each count that a loss overlaps that the true number may be higher. So it is while a manager is silent.
func (p *Pipeline) markIncomplete(seen *observe.Observations, cluster string, at time.Time) {
	losses := p.Losses.Between(cluster, at.Add(-time.Hour), at)
	if p.deps.Withheld != nil && p.deps.Withheld() {
		losses = append(losses, loss.Loss{From: at, Until: at})
	}
	for _, l := range losses {
		mark := func(span *observe.Span, length time.Duration) {
			span.AtLeast = span.AtLeast || l.Overlaps(at.Add(-length), at)
		}
		mark(&seen.Last1m, time.Minute)
		mark(&seen.Last5m, 5*time.Minute)
		mark(&seen.Last10m, 10*time.Minute)
		mark(&seen.Last1h, time.Hour)
		mark(&seen.Session.Last1m, time.Minute)
		mark(&seen.Session.Last5m, 5*time.Minute)
		mark(&seen.Session.Last10m, 10*time.Minute)
		mark(&seen.Session.Last1h, time.Hour)
		seen.AtLeast = seen.Last1m.AtLeast
	}
}

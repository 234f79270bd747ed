package metrics

import (
	"context"
	"errors"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/wazuh/source"
)

// counted counts what became of a line.
func (m *Metrics) counted(source, outcome string) {
	m.lines.WithLabelValues(sourceLabel(source), outcome).Inc()
}

func (m *Metrics) lineRefused(r source.Rejected) {
	m.counted(r.Source, "refused")
	m.refused.WithLabelValues(string(r.Reason)).Inc()
}

func (m *Metrics) arrived(a pipeline.Arrived) {
	outcome := "duplicate"
	if a.First {
		outcome = "accepted"
	}
	m.counted(a.Source, outcome)
}

// decided counts an alert's identity and decision, and how long both took from the alert's own time.
func (m *Metrics) decided(d *pipeline.Decided) {
	m.rungs.WithLabelValues(d.Identity.Rung.String()).Inc()
	m.reasons.WithLabelValues(reasonLabel(d.Identity.Why)).Inc()
	m.decisions.WithLabelValues(d.Decision.Action.String()).Inc()
	for _, held := range d.Decision.Held {
		m.held.WithLabelValues(held.Guard).Inc()
	}
	if d.Folded {
		m.folded.Inc()
	}
	if d.Decision.Undone != "" {
		m.held.WithLabelValues(escalation.NoResponder).Inc()
	}
	m.observeLatency("decided", d.Alert.Timestamp, d.Input.Now)
}

// seenAgain counts an event that was met again in alerts.json, and how long that took from its alert's own time.
func (m *Metrics) seenAgain(s pipeline.Seen) {
	if about, ok := m.alertTimes.take(s.ID); ok {
		m.seen.Inc()
		m.observeLatency("seen", about, s.At)
	}
}

func (m *Metrics) kept(k pipeline.CommitResult) {
	if errors.Is(k.Err, context.Canceled) {
		return // the daemon ends
	}
	outcome := "kept"
	if k.Err != nil {
		outcome = "failed"
	} else {
		m.commit.Observe(k.Took.Seconds())
	}
	m.batches.WithLabelValues(outcome).Inc()
}

package metrics

import (
	"custom-vault/internal/notify"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/wazuh/source"
)

// Report is a report.Func. It counts what it knows.
func (m *Metrics) Report(what any) {
	m.reportPipeline(what)
	m.reportPublisher(what)
	m.reportResponder(what)
}

func (m *Metrics) reportPipeline(what any) {
	switch what := what.(type) {
	case source.Rejected:
		m.lineRefused(what)
	case pipeline.Unrelated:
		m.counted(what.Source, "not-ours")
	case pipeline.Foreign:
		m.counted(what.Source, "foreign")
	case pipeline.Arrived:
		m.arrived(what)
	case pipeline.Screened:
		m.verdicts.WithLabelValues(string(what.Verdict)).Inc()
	case *pipeline.Decided:
		m.decided(what)
	case pipeline.Published:
		m.events.WithLabelValues(string(what.Kind)).Inc()
		m.alertTimes.put(what.ID, what.AlertTime)
	case pipeline.Seen:
		m.seenAgain(what)
	case source.Gap:
		m.gaps.WithLabelValues(sourceLabel(what.Source), what.Reason).Inc()
	case pipeline.Dated:
		m.ahead.Inc()
	case pipeline.Dropped:
		m.dropped.Add(float64(what.Alerts))
	case pipeline.CommitResult:
		m.kept(what)
	}
}

func (m *Metrics) reportPublisher(what any) {
	switch what := what.(type) {
	case publish.Sent:
		m.sentEvent(what)
	case publish.GivenUp:
		m.gaveUp(what)
	case publish.GaveUpOld:
		m.faults.WithLabelValues(string(what.To), string(what.Loss)).Add(float64(what.Events))
	case notify.Attempt:
		m.notifications.WithLabelValues(string(what.To), string(what.Outcome)).Inc()
	case publish.Refused:
		m.wasRefused(what)
	case publish.OutboxFailed:
		m.outboxFailed.WithLabelValues(string(what.To)).Inc()
	}
}

func (m *Metrics) reportResponder(what any) {
	switch what := what.(type) {
	case response.Held:
		m.plans.WithLabelValues("held").Inc()
	case response.Began:
		m.plans.WithLabelValues("dispatched").Inc()
	case response.Ended:
		m.plans.WithLabelValues(what.Outcome).Inc()
	case response.Enabled:
		m.lockouts.WithLabelValues(what.How).Inc()
	case response.Carried:
		m.deliveries.WithLabelValues(what.Receipt.Reason).Inc()
	}
}

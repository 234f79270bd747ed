package metrics

import (
	"errors"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/notify/publish"
)

func (m *Metrics) sentEvent(s publish.Sent) {
	m.sent.WithLabelValues(string(s.To)).Inc()
	if s.Row.Attempts > 0 {
		m.resent.WithLabelValues(string(s.To)).Inc()
	} else if s.To != event.Analysisd {
		return // only what analysisd gets is seen again, and measured
	} else if about, ok := m.alertTimes.get(s.Row.EventID); ok {
		m.observeLatency("sent", about, s.At)
	}
}

// Notifies makes the counters of destinations besides Wazuh, at zero.
func (m *Metrics) Notifies(destinations ...string) {
	for _, to := range destinations {
		m.sent.WithLabelValues(to)
		m.resent.WithLabelValues(to)
		m.outboxFailed.WithLabelValues(to)
		for _, loss := range event.Losses() {
			m.faults.WithLabelValues(to, string(loss))
		}
		for _, outcome := range notify.Outcomes() {
			m.notifications.WithLabelValues(to, string(outcome))
		}
	}
}

func (m *Metrics) gaveUp(g publish.GivenUp) {
	m.faults.WithLabelValues(string(g.To), string(g.Loss)).Inc()
	if g.To == event.Analysisd {
		m.alertTimes.take(g.Row.EventID)
	}
}

func (m *Metrics) wasRefused(r publish.Refused) {
	var refused *analysisd.SendError
	if !errors.As(r.Err, &refused) {
		return // another destination
	}
	m.refusals.WithLabelValues(string(refused.Refusal)).Inc()
}

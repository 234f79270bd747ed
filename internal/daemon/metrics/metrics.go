// Package metrics counts what the daemon does, for Prometheus, in a registry of its own. Every label has a closed set
// of values, all of which are there at zero from the start: names of the configuration (clusters) and words of the
// program (reasons, kinds, states), never anything that an alert carries.
package metrics

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/identity"
)

// Metrics counts. Its methods are safe for concurrent use and do not block.
type Metrics struct {
	registry   *prometheus.Registry
	now        func() time.Time
	arrivals   *arrivals
	alertTimes *alertTimes
	unread     notUnderstood

	lines, refused, arrivalCounts, verdicts, rungs, reasons, decisions, held, events, gaps                             *prometheus.CounterVec
	batches, faults, refusals, plans, lockouts, deliveries, pruned, reloads, sent, resent, outboxFailed, notifications *prometheus.CounterVec
	commit                                                                                                             prometheus.Histogram
	latency                                                                                                            *prometheus.HistogramVec
	seen, dropped, ahead                                                                                               prometheus.Counter

	mu      sync.Mutex
	failing string
	outage  socketOutage
}

// New makes metrics. now may be nil.
func New(version string, now func() time.Time) *Metrics {
	if now == nil {
		now = time.Now
	}
	m := &Metrics{registry: prometheus.NewRegistry(), now: now, alertTimes: newAlertTimes()}
	m.declare()
	m.arrivals = newArrivals(func(name string) { m.arrivalCounts.WithLabelValues(name).Inc() })
	info := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "custom_vault_build_info", Help: "Always 1. The label says which version runs.",
	}, []string{"version"})
	info.WithLabelValues(version).Set(1)
	m.registry.MustRegister(info, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// RegisterStanding adds the gauges that come from the daemon's facts, which are asked for at each reading.
func (m *Metrics) RegisterStanding(facts func(context.Context) health.Standing, faults func() []health.Fault) {
	m.registry.MustRegister(&factsCollector{facts: facts, faults: faults})
}

// Handler serves the metrics in Prometheus' formats.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{MaxRequestsInFlight: 2, Timeout: 10 * time.Second})
}

// AddStanding fills in what the metrics alone know of the daemon's state.
func (m *Metrics) AddStanding(f *health.Standing) {
	f.Arrivals = m.arrivals.recent(f.At)
	f.Unread = m.unread.recent(f.At)
	m.mu.Lock()
	defer m.mu.Unlock()
	f.StoreFailing = m.failing
	f.Away, f.AwaySince = m.outage.why, m.outage.since
}

// Pruned counts rows of the store.
func (m *Metrics) Pruned(table string, rows int) {
	m.pruned.WithLabelValues(table).Add(float64(rows))
}

// Reloaded counts an attempt to read the configuration anew.
func (m *Metrics) Reloaded(ok bool) {
	outcome := "refused"
	if ok {
		outcome = "applied"
	}
	m.reloads.WithLabelValues(outcome).Inc()
}

// observeLatency observes a time since an alert's own, which an alert may lack.
func (m *Metrics) observeLatency(until string, from, to time.Time) {
	if !from.IsZero() {
		m.latency.WithLabelValues(until).Observe(max(0, to.Sub(from).Seconds()))
	}
}

func sourceLabel(source string) string {
	if source == "alerts" || source == "journal" {
		return source
	}
	return "command"
}

func reasonLabel(why identity.Reason) string {
	if why == identity.ReasonNone {
		return "none"
	}
	return string(why)
}

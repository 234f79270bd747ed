// Package metrics counts what the daemon does, for Prometheus, in a registry of its own. Every label has a closed set
// of values, all of which are there at zero from the start: names of the configuration (clusters) and words of the
// program (reasons, kinds, states), never anything that an alert carries.
package metrics

import (
	"context"
	"net/http"
	"slices"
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
	alertTimes *alertTimes

	lines, refused, arrivalCounts, verdicts, rungs, reasons, decisions, held, events, gaps                             *prometheus.CounterVec
	batches, faults, refusals, plans, lockouts, deliveries, pruned, reloads, sent, resent, outboxFailed, notifications *prometheus.CounterVec
	commit                                                                                                             prometheus.Histogram
	latency                                                                                                            *prometheus.HistogramVec
	seen, dropped, ahead, folded                                                                                       prometheus.Counter
}

// New makes metrics. now may be nil.
func New(version string, now func() time.Time) *Metrics {
	if now == nil {
		now = time.Now
	}
	m := &Metrics{registry: prometheus.NewRegistry(), now: now, alertTimes: newAlertTimes()}
	m.declare()
	info := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "custom_vault_build_info", Help: "Always 1. The label says which version runs.",
	}, []string{"version"})
	info.WithLabelValues(version).Set(1)
	m.registry.MustRegister(info, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// RegisterGauges adds the gauges. snapshot and faults are called at each scrape.
func (m *Metrics) RegisterGauges(snapshot func(context.Context) Snapshot, faults func() []health.Fault) {
	m.registry.MustRegister(&factsCollector{facts: snapshot, faults: faults})
}

// Handler serves the metrics in Prometheus' formats.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{MaxRequestsInFlight: 2, Timeout: 10 * time.Second})
}

// Arrived counts a line by the sources that delivered it: one of watch.ArrivalNames.
func (m *Metrics) Arrived(ways string) { m.arrivalCounts.WithLabelValues(ways).Inc() }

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
	if slices.Contains(sources(), source) {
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

package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/directcarrier"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/scaler"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

const namespace = "custom_vault"

// declare makes every metric, with every value of its labels at zero.
func (m *Metrics) declare() {
	m.lines = m.counter("lines_total", "Lines that the daemon has read, by the file that they came from and by what became of them.",
		label{"source", sources()}, label{"outcome", []string{"accepted", "duplicate", "refused", "not-ours", "foreign"}})
	m.refused = m.counter("lines_refused_total", "Lines that the daemon could not read as an alert.", label{"reason", labelValues(alert.Refusals())})
	m.arrivalCounts = m.counter("lines_ways_total", "Alerts that came from alerts.json, from the hook's journal, or from both. An alert is counted two minutes after it first came, or sooner while more than 50,000 alerts wait for that.",
		label{"ways", watch.ArrivalNames[:]})
	m.gaps = m.counter("gaps_total", "Places in alerts.json or the hook's journal where alerts were lost before the daemon could read them.",
		label{"source", []string{source.Alerts, source.Journal}}, label{"reason", labelValues(source.GapReasons())})
	m.verdicts = m.counter("verdicts_total", "Alerts by what they show. foreign: something that custom-vault did not do; echo: an event of custom-vault; lookup: a request of the daemon to Vault; peer: a request of another manager's daemon; suspect: a request with the daemon's token that the daemon may not have made; stranger: a request with another token that has the same policy.", label{"verdict", labelValues(screen.Verdicts())})
	m.rungs = m.counter("identities_total", "Decided alerts, by the way in which the daemon found out who acted (docs/identity.md).", label{"rung", rungs()})
	m.reasons = m.counter("identity_reasons_total", "Decided alerts, by the reason why it is not certain who acted.", label{"reason", reasons()})
	m.dropped = m.plain("late_dropped_total", "Alerts for which Vault was not asked again who acted, because too many alerts waited for that.")
	m.ahead = m.plain("records_ahead_total", "Audit records with a time in the future. The daemon does not count them.")
	m.decisions = m.counter("decisions_total", "Decided alerts, by the action that was taken.", label{"action", actions()})
	m.held = m.counter("held_total", "Actions that a guard held back. If several guards hold one action, each of them counts it.", label{"guard", guards()})
	m.events = m.counter("events_total", "Events that the daemon has made. Events about responses are not among them: see custom_vault_responses_total.",
		label{"kind", labelValues(slices.DeleteFunc(event.Kinds(), func(k event.Kind) bool { return k == event.KindResponse }))})
	m.folded = m.plain("events_folded_total", "Alerts that got no event of their own, because they repeat an earlier one.")
	m.batches = m.counter("batches_total", "Attempts to write a batch of alerts to the store. The daemon repeats a failed attempt.", label{"outcome", []string{"kept", "failed"}})
	m.commit = prometheus.NewHistogram(prometheus.HistogramOpts{
		Namespace: namespace, Name: "commit_seconds", Help: "Time that it took to write a batch of alerts to the store.",
		Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 5},
	})
	m.registry.MustRegister(m.commit)
	m.latency = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Namespace: namespace, Name: "latency_seconds", Help: "Time from the timestamp of an alert until the daemon decided about it, first sent its event, and found the event in alerts.json. Alerts from before a start of the daemon are not measured to the end.",
		Buckets: []float64{.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600},
	}, []string{"until"})
	m.registry.MustRegister(m.latency)
	for _, until := range []string{"decided", "sent", "seen"} {
		m.latency.WithLabelValues(until)
	}
	destinations := label{"destination", labelValues(event.Destinations())}
	m.sent = m.counter("events_sent_total", "Events that were sent to a destination. Each repeat counts.", destinations)
	m.resent = m.counter("events_resent_total", "Events that were sent again, because nothing showed in time that they had arrived.", destinations)
	m.seen = m.plain("events_seen_total", "Events that the daemon has sent since it started, and has found in alerts.json.")
	m.faults = m.counter("event_faults_total", "Events that the daemon has stopped sending, because they could not be delivered.", destinations, label{"fault", labelValues(event.Losses())})
	m.notifications = m.counter("notifications_total", "Messages to the destinations in notify, by what became of them. Each repeat counts.", label{"destination", nil}, label{"outcome", nil})
	m.refusals = m.counter("socket_refusals_total", "Attempts to send an event that analysisd's socket refused.", label{"refusal", labelValues(analysisd.Refusals())})
	m.outboxFailed = m.counter("outbox_failures_total", "Failed attempts to read or update the events that wait in the store. The daemon repeats them.", destinations)
	m.plans = m.counter("responses_total", "Responses that began (dispatched), and how they ended. A held response never began.", label{"state", []string{"dispatched", "closed", "partly", "failed", "cancelled", "held"}})
	m.lockouts = m.counter("disabled_ended_total", "Entities that the daemon had disabled, by how that has ended.", label{"how", response.HoldEnds()})
	m.deliveries = m.counter("deliveries_total", "Commands, by the response of the Wazuh API, of a node's service or of Kubernetes.",
		label{"reason", slices.Concat(activeresponse.Reasons(), directcarrier.Reasons(), scaler.Reasons())})
	m.pruned = m.counter("forgotten_rows_total", "Old rows that the daemon has deleted from the store.", label{"table", store.Tables()})
	m.reloads = m.counter("reloads_total", "Attempts to reload the configuration.", label{"outcome", []string{"applied", "refused"}})
}

// label is the name of a label with all its values.
type label struct {
	name   string
	values []string
}

// counter registers a counter and initialises every combination of its labels.
func (m *Metrics) counter(name, help string, labels ...label) *prometheus.CounterVec {
	names := make([]string, len(labels))
	for i, l := range labels {
		names[i] = l.name
	}
	c := prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help}, names)
	m.registry.MustRegister(c)
	values := make([]string, len(labels))
	var fill func(i int)
	fill = func(i int) {
		if i == len(labels) {
			c.WithLabelValues(values...)
			return
		}
		for _, value := range labels[i].values {
			values[i] = value
			fill(i + 1)
		}
	}
	fill(0)
	return c
}

func (m *Metrics) plain(name, help string) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help})
	m.registry.MustRegister(c)
	return c
}

func labelValues[T ~string](of []T) []string {
	list := make([]string, len(of))
	for i, word := range of {
		list[i] = string(word)
	}
	return list
}

func sources() []string { return []string{source.Alerts, source.Journal, inbox.Name, "command"} }

func rungs() []string {
	var list []string
	for rung := identity.RungNone; rung <= identity.RungNobody; rung++ {
		list = append(list, rung.String())
	}
	return list
}

func reasons() []string {
	list := []string{"none"}
	for _, reason := range identity.Reasons() {
		list = append(list, string(reason))
	}
	return list
}

func actions() []string {
	var list []string
	for action := escalation.Record; action <= escalation.Seal; action++ {
		list = append(list, action.String())
	}
	return list
}

func guards() []string {
	list := []string{escalation.NoResponder}
	for _, guard := range escalation.Guards() {
		list = append(list, guard.Name)
	}
	return list
}

package metrics

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/budget"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Snapshot is the daemon's state at one moment, for the gauges and for enrich status.
type Snapshot struct {
	At         time.Time
	Sources    []Source
	Audit      map[string]Audit // by cluster
	Suspects   int
	Modes      map[string]string // by action
	Unaccepted []string          // rules
	Budget     budget.Status
	Store      store.Backlog
	Receivers  map[string]notify.State  // by name
	Clusters   []Cluster                // that we have a token for
	Clocks     map[string]time.Duration // by cluster: how far its worst node runs ahead
}

// Audit is how complete the audit stream of a cluster is.
type Audit struct {
	Gaps       int // within the last 24 hours
	Unmeasured int // agents
}

func auditGaps() gauge {
	return gauge{"audit_gaps", "Gaps in the audit stream within the last 24 hours.", []string{"cluster"}, prometheus.GaugeValue}
}

func auditUnmeasured() gauge {
	return gauge{"audit_unmeasured_agents", "Agents whose lost audit records cannot be counted.", []string{"cluster"}, prometheus.GaugeValue}
}

// Source is a source of alerts.
type Source struct {
	Name   string
	Unread int64 // bytes behind the committed cursor
}

// Cluster is a Vault cluster that is asked who acted.
type Cluster struct {
	conn.Status
	Cached, Indexed int           // accessors with a cached answer; known hashes of accessors
	Trip            time.Duration // of the last test of the alarm chain
}

// factsCollector is a prometheus.Collector of the daemon's facts of this moment.
type factsCollector struct {
	facts  func(context.Context) Snapshot
	faults func() []health.Fault
}

// factsTime bounds the gathering of facts for one reading.
const factsTime = 5 * time.Second

// gauge is one of the metrics that come from facts.
type gauge struct {
	name, help string
	labels     []string
	kind       prometheus.ValueType
}

func (g gauge) desc() *prometheus.Desc {
	return prometheus.NewDesc(namespace+"_"+g.name, g.help, g.labels, nil)
}

func unread() gauge {
	return gauge{"unread_bytes", "Bytes that the daemon has not read yet, or not stored.", []string{"source"}, prometheus.GaugeValue}
}

func suspects() gauge {
	return gauge{"suspects_waiting", "Requests with the daemon's Vault token that the daemon may not have made. It decides after 30 seconds.", nil, prometheus.GaugeValue}
}

func outboxEvents() gauge {
	return gauge{"outbox_events", "Events in the store: not sent yet (pending), sent and not yet found in alerts.json (sent), given up (fault).", []string{"destination", "state"}, prometheus.GaugeValue}
}

func outboxAge() gauge {
	return gauge{"outbox_oldest_seconds", "Age of the oldest event in this state; 0 if there is none.", []string{"destination", "state"}, prometheus.GaugeValue}
}

func notified() gauge {
	return gauge{"notify_last_success_timestamp_seconds", "Time at which a destination in notify last took a message, in Unix seconds. 0 if it has taken none since the daemon started.", []string{"destination"}, prometheus.GaugeValue}
}

func notifyFailing() gauge {
	return gauge{"notify_failing", "1 while a destination in notify does not take messages, else 0.", []string{"destination"}, prometheus.GaugeValue}
}

func notificationBudget() gauge {
	return gauge{"notification_budget", "Notifications of this day (UTC): how many publish.notifications_per_day allows (0: any number), how many of them are used, and how many events it has held back.", []string{"state"}, prometheus.GaugeValue}
}

func responses() gauge {
	return gauge{"responses_open", "Responses that wait to begin, and responses that are running.", []string{"state"}, prometheus.GaugeValue}
}

func responseMode() gauge {
	const help = "1 for the mode that a response is in, else 0. With decide.observe_only every response is off."
	return gauge{"response_mode", help, []string{"action", "mode"}, prometheus.GaugeValue}
}

func rulesUnaccepted() gauge {
	return gauge{"rules_unaccepted", "Responding rules that only page until enrich rules accept.", nil, prometheus.GaugeValue}
}

func responsesAge() gauge {
	return gauge{"responses_oldest_seconds", "Age of the oldest response in this state; 0 if there is none.", []string{"state"}, prometheus.GaugeValue}
}

func storeBytes() gauge {
	return gauge{"store_bytes", "Bytes of the store's database that are in use.", nil, prometheus.GaugeValue}
}

func fault() gauge {
	return gauge{"faults", "Health checks that are failing, by their code. enrich status may show one up to a minute earlier.",
		[]string{"code", "severity"}, prometheus.GaugeValue}
}

func tokenValid() gauge {
	return gauge{"vault_token_valid", "1 while Vault accepts the daemon's token, else 0.", []string{"cluster"}, prometheus.GaugeValue}
}

func tokenExpires() gauge {
	return gauge{"vault_token_expires_timestamp_seconds", "Time at which the daemon's Vault token ends, in Unix seconds. 0 if it never ends, or if that is not known.", []string{"cluster"}, prometheus.GaugeValue}
}

func calls() gauge {
	return gauge{"vault_calls_total", "Requests that the daemon has sent to Vault, by the kind of path.", []string{"cluster", "path"}, prometheus.CounterValue}
}

func failures() gauge {
	return gauge{"vault_failures_total", "Requests of the daemon to Vault that failed.", []string{"cluster", "failure"}, prometheus.CounterValue}
}

func nodesAway() gauge {
	return gauge{"vault_nodes_away", "Nodes that the daemon does not ask for a while, because they did not answer.", []string{"cluster"}, prometheus.GaugeValue}
}

func clockAhead() gauge {
	return gauge{"vault_clock_ahead_seconds", "Difference between the clocks of Vault and of this machine, for the node that differs most. It is negative if Vault's clock is behind.", []string{"cluster"}, prometheus.GaugeValue}
}

func cached() gauge {
	return gauge{"vault_cached_accessors", "Accessors for which the daemon remembers an answer of Vault.", []string{"cluster"}, prometheus.GaugeValue}
}

func indexed() gauge {
	return gauge{"vault_indexed_hashes", "Hashed accessors for which the daemon knows the accessor.", []string{"cluster"}, prometheus.GaugeValue}
}

func auditTrip() gauge {
	return gauge{"audit_trip_seconds", "Time that a request of the daemon took to come back through Vault's audit log, the agent and alerts.json. 0 if none has come back since the daemon started.", []string{"cluster"}, prometheus.GaugeValue}
}

func gauges() []gauge {
	return []gauge{
		auditGaps(), auditUnmeasured(),
		auditTrip(), notificationBudget(), responseMode(), rulesUnaccepted(),
		unread(), suspects(), outboxEvents(), outboxAge(), responses(), responsesAge(), storeBytes(), fault(),
		tokenValid(), tokenExpires(), calls(), failures(), nodesAway(), cached(), indexed(), clockAhead(), notified(), notifyFailing(),
	}
}

// Describe implements prometheus.Collector.
func (s *factsCollector) Describe(descs chan<- *prometheus.Desc) {
	for _, g := range gauges() {
		descs <- g.desc()
	}
}

// Collect implements prometheus.Collector.
func (s *factsCollector) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), factsTime)
	defer cancel()
	f := s.facts(ctx)
	show := func(g gauge, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(g.desc(), g.kind, value, labels...)
	}
	age := func(since time.Time) float64 {
		if since.IsZero() {
			return 0
		}
		return max(0, f.At.Sub(since).Seconds())
	}
	for _, source := range f.Sources {
		show(unread(), float64(source.Unread), source.Name)
	}
	collectModes(f.Modes, show)
	show(rulesUnaccepted(), float64(len(f.Unaccepted)))
	show(suspects(), float64(f.Suspects))
	show(notificationBudget(), float64(f.Budget.PerDay), "allowed")
	show(notificationBudget(), float64(f.Budget.Used), "used")
	show(notificationBudget(), float64(f.Budget.Held), "held")
	for _, to := range event.Destinations() {
		collectEvents(to, f.Store.Events[to], age, show)
	}
	for to, events := range f.Store.Events { // one that is no destination any more, and still has events
		if !slices.Contains(event.Destinations(), to) {
			collectEvents(to, events, age, show)
		}
	}
	for name, state := range f.Receivers {
		collectReceiver(name, state, show)
	}
	show(responses(), float64(f.Store.Waiting), "waiting")
	show(responses(), float64(f.Store.Running), "running")
	show(responsesAge(), age(f.Store.OldestWaiting), "waiting")
	show(responsesAge(), age(f.Store.OldestRunning), "running")
	show(storeBytes(), float64(f.Store.Bytes))
	for _, cluster := range f.Clusters {
		collectCluster(cluster, show)
	}
	for cluster, audit := range f.Audit {
		show(auditGaps(), float64(audit.Gaps), cluster)
		show(auditUnmeasured(), float64(audit.Unmeasured), cluster)
	}
	for cluster, ahead := range f.Clocks {
		show(clockAhead(), ahead.Seconds(), cluster)
	}
	counts := make(map[catalog.Code]int)
	for _, f := range s.faults() {
		counts[f.Code]++
	}
	for _, kind := range catalog.Faults() {
		show(fault(), float64(counts[kind.Code]), string(kind.Code), string(kind.Severity))
	}
}

func collectEvents(to event.Destination, events event.Queue, age func(time.Time) float64, show func(g gauge, value float64, labels ...string)) {
	show(outboxEvents(), float64(events.Pending), string(to), "pending")
	show(outboxEvents(), float64(events.Sent), string(to), "sent")
	show(outboxEvents(), float64(events.Faults), string(to), "fault")
	show(outboxAge(), age(events.OldestPending), string(to), "pending")
	show(outboxAge(), age(events.OldestSent), string(to), "sent")
}

func collectModes(modes map[string]string, show func(g gauge, value float64, labels ...string)) {
	for _, action := range []string{"revoke", "disable", "seal"} {
		for _, mode := range []string{"off", "observe", "approve", "armed"} {
			value := 0.0
			if modes[action] == mode {
				value = 1
			}
			show(responseMode(), value, action, mode)
		}
	}
}

func collectReceiver(name string, r notify.State, show func(g gauge, value float64, labels ...string)) {
	last, failing := 0.0, 0.0
	if !r.LastSuccess.IsZero() {
		last = float64(r.LastSuccess.Unix())
	}
	if r.Failure != nil {
		failing = 1
	}
	show(notified(), last, name)
	show(notifyFailing(), failing, name)
}

func collectCluster(cluster Cluster, show func(g gauge, value float64, labels ...string)) {
	valid, expires := 0.0, 0.0
	if cluster.Token.Valid && cluster.Token.Tried {
		valid = 1
	}
	if !cluster.Token.Expires.IsZero() {
		expires = float64(cluster.Token.Expires.Unix())
	}
	show(auditTrip(), cluster.Trip.Seconds(), cluster.Name)
	show(tokenValid(), valid, cluster.Name)
	show(tokenExpires(), expires, cluster.Name)
	paths := maps.Clone(cluster.Stats.Calls) // those asked so far; the login's has the name of a mount in it
	if paths == nil {
		paths = make(map[string]int64)
	}
	for _, path := range vaultcluster.Paths() {
		paths[path] += 0
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		show(calls(), float64(paths[path]), cluster.Name, path)
	}
	for _, failure := range vaultclient.Failures() {
		show(failures(), float64(cluster.Stats.Failures[failure]), cluster.Name, string(failure))
	}
	show(nodesAway(), float64(cluster.Stats.Open), cluster.Name)
	show(cached(), float64(cluster.Cached), cluster.Name)
	show(indexed(), float64(cluster.Indexed), cluster.Name)
}

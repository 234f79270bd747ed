package watch

import (
	"maps"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Records follows the audit records that are dated ahead, have no time, or are not understood. Its keys are clusters
// and agents of the configuration. It is safe for concurrent use.
type Records struct {
	mu      sync.Mutex
	ahead   map[sender]aheadRecord
	undated map[sender]time.Time
	unknown map[clusterHour]int
}

type sender struct {
	cluster string
	agent   wazuh.AgentID
}

type aheadRecord struct {
	sender
	by time.Duration
	at time.Time
}

type clusterHour struct {
	cluster string
	hour    time.Time
}

// datingFor is how long a wrong or missing time is reported: records with a right one may come in between.
const datingFor = time.Hour

// NewRecords knows of none.
func NewRecords() *Records {
	return &Records{ahead: make(map[sender]aheadRecord), undated: make(map[sender]time.Time), unknown: make(map[clusterHour]int)}
}

// Ahead notes a record from the future.
func (w *Records) Ahead(cluster string, agent wazuh.AgentID, by time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ahead[sender{cluster, agent}] = aheadRecord{sender{cluster, agent}, by, time.Now()}
}

// Undated notes a record without a time.
func (w *Records) Undated(cluster string, agent wazuh.AgentID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.undated[sender{cluster, agent}] = time.Now()
}

// Note counts an alert if it is a line of a cluster's sources that was not understood.
func (w *Records) Note(a *alert.Alert, from config.Origin) {
	if a.Kind == alert.KindUnread && from.Trust == config.Declared {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.unknown[clusterHour{from.Cluster, time.Now().Truncate(time.Hour)}]++
	}
}

// Report adds the faults of the records. What came before a restart is not known, so its faults stay for their full
// time.
func (w *Records) Report(r *catalog.Report, clusters []config.Cluster) {
	w.mu.Lock()
	defer w.mu.Unlock()
	young := r.Now.Sub(r.Started) < datingFor
	for _, cluster := range clusters {
		var worst aheadRecord
		for _, a := range w.ahead {
			if a.cluster == cluster.Name && r.Now.Sub(a.at) < datingFor && a.by > worst.by {
				worst = a
			}
		}
		if worst.by > 0 {
			r.Add(catalog.RecordsAhead, cluster.Name,
				"audit records of cluster %s from agent %s are dated %s ahead of this machine's clock, the last at %s; they lead to no response",
				cluster.Name, worst.agent, worst.by.Round(time.Second), catalog.Stamp(worst.at))
		} else if young {
			r.Undecided(cluster.Name, catalog.RecordsAhead)
		}
	}
	for from, at := range w.undated {
		if r.Now.Sub(at) < datingFor {
			r.Add(catalog.RecordsUndated, catalog.OfAgent(from.agent), "audit records of cluster %s from agent %s have no key time: "+
				"a log shipper has taken it out. They are counted by the time of the alert", from.cluster, from.agent)
		}
	}
	if young {
		r.Undecided(catalog.Any, catalog.RecordsUndated)
	}
	maps.DeleteFunc(w.unknown, func(of clusterHour, _ int) bool { return !r.Recent(of.hour) })
	sums := make(map[string]int)
	for of, lines := range w.unknown {
		sums[of.cluster] += lines
	}
	for cluster, lines := range sums {
		r.Add(catalog.NotUnderstood, cluster, "%s in the logs of cluster %s could not be understood", display.Count(lines, "line"), cluster)
	}
	if r.Recent(r.Started) {
		r.Undecided(catalog.Any, catalog.NotUnderstood)
	}
}

// ReportLosses adds the newest loss of each agent. losses are the oldest first.
func ReportLosses(r *catalog.Report, losses []loss.Loss) {
	for _, l := range slices.Backward(losses) {
		if of := catalog.OfAgent(l.Agent); !r.Has(catalog.RecordsLost, of) {
			r.Add(catalog.RecordsLost, of, "cluster %s: %s", l.Cluster, l).Since = l.From
		}
	}
}

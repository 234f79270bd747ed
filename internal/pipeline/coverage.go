package pipeline

import (
	"cmp"
	"sync"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/store"
)

// MemoryOfCoverage is the kind under which the store keeps what the records of a cluster contain.
const MemoryOfCoverage = "coverage"

// meters holds the coverage of each cluster. It is safe for concurrent use.
type meters struct {
	mu        sync.Mutex
	byCluster map[string]*meter
	kept      time.Time // when they were last stored
}

type meter struct {
	coverage.Meter
	changed bool // since it was stored
}

// of needs the lock.
func (m *meters) of(cluster string) *meter {
	found := m.byCluster[cluster]
	if found == nil {
		if m.byCluster == nil {
			m.byCluster = make(map[string]*meter)
		}
		found = new(meter)
		m.byCluster[cluster] = found
	}
	return found
}

// measureCoverage counts the record of an alert that is decided for the first time.
func (p *Pipeline) measureCoverage(d *Decided, now time.Time) {
	if d.Alert.Record == nil || d.Foreign() {
		return
	}
	p.meters.mu.Lock()
	defer p.meters.mu.Unlock()
	m := p.meters.of(d.Cluster)
	m.Add(d.Alert, now)
	m.changed = true
}

// addCoverage stores the meters that have changed, unless they were stored less than minAge ago.
func (p *Pipeline) addCoverage(c *store.Commit, minAge time.Duration) {
	if p.discards() {
		return
	}
	p.meters.mu.Lock()
	defer p.meters.mu.Unlock()
	if p.meters.kept.IsZero() {
		p.meters.kept = c.At
	}
	if c.At.Sub(p.meters.kept).Abs() < minAge {
		return
	}
	p.meters.kept = c.At
	for cluster, m := range p.meters.byCluster {
		if m.changed {
			c.Memories = append(c.Memories, store.Memory{Kind: MemoryOfCoverage, Cluster: cluster, Last: c.At, Detail: string(m.Encode())})
			m.changed = false
		}
	}
}

// RestoreCoverage takes up stored rows. A row that cannot be read is left out, and named in unread.
func (m *Memory) RestoreCoverage(rows []store.Memory) (unread error) {
	m.meters.mu.Lock()
	defer m.meters.mu.Unlock()
	for _, row := range rows {
		restored, err := coverage.Decode([]byte(row.Detail))
		if err != nil {
			unread = cmp.Or(unread, err)
			continue
		}
		m.meters.of(row.Cluster).Meter = *restored
	}
	return unread
}

// Lacks returns the signals that a cluster is missing. The caller gives the name and the gaps of site, and learning is the
// progress of the baselines. It is safe for concurrent use.
func (m *Memory) Lacks(cluster string, site coverage.Site, learning []baseline.Progress) []coverage.Lack {
	for _, progress := range learning {
		if progress.Cluster == cluster {
			site.DaysLearned = progress.Days
			site.Learned = progress.Ready
		}
	}
	m.meters.mu.Lock()
	defer m.meters.mu.Unlock()
	return m.meters.of(cluster).Lacks(site)
}

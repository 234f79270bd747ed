package daemon

import (
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/coverage"
)

// gapsCountFor is how long lost records count as a lack.
const gapsCountFor = 24 * time.Hour

// lacks returns the signals that the configured clusters are missing.
func (inst *instance) lacks(learning []baseline.Progress, now time.Time) []coverage.Lack {
	lacks := []coverage.Lack{}
	for _, cluster := range inst.cfg.Clusters {
		gaps := inst.memory.Losses.Between(cluster.Name, now.Add(-gapsCountFor), now)
		site := coverage.Site{Cluster: cluster.Name, Gaps: len(gaps)}
		lacks = append(lacks, inst.memory.Lacks(cluster.Name, site, learning)...)
	}
	return lacks
}

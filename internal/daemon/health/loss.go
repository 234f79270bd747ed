package health

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/loss"
)

// assessLosses gives one fault for each agent: its newest loss. Losses are the oldest first.
func assessLosses(losses []loss.Loss, undated []Dating, now time.Time) (found []catalog.Finding) {
	told := make(map[string]bool)
	for i := len(losses) - 1; i >= 0; i-- {
		l := losses[i]
		if of := (Sealer{Agent: string(l.Agent)}).name(); !told[of] {
			told[of] = true
			found = append(found, catalog.Finding{Code: catalog.RecordsLost, Of: of, Since: l.From, Text: fmt.Sprintf("cluster %s: %s", l.Cluster, l)})
		}
	}
	for _, d := range undated {
		if now.Sub(d.At) < aheadFor {
			found = append(found, catalog.Finding{Code: catalog.RecordsUndated, Of: Sealer{Agent: d.Agent}.name(), Text: fmt.Sprintf(
				"audit records of cluster %s from agent %s have no key time: a log shipper has taken it out. They are counted by the time of the alert", d.Cluster, d.Agent)})
		}
	}
	return found
}

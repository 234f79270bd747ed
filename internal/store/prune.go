package store

import (
	"context"
	"fmt"
	"time"
)

// PruneRows is how many rows of one table one step of pruning deletes at most: a matter of milliseconds, so that the
// pipeline, which waits for the same one writer, hardly notices.
const PruneRows = 300

// prunable are the rows that may go once they are older than a time. What is pending, waiting or running is in none of
// these conditions, and the plan and the intent of a budget that still counts are younger than any such time. Plans go
// before their intents, so that no plan is left without the intent that it belongs to.
var prunable = []struct{ table, key, old string }{
	{"alerts", "key", "kept<$1 ORDER BY kept"},
	{"outbox", "event_id, destination", "state IN ('seen', 'fault') AND created<$1 ORDER BY created"},
	{"incidents", "id", "last<$1"},
	{"told", "destination, incident", "last<$1 ORDER BY last"},
	{"memories", "kind, cluster, subject", "last<$1 ORDER BY last"},
	{"offspring", "cluster, parent, child", "at<$1 ORDER BY at"},
	{"disabled", "plan", "ended<>0 AND ended<$1"},
	{"approvals", "id", "state<>'waiting' AND ended<$1"},
	{"plans", "id", "state<>'running' AND ended<$1"},
	{"intents", "id", "state<>'waiting' AND created<$1 AND NOT EXISTS (SELECT 1 FROM plans WHERE plans.intent=intents.id)"},
}

// Tables are the tables that are pruned, for metrics that begin at zero.
func Tables() []string {
	names := make([]string, len(prunable))
	for i, f := range prunable {
		names[i] = f.table
	}
	return names
}

// Prune takes one step in one table: at most PruneRows rows that were done with before a time, the oldest first where
// there are many. Fewer than PruneRows say that nothing so old is left.
func (s *Store) Prune(ctx context.Context, table string, before time.Time) (rows int, err error) {
	for _, f := range prunable {
		if f.table != table {
			continue
		}
		query := fmt.Sprintf(`DELETE FROM %[1]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[1]s WHERE %[3]s LIMIT %[4]d)`, f.table, f.key, f.old, PruneRows)
		err := s.write(ctx, func(w *transaction) error {
			n, err := w.changed(query, millis(before))
			rows = int(n)
			return err
		})
		if err != nil {
			return 0, fmt.Errorf("forget old rows of %s: %w", table, err)
		}
		return rows, nil
	}
	return 0, fmt.Errorf("forget old rows: %q is none of the tables that forget", table)
}

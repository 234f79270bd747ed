package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
)

// PruneRows is how many rows of one table one step of pruning deletes, or a commit's worth more: a matter of
// milliseconds, so that the pipeline, which waits for the same one writer, hardly notices.
const PruneRows = 300

// rowSet is the rows of a table that may go once they are older than a time, $1.
type rowSet struct {
	table, key, old string
	life            time.Duration // 0: Retention.Keep
	usage           bool          // it lives for Retention.UsageKeep
}

// prunable has every table that is pruned. What is pending, waiting or running is in none of these conditions, and the
// plan and the intent of a budget that still counts are younger than any such time. Plans go before their intents, so
// that no plan is left without the intent that it belongs to.
var prunable = []rowSet{
	{table: "trail", key: "kept", old: "kept<$1 ORDER BY kept", life: LookBack},
	{table: "handled", key: "at, hash", old: "kept<$1 ORDER BY kept", life: DedupeWindow},
	{table: "alerts", key: "key", old: "kept<$1 ORDER BY kept"},
	doneEvents,
	{table: "incidents", key: "id", old: "last<$1"},
	{table: "places", key: "address, opened, incident", old: "opened<$1 ORDER BY opened"},
	{table: "asks", key: "incident, action", old: "day<$1", life: tallyLife},
	{table: "tallies", key: "day, action, rule, fate, verdict", old: "day<$1", life: tallyLife},
	{table: "told", key: "destination, incident", old: "last<$1 ORDER BY last"},
	{table: "memories", key: "kind, cluster, subject", old: "last<$1 ORDER BY last"},
	allOffspring,
	allUses,
	{table: "usage", key: "cluster, kind, path, op, subject", old: "last<$1 ORDER BY last", usage: true},
	{table: "usage_identities", key: "cluster, subject", old: "last<$1 ORDER BY last", usage: true},
	{table: "usage_spans", key: "cluster, origin, first", old: "last<$1", usage: true},
	{table: "secret_histories", key: "cluster, secret, device", old: "last<$1 ORDER BY last", usage: true},
	{table: "secret_fingerprints", key: "fingerprint, cluster, secret", old: "last<$1 ORDER BY last", usage: true},
	{table: "rekeyings", key: "cluster, at", old: "at<$1", usage: true},
	allTokens,
	{table: "disabled", key: "plan", old: "ended<>0 AND ended<$1"},
	{table: "approvals", key: "id", old: "state<>'waiting' AND ended<$1"},
	{table: "plans", key: "id", old: "state<>'running' AND ended<$1"},
	{table: "intents", key: "id", old: "state<>'waiting' AND created<$1 AND NOT EXISTS (SELECT 1 FROM plans WHERE plans.intent=intents.id)"},
}

var (
	doneEvents   = rowSet{table: "outbox", key: "event_id, destination", old: "state IN ('seen', 'fault') AND created<$1 ORDER BY created"}
	allOffspring = rowSet{table: "offspring", key: "cluster, parent, child", old: "at<$1 ORDER BY at"}
	allTokens    = rowSet{table: "token_fingerprints", key: "fingerprint, cluster", old: "last<$1 ORDER BY last"}
	allUses      = rowSet{table: "uses", key: "cluster, credential, address", old: "last<$1 ORDER BY last"}
)

// spare are the only rows that go early to make room, in this order. Incidents with their evidence, responses,
// certificates, baselines and the ledger are not among them.
var spare = []rowSet{
	{table: "alerts", key: "key", old: "incident='' AND leads=0 AND kept<$1 ORDER BY kept"}, doneEvents, allOffspring, allUses, allTokens,
}

// Tables are the tables that are pruned, for metrics that begin at zero.
func Tables() []string {
	names := make([]string, len(prunable))
	for i, f := range prunable {
		names[i] = f.table
	}
	return names
}

// Retention is what an operator allows the store.
type Retention struct {
	Keep      time.Duration
	UsageKeep time.Duration // 0: Keep
	MaxBytes  int64
	// Stepped is called after each step with the rows that it has deleted. It may pause, and ends Retain by ending the context.
	Stepped func(table string, rows int)
}

// Retain deletes in small steps what has outlived its time, and then spare rows that are older than DedupeWindow until
// the store is within its size. over reports that it is still too big.
func (s *Store) Retain(ctx context.Context, r Retention, now time.Time) (over bool, err error) {
	steps := func(set rowSet, life time.Duration, more func() (bool, error)) error {
		for rows := PruneRows; rows >= PruneRows; r.Stepped(set.table, rows) {
			if on, err := more(); err != nil || !on {
				return err
			}
			if rows, err = s.prune(ctx, set, now.Add(-life)); err != nil {
				return err
			}
		}
		return nil
	}
	for _, set := range prunable {
		life := set.life
		if set.usage {
			life = r.UsageKeep
		}
		if err := steps(set, cmp.Or(life, r.Keep), func() (bool, error) { return true, nil }); err != nil {
			return false, err
		}
	}
	tooBig := func() (bool, error) {
		size, err := s.Size(ctx)
		return size > r.MaxBytes, err
	}
	for _, set := range spare {
		if err := steps(set, DedupeWindow, tooBig); err != nil {
			return false, err
		}
	}
	return tooBig()
}

// Prune takes one step in one table: rows that were done with before a time, the oldest first where there are many.
// Fewer than PruneRows say that nothing so old is left.
func (s *Store) Prune(ctx context.Context, table string, before time.Time) (rows int, err error) {
	at := slices.IndexFunc(prunable, func(set rowSet) bool { return set.table == table })
	if at < 0 {
		return 0, fmt.Errorf("forget old rows: %q is none of the tables that forget", table)
	}
	return s.prune(ctx, prunable[at], before)
}

func (s *Store) prune(ctx context.Context, set rowSet, before time.Time) (rows int, err error) {
	query := fmt.Sprintf(`DELETE FROM %[1]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[1]s WHERE %[3]s LIMIT %[4]d)`,
		set.table, set.key, set.old, PruneRows)
	err = s.write(ctx, func(w *transaction) error {
		n, err := w.changed(query, millis(before))
		rows = int(n)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("forget old rows of %s: %w", set.table, err)
	}
	return rows, nil
}

package store

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"custom-vault/internal/domain/usage"
)

// Origins of a row of usage_spans.
const (
	spanLive    = "live"
	spanLearned = "learned"
	spanLost    = "lost"
)

func (w *transaction) usageSpans(cluster, origin string, spans []usage.Span) error {
	for _, span := range spans {
		err := w.exec(`INSERT INTO usage_spans (cluster, origin, first, last) VALUES ($1,$2,$3,$4)
  ON CONFLICT (cluster, origin, first) DO UPDATE SET last=excluded.last WHERE excluded.last>usage_spans.last`,
			cluster, origin, millis(span.From), millis(span.Until))
		if err != nil {
			return err
		}
	}
	return nil
}

// takeIf sets columns of table t to those of the inserted row, where a condition holds.
func takeIf(condition string, columns ...string) string {
	set := make([]string, len(columns))
	for i, column := range columns {
		set[i] = column + `=CASE WHEN ` + condition + ` THEN excluded.` + column + ` ELSE t.` + column + ` END`
	}
	return strings.Join(set, ", ")
}

// The upserts merge as usage.Index does.
const (
	isNewer       = `excluded.last>=t.last`
	isEarlier     = `excluded.first<t.first`
	hasBetterName = `excluded.verified>t.verified OR (excluded.verified=t.verified AND ` + isNewer + `)`
)

var upsertUsage = forRows(func(rows int) string {
	return `INSERT INTO usage AS t (cluster, kind, path, op, subject, first, last, n, address, request, policies)
  VALUES ` + tuples(rows, 11) + `
  ON CONFLICT (cluster, kind, path, op, subject) DO UPDATE SET n=t.n+excluded.n, ` +
		takeIf(isEarlier, "first") + `, ` + takeIf(isNewer, "last", "address", "request", "policies") + ` RETURNING path, op, subject, n`
})

var upsertUsageIdentities = forRows(func(rows int) string {
	return `INSERT INTO usage_identities AS t (cluster, subject, name, folded, verified, job, first, last, n, address, secrets, capped)
  VALUES ` + tuples(rows, 12) + ` ON CONFLICT (cluster, subject) DO UPDATE SET n=t.n+excluded.n, ` +
		takeIf(isEarlier, "first") + `, ` + takeIf(isNewer, "last", "address", "job") + `, ` +
		takeIf(hasBetterName, "name", "folded", "verified") + `, ` + takeIf(`excluded.capped=1`, "capped")
})

// usageGroup is the rows that share one limit.
type usageGroup struct {
	subject string
	kind    usage.Kind
}

// addUsage adds to the index of a cluster.
func (w *transaction) addUsage(cluster string, part usage.Part, maxRows int) error {
	for batch := range batches(part.Identities, w.s.engine.BatchRows()) {
		var args []any
		for _, n := range batch {
			args = append(args, cluster, n.Subject, n.Name, strings.ToLower(n.Name), bit(n.Verified), bit(n.Job),
				millis(n.First), millis(n.Last), n.Requests, n.Address, 0, bit(n.Capped))
		}
		if err := w.exec(upsertUsageIdentities(len(batch)), args...); err != nil {
			return err
		}
	}
	grown := make(map[usageGroup]bool)
	for batch := range batches(part.Rows, w.s.engine.BatchRows()) {
		if err := w.addUsageRows(cluster, batch, grown); err != nil {
			return err
		}
	}
	for group := range grown {
		if err := w.limitUsage(cluster, group, maxRows); err != nil {
			return err
		}
	}
	return nil
}

// addUsageRows adds a batch, and notes in grown the groups that got a new row.
func (w *transaction) addUsageRows(cluster string, batch []usage.Row, grown map[usageGroup]bool) error {
	// A row is new if it holds just the count that was added.
	type counted struct {
		path, op, subject string
		count             int64
	}
	added := make(map[counted]bool, len(batch))
	var args []any
	for i := range batch {
		r := &batch[i]
		policies, err := json.Marshal(r.Policies)
		if err != nil {
			return err
		}
		args = append(args, cluster, string(r.Op.Kind()), r.Path, string(r.Op), r.Subject, millis(r.First), millis(r.Last), r.Count,
			r.Address, r.Request, string(policies))
		added[counted{r.Path, string(r.Op), r.Subject, r.Count}] = true
	}
	rows, err := w.rows(upsertUsage(len(batch)), args...)
	stored, err := scanned(rows, err, func(c *counted) []any { return []any{&c.path, &c.op, &c.subject, &c.count} })
	w.failed = cmp.Or(w.failed, err)
	for _, row := range stored {
		if added[row] {
			grown[usageGroup{row.subject, usage.Op(row.op).Kind()}] = true
		}
	}
	return err
}

const (
	inUsageGroup = ` FROM usage WHERE cluster=$1 AND subject=$2 AND kind=$3`
	evictUsage   = `DELETE FROM usage WHERE (cluster, kind, path, op, subject) IN
  (SELECT cluster, kind, path, op, subject` + inUsageGroup + ` ORDER BY last+0, path, op LIMIT $4)`
	markCapped   = `UPDATE usage_identities SET capped=1 WHERE cluster=$1 AND subject=$2`
	countSecrets = `UPDATE usage_identities SET secrets=(SELECT COUNT(*)` + inUsageGroup + ` AND op='read') WHERE cluster=$1 AND subject=$2`
)

// limitUsage evicts the least recently used rows of a group that is too large, and updates the identity's number of secrets.
func (w *transaction) limitUsage(cluster string, group usageGroup, maxRows int) error {
	kind := string(group.kind)
	rows, err := w.rows(`SELECT COUNT(*)`+inUsageGroup, cluster, group.subject, kind)
	counts, err := scanned(rows, err, func(n *int) []any { return []any{n} })
	if err != nil {
		return err
	}
	if count := counts[0]; count > maxRows {
		err = w.exec(evictUsage, cluster, group.subject, kind, count-usage.RowsAfterEviction(maxRows))
		err = errors.Join(err, w.exec(markCapped, cluster, group.subject))
	}
	if err != nil || group.kind != usage.KindSecret {
		return err
	}
	return w.exec(countSecrets, cluster, group.subject, kind)
}

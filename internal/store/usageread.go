package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"custom-vault/internal/domain/usage"
)

// readUsage runs a query about the usage index.
func readUsage[T any](ctx context.Context, r *Reader, fields func(*T) []any, query string, args ...any) ([]T, error) {
	rows, err := r.db.QueryContext(ctx, query, args...)
	all, err := scanned(rows, err, fields)
	if err != nil {
		return nil, fmt.Errorf("read the usage index: %w", err)
	}
	return all, nil
}

// usageSpans returns the spans of a cluster by their origin.
func (r *Reader) usageSpans(ctx context.Context, cluster string) (map[string]usage.Spans, error) {
	type spanRow struct {
		origin string
		usage.Span
	}
	fields := func(s *spanRow) []any { return []any{&s.origin, (*unixMillis)(&s.From), (*unixMillis)(&s.Until)} }
	rows, err := readUsage(ctx, r, fields, `SELECT origin, first, last FROM usage_spans WHERE cluster=$1 ORDER BY origin, first`, cluster)
	spans := make(map[string]usage.Spans)
	for _, row := range rows {
		spans[row.origin] = append(spans[row.origin], row.Span)
	}
	return spans, err
}

// UsageCounted returns the periods whose requests the index has counted.
func (r *Reader) UsageCounted(ctx context.Context, cluster string) (usage.Spans, error) {
	spans, err := r.usageSpans(ctx, cluster)
	return usage.Union(slices.Concat(spans[spanLive], spans[spanLearned])...), err
}

// UsageCoverage says what the index of a cluster is based on.
func (r *Reader) UsageCoverage(ctx context.Context, cluster string) (usage.Coverage, error) {
	spans, err := r.usageSpans(ctx, cluster)
	if err != nil {
		return usage.Coverage{}, err
	}
	capped, err := readUsage(ctx, r, func(n *int) []any { return []any{n} },
		`SELECT COUNT(*) FROM usage_identities WHERE cluster=$1 AND capped=1`, cluster)
	if err != nil {
		return usage.Coverage{}, err
	}
	return usage.NewCoverage(slices.Concat(spans[spanLive], spans[spanLearned]), spans[spanLost], capped[0]), nil
}

// jsonList is a column that holds a JSON list of texts.
type jsonList []string

// Scan implements sql.Scanner.
func (l *jsonList) Scan(column any) error {
	text, ok := column.(string)
	if !ok {
		return fmt.Errorf("a list is %T", column)
	}
	return json.Unmarshal([]byte(text), (*[]string)(l))
}

// Rows outlive their identity only between two steps of pruning.
var selectUsage = fmt.Sprintf(`SELECT u.op, u.path, u.subject, u.first, u.last, u.n, u.address, u.request, u.policies, COALESCE(i.name, ''),
  CASE WHEN i.job=1 OR i.secrets>=%d THEN 1 ELSE 0 END
  FROM usage AS u LEFT JOIN usage_identities AS i ON i.cluster=u.cluster AND i.subject=u.subject
  WHERE u.cluster=$1 AND `, usage.BulkSecrets)

func usageFields(r *usage.Row) []any {
	return []any{
		(*string)(&r.Op), &r.Path, &r.Subject, (*unixMillis)(&r.First), (*unixMillis)(&r.Last), &r.Count, &r.Address, &r.Request,
		(*jsonList)(&r.Policies), &r.Name, &r.Bulk,
	}
}

// UsageRows returns the first rows of a kind whose paths are in a range, by path, operation and subject.
func (r *Reader) UsageRows(ctx context.Context, cluster string, kind usage.Kind, paths usage.Range, limit int) ([]usage.Row, error) {
	return readUsage(ctx, r, usageFields, selectUsage+`u.kind=$2 AND u.path>=$3 AND u.path<$4 ORDER BY u.path, u.op, u.subject LIMIT $5`,
		cluster, string(kind), paths.From, paths.To, limit)
}

// maxReaders bounds the rows of one query of Readers.
const maxReaders = 10_000

// Readers returns who has read each of some secrets. For each secret, the latest reader comes first.
func (r *Reader) Readers(ctx context.Context, cluster string, paths ...string) ([]usage.Row, error) {
	args := []any{cluster, string(usage.KindSecret), string(usage.OpRead), maxReaders}
	return inChunks(paths, args, func(places string, args []any) ([]usage.Row, error) {
		return readUsage(ctx, r, usageFields,
			selectUsage+`u.kind=$2 AND u.op=$3 AND u.path IN (`+places+`) ORDER BY u.last+0 DESC, u.subject, u.path LIMIT $4`, args...)
	})
}

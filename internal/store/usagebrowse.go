package store

import (
	"context"
	"fmt"
	"strings"

	"custom-vault/internal/domain/usage"
)

// UsageHolders implements usage.Source.
func (r *Reader) UsageHolders(ctx context.Context, cluster, policy string, limit int) ([]usage.Row, error) {
	return readUsage(ctx, r, usageFields, selectUsage+`u.kind=$2 AND u.path=$3 AND u.op=$4 ORDER BY u.subject LIMIT $5`,
		cluster, string(usage.KindPolicy), policy, string(usage.OpHold), limit)
}

// UsageOf returns the first rows of an identity that are of a kind, by operation and path.
func (r *Reader) UsageOf(ctx context.Context, cluster, subject string, kind usage.Kind, limit int) ([]usage.Row, error) {
	return readUsage(ctx, r, usageFields, selectUsage+`u.subject=$2 AND u.kind=$3 ORDER BY u.op, u.path LIMIT $4`,
		cluster, subject, string(kind), limit)
}

// selectSummaries sums up as usage.Summarize does.
var selectSummaries = func() string {
	const isChange = `u.op IN ('write','create','hold')`
	isBulk := fmt.Sprintf(`u.op='read' AND COALESCE(i.job=1 OR i.secrets>=%d, FALSE)`, usage.BulkSecrets)
	isUse := `NOT (u.op='delete' OR ` + isChange + ` OR (` + isBulk + `))`
	of := func(function, condition, value string) string {
		return `CAST(` + function + `(CASE WHEN ` + condition + ` THEN ` + value + ` ELSE 0 END) AS BIGINT)`
	}
	return `SELECT u.path, ` + strings.Join([]string{
		of("SUM", isUse, "1"), of("SUM", isUse, "u.n"), of("MAX", isUse, "u.last"), of("MAX", isBulk, "u.last"),
		of("MAX", isChange, "u.last"), of("MAX", `u.op='delete'`, "u.last"),
	}, ", ") + `, MAX(u.request) FROM usage AS u LEFT JOIN usage_identities AS i ON i.cluster=u.cluster AND i.subject=u.subject
  WHERE u.cluster=$1 AND u.kind=$2 AND u.path>=$3 AND u.path<$4 GROUP BY u.path ORDER BY u.path LIMIT $5`
}()

// UsageSummaries implements usage.Source.
func (r *Reader) UsageSummaries(ctx context.Context, cluster string, kind usage.Kind, paths usage.Range, n int) ([]usage.Summary, error) {
	fields := func(s *usage.Summary) []any {
		return []any{
			&s.Path, &s.Users, &s.Uses, (*unixMillis)(&s.LastUse), (*unixMillis)(&s.LastBulkUse), (*unixMillis)(&s.LastChange),
			(*unixMillis)(&s.LastDelete), &s.Request,
		}
	}
	return readUsage(ctx, r, fields, selectSummaries, cluster, string(kind), paths.From, paths.To, n)
}

const selectUsageIdentities = `SELECT subject, name, verified, job, first, last, n, address, secrets, capped FROM usage_identities
  WHERE cluster=$1 AND `

func usageIdentityFields(n *usage.Identity) []any {
	return []any{
		&n.Subject, &n.Name, &n.Verified, &n.Job, (*unixMillis)(&n.First), (*unixMillis)(&n.Last), &n.Requests, &n.Address, &n.Secrets,
		&n.Capped,
	}
}

// UsageIdentities implements usage.Source.
func (r *Reader) UsageIdentities(ctx context.Context, cluster string, subjects usage.Range, limit int) ([]usage.Identity, error) {
	return readUsage(ctx, r, usageIdentityFields, selectUsageIdentities+`subject>=$2 AND subject<$3 ORDER BY subject LIMIT $4`,
		cluster, subjects.From, subjects.To, limit)
}

// UsageIdentitiesNamed returns the first identities whose names begin with a prefix, in any case, by name. If after has a subject, they
// are those that follow it.
func (r *Reader) UsageIdentitiesNamed(ctx context.Context, cluster, prefix string, after usage.Actor, n int) ([]usage.Identity, error) {
	names := usage.WithPrefix(strings.ToLower(prefix))
	if from := strings.ToLower(after.Name); from >= names.From {
		names.From = from
	} else {
		after.Subject = ""
	}
	return readUsage(ctx, r, usageIdentityFields,
		selectUsageIdentities+`(folded, subject)>($2, $3) AND folded<$4 ORDER BY folded, subject LIMIT $5`,
		cluster, names.From, after.Subject, names.To, n)
}

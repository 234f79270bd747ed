package usage

import (
	"context"
	"time"
)

// Version is that of the JSON form of the answers. Fields are only ever added.
const Version = 1

// Source is an index that can be asked: the store's, or a Table. Rows come with the name of their identity.
type Source interface {
	// UsageRows returns the first rows of a kind whose paths are in a range, by path, operation and subject.
	UsageRows(ctx context.Context, cluster string, kind Kind, paths Range, limit int) ([]Row, error)
	// UsageHolders returns the first rows of OpHold for a policy, by subject.
	UsageHolders(ctx context.Context, cluster, policy string, limit int) ([]Row, error)
	// UsageSummaries returns the first summaries of a kind whose paths are in a range, by path.
	UsageSummaries(ctx context.Context, cluster string, kind Kind, paths Range, limit int) ([]Summary, error)
	// UsageIdentities returns the first identities whose subjects are in a range, by subject.
	UsageIdentities(ctx context.Context, cluster string, subjects Range, limit int) ([]Identity, error)
	UsageCoverage(ctx context.Context, cluster string) (Coverage, error)
}

// Summary sums up the rows of one path.
type Summary struct {
	Path string `json:"path"`
	// Users is the number of identities that have used it, Uses how often, and LastUse when last. Bulk readers do not count for a secret.
	Users       int       `json:"users"`
	Uses        int64     `json:"uses"`
	LastUse     time.Time `json:"last_use,omitzero"`
	LastBulkUse time.Time `json:"last_bulk_use,omitzero"`
	// LastChange is when a secret was written, a secret id created, or a policy held.
	LastChange time.Time `json:"last_change,omitzero"`
	LastDelete time.Time `json:"last_delete,omitzero"`
	Request    string    `json:"-"` // the greatest of the rows
}

// Summarize sums up rows that are ordered by path.
func Summarize(rows []Row) []Summary {
	var all []Summary
	for i := range rows {
		row := &rows[i]
		if len(all) == 0 || all[len(all)-1].Path != row.Path {
			all = append(all, Summary{Path: row.Path})
		}
		s := &all[len(all)-1]
		s.Request = max(s.Request, row.Request)
		switch {
		case row.Op == OpDelete:
			s.LastDelete = later(s.LastDelete, row.Last)
		case row.Op == OpWrite, row.Op == OpCreate, row.Op == OpHold:
			s.LastChange = later(s.LastChange, row.Last)
		case row.Bulk && row.Op == OpRead:
			s.LastBulkUse = later(s.LastBulkUse, row.Last)
		default:
			s.Users++
			s.Uses += row.Count
			s.LastUse = later(s.LastUse, row.Last)
		}
	}
	return all
}

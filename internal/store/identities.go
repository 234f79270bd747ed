package store

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// EachIdentity calls each with the identities of a cluster's alerts whose JSON contains key, the newest first, until
// each returns true or has had most of them.
func (r *Reader) EachIdentity(ctx context.Context, cluster, key string, most int,
	each func(text string, kept time.Time) (enough bool)) error {
	rows, err := r.db.QueryContext(ctx, `SELECT identity, kept FROM alerts WHERE cluster=$1 AND identity LIKE $2 ESCAPE '!'
  ORDER BY kept DESC LIMIT $3`,
		cluster, "%"+strings.NewReplacer("!", "!!", "%", "!%", "_", "!_").Replace(key)+"%", most)
	if err != nil {
		return fmt.Errorf("read identities: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var text string
		var kept int64
		if err := rows.Scan(&text, &kept); err != nil {
			return fmt.Errorf("read identities: %w", err)
		}
		if each(text, timeOf(kept)) {
			return nil
		}
	}
	return rows.Err()
}

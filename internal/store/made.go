package store

import "context"

// TokensMade lists the tokens that were made with a token or by an entity, and those that were made with these. Either
// may be empty. Batch orphans are left out: no act ends them.
func (s *Store) TokensMade(ctx context.Context, cluster, accessor, entity string) ([]string, error) {
	return list(ctx, s, "the tokens that were made with a token", func(child *string) []any { return []any{child} },
		`WITH RECURSIVE made (child) AS (
  SELECT child FROM offspring WHERE cluster=$1 AND (parent=$2 AND parent<>'' OR entity=$3 AND entity<>'') AND lease=0 AND expires=0
  UNION SELECT o.child FROM made CROSS JOIN offspring AS o WHERE o.cluster=$1 AND o.parent=made.child AND o.lease=0 AND o.expires=0)
  SELECT child FROM made ORDER BY child`, cluster, accessor, entity)
}

package store

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// maxDistinct bounds how many different names, and how many addresses, one search for a substring looks at.
const maxDistinct = 10_000

// selectDistinct jumps from each value of an indexed column to the next, so it never reads all rows of one value.
func selectDistinct(table, column string) string {
	return fmt.Sprintf(`WITH RECURSIVE known(v, n) AS (SELECT MIN(%[2]s), 1 FROM %[1]s UNION ALL
  SELECT (SELECT MIN(%[2]s) FROM %[1]s WHERE %[2]s>known.v), n+1 FROM known WHERE v IS NOT NULL AND n<%[3]d)
  SELECT v FROM known WHERE v IS NOT NULL`, table, column, maxDistinct)
}

// NamesContaining returns the names and addresses of incidents that contain a text, in any case, up to a limit.
func (s *Store) NamesContaining(ctx context.Context, text string, limit int) ([]string, error) {
	text = strings.ToLower(text)
	var found []string
	for _, query := range []string{selectDistinct("incidents", "name"), selectDistinct("places", "address")} {
		names, err := list(ctx, s, "the names of incidents", func(name *string) []any { return []any{name} }, query)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if len(found) < limit && strings.Contains(strings.ToLower(name), text) && !slices.Contains(found, name) {
				found = append(found, name)
			}
		}
	}
	return found, nil
}

package sqlite

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
)

func TestACopyLeavesNoTableOut(t *testing.T) {
	t.Parallel()
	var names string
	query := `SELECT group_concat(name, ' ' ORDER BY name) FROM sqlite_schema WHERE type='table' AND name<>'schema_version'`
	if err := openIn(t, folder(t)).SQL.QueryRowContext(t.Context(), query).Scan(&names); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Fields(names), slices.Sorted(slices.Values(store.AllTables()))); diff != "" {
		t.Error(diff)
	}
}

// The first move is broken off when the copy is made, and is run again. A store that is in use takes no copy.
func TestAStoreIsRetiredOnlyWhenItsCopyIsWhole(t *testing.T) {
	t.Parallel()
	ctx, dir, to, used := t.Context(), folder(t), openIn(t, folder(t)), openIn(t, folder(t))
	from := openIn(t, dir)
	err := errors.Join(from.Commit(ctx, storetest.CommitOf("a")), from.Close(), used.Commit(ctx, storetest.CommitOf("b")))
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		to   storetest.DB
		then error
	}{{used, nil}, {to, errors.New("killed")}, {to, nil}} {
		_, err := Retire(ctx, dir, func(s *store.Store) error {
			_, err := s.CopyTo(ctx, c.to.Store)
			return errors.Join(err, c.then)
		})
		if last := i == 2; (err == nil) != last || Exists(dir) == last {
			t.Fatalf("move %d: %v; the database is there: %t", i, err, Exists(dir))
		}
	}
	if n, err := to.LastIncident(ctx, "prod", "entity:a"); n == nil {
		t.Errorf("the copy lacks the incident: %v", err)
	}
}

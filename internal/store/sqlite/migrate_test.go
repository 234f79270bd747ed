package sqlite

import (
	"compress/gzip"
	"database/sql"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

// plain opens a database without this program.
func plain(t *testing.T, dir string) *sql.DB {
	t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(dir, "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

// unpack puts a kept database into a folder of its own.
func unpack(t *testing.T, name string) (dir string) {
	t.Helper()
	file, err := os.Open(filepath.Join("../testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	zip, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(zip)
	if err != nil {
		t.Fatal(err)
	}
	dir = folder(t)
	if err := os.WriteFile(filepath.Join(dir, "state.db"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// structure gives the tables with their columns, and the indexes.
const structure = `SELECT t.name || '.' || c.name || ' ' || c.type || ' ' || (c."notnull" OR c.pk) || ' ' || c.pk
  FROM sqlite_master AS t, pragma_table_info(t.name) AS c WHERE t.type='table'
  UNION SELECT 'index ' || sql FROM sqlite_master WHERE type='index' AND sql IS NOT NULL ORDER BY 1`

// dropped are the tables and columns that a later schema has no more, because what was in them is found elsewhere.
var dropped = []string{"own_requests", "outbox.agent_id", "outbox.agent_name", "outbox.agent_ip"}

// Every schema that was ever on main is opened, keeps its rows, and ends with the schema of a new database. The files
// commit-*.db.gz were made by those commits, schema-*.db.gz by the last commit with that number.
func TestAnUpgradeLosesNothing(t *testing.T) {
	t.Parallel()
	databases, err := filepath.Glob("../testdata/*.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	want := storetest.Ask(t, openIn(t, folder(t)).SQL, structure)
	for _, path := range databases {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			old, s := plain(t, unpack(t, filepath.Base(path))), openIn(t, unpack(t, filepath.Base(path)))
			if diff := cmp.Diff(want, storetest.Ask(t, s.SQL, structure)); diff != "" {
				t.Errorf("the schema is another one than that of a new database (-new +upgraded):\n%s", diff)
			}
			for _, table := range storetest.Ask(t, old, `SELECT name FROM sqlite_master WHERE type='table' AND name<>'schema_version'`) {
				if slices.Contains(dropped, table) {
					continue
				}
				var columns []string
				for _, column := range storetest.Ask(t, old, `SELECT name FROM pragma_table_info('`+table+`')`) {
					if !slices.Contains(dropped, table+"."+column) {
						columns = append(columns, `quote(`+column+`)`)
					}
				}
				rows := `SELECT ` + strings.Join(columns, ` || ' ' || `) + ` FROM ` + table + ` ORDER BY 1`
				before := storetest.Ask(t, old, rows)
				if len(before) == 0 {
					t.Errorf("the kept database has no rows in %s", table)
				}
				if diff := cmp.Diff(before, storetest.Ask(t, s.SQL, rows)); diff != "" {
					t.Errorf("rows of %s (-before +after):\n%s", table, diff)
				}
			}
			if err := s.Commit(t.Context(), storetest.CommitOf("new")); err != nil {
				t.Error(err)
			}
			if got := storetest.Kept(t, s, "new"); len(got) != storetest.Parts {
				t.Errorf("kept after the upgrade: %v", got)
			}
		})
	}
}

// What the first release left under way goes on.
func TestAnUpgradedStoreGoesOn(t *testing.T) {
	t.Parallel()
	s := openIn(t, unpack(t, "schema-1.db.gz"))
	ctx := t.Context()
	if plans := storetest.RunningPlans(t, s.Store); len(plans) != 1 || plans[0].ID != "plan-planned" {
		t.Errorf("running plans %+v", plans)
	}
	if intents, err := s.WaitingIntents(ctx); err != nil || len(intents) != 1 || intents[0].ID != "int-waiting" {
		t.Errorf("waiting intents %+v, %v", intents, err)
	}
	for _, id := range []string{"waiting", "planned", "ended", "dropped"} {
		for _, part := range []string{"alert", "incident", "event", "intent", "suspect"} {
			if got := storetest.Kept(t, s, id); !slices.Contains(got, part) {
				t.Errorf("%s: %s is not kept: %v", id, part, got)
			}
		}
	}
	storetest.KeepEvents(t, s, now, "new")
	if due := storetest.DueIDs(t, s, now.Add(time.Second), 10); !strings.HasSuffix(due, " new") {
		t.Errorf("due %s: the new event is not behind the old ones", due)
	}
}

func TestANewerSchemaIsRefusedAndLeftAlone(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	if _, err := s.SQL.ExecContext(t.Context(), `UPDATE schema_version SET version=99`); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "state.db")
	was, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // the lock is given back
		_, err := Open(t.Context(), dir)
		if err == nil || !strings.Contains(err.Error(), " 99") || !strings.Contains(err.Error(), path) {
			t.Fatalf("error %v", err)
		}
		golden.Check(t, "", regexp.MustCompile(`\b\d\d\b`).ReplaceAllString(err.Error(), "N"))
	}
	is, err := os.ReadFile(path)
	if err != nil || !slices.Equal(was, is) {
		t.Errorf("the database was changed: %v", err)
	}
}

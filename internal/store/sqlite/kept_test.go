package sqlite

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
	"custom-vault/test/golden"
)

// The programs are new, and the daemon was not restarted yet.
func TestAStoreOfAnEarlierReleaseIsNotReadButExplained(t *testing.T) {
	t.Parallel()
	_, err := OpenReader(unpack(t, "schema-8.db.gz"))
	if err == nil {
		t.Fatal("it was read")
	}
	// The number of today's schema changes with each step.
	golden.Check(t, "", regexp.MustCompile(`\b\d\d\b`).ReplaceAllString(err.Error(), "N"))
}

// A store is read beside the daemon that has it open, and after it. Nothing is left in the folder.
func TestAStoreIsReadBesideItsDaemonAndAfterIt(t *testing.T) {
	t.Parallel()
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o700))
	if _, err := OpenReader(dir); err == nil {
		t.Error("a store that is not there was opened")
	}
	s, err := Open(t.Context(), dir)
	must(t, err)
	row := store.Alert{Key: alert.KeyOf([]byte("a")), AlertID: "1.1", At: time.UnixMilli(1).UTC(), Outcome: "decided", Identity: "{}", Grounds: []byte{1, 2}}
	must(t, s.Commit(t.Context(), store.Commit{At: time.Now(), Alerts: []store.Alert{row}}))
	look := func(when string) {
		t.Helper()
		r, err := OpenReader(dir)
		must(t, err)
		defer r.Close()
		got, err := r.Kept(t.Context(), []alert.Key{row.Key, alert.KeyOf([]byte("b"))})
		if err != nil || len(got) != 1 || !cmp.Equal(got[row.Key], row) {
			t.Errorf("%s: %+v, %v", when, got, err)
		}
		found := 0
		must(t, EachIdentity(t.Context(), dir, "", "{", 9, func(string, time.Time) bool { found++; return false }))
		if found != 1 {
			t.Errorf("%s: %d identities", when, found)
		}
	}
	look("beside the daemon")
	must(t, s.Close())
	before, err := os.ReadDir(dir)
	must(t, err)
	look("after it")
	if after, err := os.ReadDir(dir); err != nil || len(after) != len(before) {
		t.Errorf("%v, and before %v; %v", after, before, err)
	}
}

package sqlite

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
)

const pageSize = 4096

func backupOf(t *testing.T, dir string) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "backup.db")
	must(t, Backup(t.Context(), dir, path))
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
	if err := Backup(t.Context(), dir, path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a second backup into the same file: %v", err)
	}
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}

// A backup has no free page, so each one matters.
func TestEachDamagedPageIsFound(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	for i := range 40 {
		must(t, s.Commit(t.Context(), storetest.CommitOf(fmt.Sprint(i))))
	}
	must(t, Verify(t.Context(), dir))
	sound, other := backupOf(t, dir), folder(t)
	for page := range len(sound) / pageSize {
		damaged := bytes.Clone(sound)
		copy(damaged[page*pageSize:], bytes.Repeat([]byte{byte(page % 2 * 'x')}, pageSize))
		must(t, os.WriteFile(filepath.Join(other, databaseFile), damaged, 0o600))
		if err := Verify(t.Context(), other); !Damaged(err) {
			t.Errorf("page %d: %v", page+1, err)
		}
	}
}

func TestABackupReplacesADamagedStore(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	must(t, s.Commit(t.Context(), storetest.CommitOf("before")))
	backup := backupOf(t, dir)
	must(t, s.Commit(t.Context(), storetest.CommitOf("after")))
	must(t, s.Close())
	must(t, os.WriteFile(filepath.Join(dir, databaseFile), []byte("damaged"), 0o600))
	must(t, Restore(t.Context(), dir, bytes.NewReader(backup)))
	s = openIn(t, dir)
	if before, after := storetest.Kept(t, s, "before"), storetest.Kept(t, s, "after"); len(before) != storetest.Parts || after != nil {
		t.Errorf("kept %v and %v", before, after)
	}
	if aside, _ := filepath.Glob(filepath.Join(dir, "replaced.*", databaseFile)); len(aside) != 1 {
		t.Errorf("the database of before: %v", aside)
	}
}

func TestWhatIsNoBackupChangesNothing(t *testing.T) {
	t.Parallel()
	dir, foreign := folder(t), folder(t)
	s := openIn(t, dir)
	must(t, s.Commit(t.Context(), storetest.CommitOf("a")))
	sound := backupOf(t, dir)
	_, err := s.SQL.ExecContext(t.Context(), `UPDATE schema_version SET version=version+1`)
	must(t, err)
	newer := backupOf(t, dir)
	_, err = plain(t, foreign).ExecContext(t.Context(), `CREATE TABLE other (a TEXT)`)
	must(t, err)
	for name, text := range map[string][]byte{
		"empty": nil, "text": []byte(strings.Repeat("text ", 1000)), "cut": sound[:len(sound)-2*pageSize], "newer": newer,
		"of another program": backupOf(t, foreign),
	} {
		if err := Restore(t.Context(), dir, bytes.NewReader(text)); err == nil || errors.Is(err, store.ErrLocked) || Staged(dir) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "re*")); len(left) > 0 || len(storetest.Kept(t, s, "a")) != storetest.Parts {
		t.Errorf("left: %v", left)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

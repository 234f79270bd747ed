package changeset

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Version 0.1.0 wrote the undo record in testdata for changesOf. Placeholders stand for its folder, user and group.
func TestAnUndoRecordOfTheReleaseIsUndone(t *testing.T) {
	t.Parallel()
	dir := host(t)
	before := tree(t, dir)
	child(t, dir, "do", 1<<30)
	record := filepath.Join(dir, "journal")
	must(t, os.RemoveAll(record))
	must(t, os.Mkdir(record, 0o700))
	must(t, os.CopyFS(record, os.DirFS("testdata/undo-0.1.0")))
	lines, err := os.ReadFile(filepath.Join(record, journalFile))
	must(t, err)
	here := strings.NewReplacer("$DIR", dir, "$UID", strconv.Itoa(os.Getuid()), "$GID", strconv.Itoa(os.Getgid()))
	must(t, os.WriteFile(filepath.Join(record, journalFile), []byte(here.Replace(string(lines))), 0o600))
	child(t, dir, "undo", 1<<30)
	if diff := cmp.Diff(before, tree(t, dir)); diff != "" {
		t.Errorf("-before the changes +after the undo:\n%s", diff)
	}
}

// Package golden keeps wording out of tests. Check compares a text with the package's testdata/wording.golden. New
// collects the texts of one test for a file of its own. After a rewording, `go test -update` writes both again.
package golden

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// File collects the texts of one test.
type File struct{ entries []string }

// New returns the file of a top-level test.
func New(t *testing.T) *File {
	t.Helper()
	f := new(File)
	path := filepath.Join("testdata", t.Name()+".golden")
	t.Cleanup(func() {
		if err := f.compare(t, path); err != nil {
			t.Error(err)
		}
	})
	return f
}

// Add adds a text under a label. The file is sorted by labels, so cases may come from a map.
func (f *File) Add(label string, lines ...string) {
	f.entries = append(f.entries, "# "+label+"\n"+strings.Join(lines, "\n")+"\n")
}

func (f *File) compare(t *testing.T, path string) error {
	t.Helper()
	slices.Sort(f.entries)
	got := strings.Join(f.entries, "\n")
	if *update {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		return os.WriteFile(path, []byte(got), 0o644)
	}
	want, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs; if that is intended, run the test with -update (-want +got):\n%s", path, diff)
	}
	return nil
}

package repository

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"testing"
)

// Neither a Go module nor a checkout on Windows may hold a file with such a name.
func TestNoFileHasANameThatWindowsReserves(t *testing.T) {
	t.Parallel()
	reserved := regexp.MustCompile(`(?i)^(con|prn|aux|nul|com\d|lpt\d)(\.|$)|[<>:"|?*\\]`)
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case path == "../../build" || path == "../../.git" && entry.IsDir():
			return fs.SkipDir
		case err == nil && reserved.MatchString(entry.Name()):
			t.Errorf("rename %s", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

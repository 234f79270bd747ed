package sqlite

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/test/golden"
)

func TestTheMarkIsReadAsItWasWritten(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if m, found, err := ReadMark(dir); found || err != nil {
		t.Fatalf("nothing was written, and read is %+v, %v", m, err)
	}
	for _, want := range []Mark{{Store: "a"}, {Store: "a", Writes: 7, Place: `{"source":"alerts"}`}} {
		if err := WriteMark(dir, want); err != nil {
			t.Fatal(err)
		}
		if got, found, err := ReadMark(dir); got != want || !found || err != nil {
			t.Errorf("%+v, %v, %v; want %+v", got, found, err, want)
		}
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("left behind: %v, %v", entries, err)
	}
}

// Other daemons of the manager can write there.
func TestWhatIsNoMarkIsRefused(t *testing.T) {
	t.Parallel()
	for name, put := range map[string]func(path string) error{
		"a FIFO":      func(path string) error { return syscall.Mkfifo(path, 0o600) },
		"a folder":    func(path string) error { return os.Mkdir(path, 0o700) },
		"a link":      func(path string) error { return os.Symlink("/dev/zero", path) },
		"nothing":     func(path string) error { return os.WriteFile(path, nil, 0o600) },
		"no store":    func(path string) error { return os.WriteFile(path, []byte(`{}`), 0o600) },
		"half a mark": func(path string) error { return os.WriteFile(path, []byte(`{"store":"a","wri`), 0o600) },
		"too much": func(path string) error {
			return os.WriteFile(path, []byte(`{"store":"`+strings.Repeat("a", maxMark)+`"}`), 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if err := put(filepath.Join(dir, MarkFile)); err != nil {
				t.Fatal(err)
			}
			if m, found, err := ReadMark(dir); found || err == nil {
				t.Errorf("read as %+v", m)
			}
			if name == "a folder" {
				return // nobody but a person removes it
			}
			if err := WriteMark(dir, Mark{Store: "a"}); err != nil {
				t.Error(err)
			}
			if _, found, err := ReadMark(dir); !found || err != nil {
				t.Errorf("after it was written anew: %v", err)
			}
		})
	}
}

func TestWhatTheMarkSaysAboutTheStore(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name  string
		store Mark
		used  bool
		mark  Mark
		want  Finding
	}{
		{"nothing was there", Mark{}, false, Mark{}, First},
		{"a first start was broken off", Mark{}, false, Mark{Store: "a"}, First},
		{"an upgrade", Mark{}, true, Mark{}, Known},
		{"an upgrade was broken off", Mark{}, true, Mark{Store: "a"}, Known},
		{"deleted", Mark{}, false, Mark{Store: "a", Writes: 9}, Lost},
		{"a copy from before the upgrade", Mark{}, true, Mark{Store: "a", Writes: 9}, Copied},
		{"a restart", Mark{Store: "a", Writes: 9}, true, Mark{Store: "a", Writes: 9}, Known},
		{"killed before it could tell", Mark{Store: "a", Writes: 12}, true, Mark{Store: "a", Writes: 9}, Known},
		{"a copy", Mark{Store: "a", Writes: 8}, true, Mark{Store: "a", Writes: 9}, Copied},
		{"the store of another manager", Mark{Store: "b", Writes: 99}, true, Mark{Store: "a", Writes: 9}, Copied},
		{"the mark is gone", Mark{Store: "a", Writes: 9}, true, Mark{}, Unsure},
	} {
		if got := Judge(c.store, c.used, c.mark, c.mark.Store != ""); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// A backup of the whole folder brings the mark along. It tells nothing then, however it was put back.
func TestAMarkFromABackupIsNoMark(t *testing.T) {
	t.Parallel()
	for name, putBack := range map[string]func(path string, text []byte) error{
		"as a new file": func(path string, text []byte) error {
			return errors.Join(os.Remove(path), os.WriteFile(path, text, 0o600))
		},
		"over the old one": func(path string, text []byte) error { return os.WriteFile(path, text, 0o600) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			path := filepath.Join(dir, MarkFile)
			if err := WriteMark(dir, Mark{Store: "a", Writes: 7}); err != nil {
				t.Fatal(err)
			}
			if born(path) == 0 {
				t.Skip("this file system does not say when a file was made")
			}
			backup, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := WriteMark(dir, Mark{Store: "a", Writes: 9}); err != nil {
				t.Fatal(err)
			}
			if err := putBack(path, backup); err != nil {
				t.Fatal(err)
			}
			m, found, err := ReadMark(dir)
			golden.CheckError(t, "", err)
			if found {
				t.Errorf("%+v, %t, %v", m, found, err)
			}
			if err := os.Chmod(path, 0o640); err != nil { // which makes nothing a copy
				t.Fatal(err)
			}
			if err := WriteMark(dir, Mark{Store: "a", Writes: 10}); err != nil {
				t.Fatal(err)
			}
			if err := os.Chtimes(path, time.Now(), time.Unix(1, 0)); err != nil {
				t.Fatal(err)
			}
			if _, found, err := ReadMark(dir); !found || err != nil {
				t.Errorf("written anew: %v", err)
			}
		})
	}
}

package smallfile

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// holds looks that a folder holds one file, with a content, which nobody but its owner can open.
func holds(t *testing.T, path, content string) {
	t.Helper()
	got, err := Read(path, Want{What: "state", Most: 100, Guard: State})
	if err != nil || string(got) != content {
		t.Errorf("%q, %v; want %q", got, err, content)
	}
	if entries, err := os.ReadDir(filepath.Dir(path)); err != nil || len(entries) != 1 {
		t.Errorf("left behind: %v, %v", entries, err)
	}
}

func TestAFileIsReplacedWhole(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "state")
	must(t, Replace(path, []byte("old")))
	holds(t, path, "old")
	must(t, os.WriteFile(path+".new", []byte("half of a new o"), 0o400)) // a crash left it
	must(t, Replace(path, []byte("new")))
	holds(t, path, "new")
	broken := errors.New("no space left")
	if err := ReplaceBy(path, func(fresh *os.File) error { return errors.Join(fresh.Truncate(1), broken) }); !errors.Is(err, broken) {
		t.Errorf("error %v", err)
	}
	holds(t, path, "new")
	if err := Replace(filepath.Join(t.TempDir(), "none", "state"), nil); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("in a folder that is not there: %v", err)
	}
}

// Somebody who may write in the folder puts a link where the new file is to be.
func TestALinkInTheNewFilesPlaceLeadsNowhere(t *testing.T) {
	t.Parallel()
	elsewhere := write(t, "a stranger's", 0o600)
	path := filepath.Join(t.TempDir(), "state")
	must(t, os.Symlink(elsewhere, path+".new"))
	must(t, Replace(path, []byte("ours")))
	holds(t, path, "ours")
	holds(t, elsewhere, "a stranger's")
}

// Of two processes that replace a file at once, the slower one must not put half a file in its place.
func TestHalfOfAnothersFileIsNotPutInPlace(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "state")
	must(t, Replace(path, []byte("old")))
	err := ReplaceBy(path, func(*os.File) error {
		return errors.Join(os.Remove(path+".new"), os.WriteFile(path+".new", []byte("ha"), 0o600))
	})
	if err == nil {
		t.Error("no error")
	}
	must(t, os.Remove(path+".new"))
	holds(t, path, "old")
}

// A command of root's works beside a daemon of another user, who must be able to open what it leaves.
func TestWhatRootWritesIsTheFoldersOwners(t *testing.T) {
	t.Parallel()
	dir, owner := t.TempDir(), os.Geteuid()
	if owner == 0 { // nobody else can give a folder away
		owner = 4242
		must(t, os.Chown(dir, owner, owner))
	}
	path := filepath.Join(dir, "state")
	must(t, Replace(path, []byte("of root")))
	info, err := os.Stat(path)
	must(t, err)
	if stat, ok := info.Sys().(*syscall.Stat_t); !ok || int(stat.Uid) != owner {
		t.Errorf("it belongs to %+v, want %d", info.Sys(), owner)
	}
	holds(t, path, "of root") // which root reads, too
}

package changeset

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// batch holds files and folders that change together. Linux cannot rename several files in one step. So add does the
// slow work, which nobody sees, and commit only changes names.
type batch []staged

type staged struct {
	thing Thing
	state State
	fresh *os.File // the new file, on the disk and without a name; nil: Write does everything
}

// add prepares a change. If the process dies, the kernel drops the new file.
func (b *batch) add(thing Thing, state State) error {
	var fresh *os.File
	if file, is := thing.(File); is && state.There {
		fresh = nameless(filepath.Dir(string(file)))
	}
	if *b = append(*b, staged{thing, state, fresh}); fresh == nil {
		return nil
	}
	if err := errors.Join(state.fill(fresh), fresh.Sync()); err != nil {
		*b = (*b)[:len(*b)-1]
		return errors.Join(err, fresh.Close())
	}
	return nil
}

// nameless makes a file for a folder, which may not be there yet. It returns nil where that fails, such as on NFS.
func nameless(dir string) *os.File {
	file, err := os.OpenFile(dir, os.O_WRONLY|unix.O_TMPFILE, 0o600)
	if errors.Is(err, fs.ErrNotExist) && dir != "/" {
		return nameless(filepath.Dir(dir))
	}
	return file
}

// commit makes all changes, and only then waits for the disk. It returns the errors by the names of their things.
func (b *batch) commit(ctx context.Context) map[string]error {
	errs := make([]error, len(*b))
	for i, s := range *b {
		errs[i] = s.commit(ctx)
	}
	failed := make(map[string]error)
	for i, s := range *b {
		if err := errors.Join(errs[i], syncFolder(filepath.Dir(s.thing.Name()))); err != nil {
			failed[s.thing.Name()] = err
		}
	}
	return failed
}

func (s staged) commit(ctx context.Context) error {
	if s.fresh != nil {
		file, open := File(s.thing.Name()), "/proc/self/fd/"+strconv.Itoa(int(s.fresh.Fd()))
		if unix.Linkat(unix.AT_FDCWD, open, unix.AT_FDCWD, file.next(), unix.AT_SYMLINK_FOLLOW) == nil && unix.Rename(file.next(), file.Name()) == nil {
			return nil
		}
	}
	return s.thing.Write(ctx, s.state) // it needs no /proc, and says what is wrong
}

func (b *batch) close() {
	for _, s := range *b {
		if s.fresh != nil {
			_ = s.fresh.Close() // add has synced it
		}
	}
}

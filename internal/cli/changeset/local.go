package changeset

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"custom-vault/internal/platform/smallfile"
)

// maxFile is the largest file that is changed, in bytes.
const maxFile = 16 << 20

// isLocal reports whether a name is that of a file or folder.
func isLocal(name string) bool { return filepath.IsAbs(name) }

// File is a file of this host, by its absolute path. It is no symbolic link: where others than root may change the
// folder, it could lead anywhere.
type File string

// Name implements Thing.
func (f File) Name() string { return string(f) }

// Read implements Thing.
func (f File) Read(context.Context) (State, error) {
	info, err := os.Lstat(string(f))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return State{}, nil
	case err != nil:
		return State{}, err
	case info.Mode()&fs.ModeSymlink != 0:
		return State{}, errors.New("this is a symbolic link, which is not followed: put the file itself there")
	}
	text, info, err := smallfile.ReadInfo(string(f), smallfile.Want{What: "file", Most: maxFile, Verbatim: true})
	if err != nil {
		return State{}, err
	}
	attributes, err := attributesOf(info)
	return State{There: true, Text: text, Attributes: attributes}, err
}

// Write implements Thing. The folder has to be there.
func (f File) Write(_ context.Context, state State) error {
	if !state.There {
		return errors.Join(f.sweep(), remove(string(f)))
	}
	return smallfile.ReplaceVia(string(f), f.next(), state.fill)
}

func (s State) fill(fresh *os.File) error {
	_, err := fresh.Write(s.Text)
	return errors.Join(err, s.giveTo(fresh))
}

// next is what the new file is called until it takes the place of the old one.
func (f File) next() string {
	return filepath.Join(filepath.Dir(string(f)), "."+filepath.Base(string(f))+".setup")
}

// sweep removes what a killed process has left half written.
func (f File) sweep() error {
	if err := os.Remove(f.next()); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Folder is a folder of this host, by its absolute path. Its text is empty.
type Folder string

// Name implements Thing.
func (f Folder) Name() string { return string(f) }

// Read implements Thing.
func (f Folder) Read(context.Context) (State, error) {
	info, err := os.Lstat(string(f))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return State{}, nil
	case err != nil:
		return State{}, err
	case !info.IsDir():
		return State{}, errors.New("this is no folder: move it away")
	}
	attributes, err := attributesOf(info)
	return State{There: true, Attributes: attributes}, err
}

// Piecemeal implements Piecemeal: a new folder gets its owner and mode afterwards.
func (Folder) Piecemeal() {}

// Write implements Thing. Only an empty folder is removed.
func (f Folder) Write(_ context.Context, state State) error {
	if !state.There {
		return remove(string(f))
	}
	if err := os.Mkdir(string(f), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	folder, err := os.OpenFile(string(f), os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	return errors.Join(state.Attributes.giveTo(folder), folder.Close())
}

func remove(path string) error {
	err := os.Remove(path)
	switch {
	case errors.Is(err, syscall.ENOTEMPTY):
		return errors.New("others have put files there, so it stays")
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return nil
}

func syncFolder(path string) error {
	folder, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // it was removed with its files
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

func attributesOf(info fs.FileInfo) (Attributes, error) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return Attributes{}, errors.New("its owner cannot be told on this system")
	}
	return Attributes{Mode: info.Mode(), UID: int(stat.Uid), GID: int(stat.Gid)}, nil
}

// giveTo sets owner and mode, in this order: a change of the owner takes bits of the mode away.
func (l Attributes) giveTo(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if now, err := attributesOf(info); err != nil || now.UID != l.UID || now.GID != l.GID {
		if err := errors.Join(err, file.Chown(l.UID, l.GID)); err != nil {
			return fmt.Errorf("%w: run this as root", err)
		}
	}
	return file.Chmod(l.Mode)
}

package smallfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Replace replaces a file in one step: a crash leaves the old one or the new one, and when Replace returns nil, the new
// one is on the disk. It has mode 0600, and what root writes in somebody's folder is theirs (see Give).
func Replace(path string, content []byte) error {
	return ReplaceBy(path, func(fresh *os.File) error {
		_, err := fresh.Write(content)
		return err
	})
}

// ReplaceBy is Replace for a content that depends on the new file itself, such as on its inode.
func ReplaceBy(path string, write func(fresh *os.File) error) (err error) {
	return ReplaceVia(path, path+".new", write)
}

// ReplaceVia is ReplaceBy for a folder of others, in which PATH.new can be a file of theirs. next is what the new file
// is called until it takes the place of the old one: always the same name, in the same folder, so that crashes leave
// one such file at most.
func ReplaceVia(path, next string, write func(fresh *os.File) error) (err error) {
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return err
	}
	if err := errors.Join(replaceIn(root, filepath.Base(path), filepath.Base(next), write), root.Close()); err != nil {
		return fmt.Errorf("replace %s: %w", path, err)
	}
	return nil
}

// ReplaceIn is Replace in a folder that the caller has opened and checked.
func ReplaceIn(root *os.Root, name string, content []byte) error {
	return replaceIn(root, name, name+".new", func(fresh *os.File) error {
		_, err := fresh.Write(content)
		return err
	})
}

func replaceIn(root *os.Root, name, next string, write func(fresh *os.File) error) (err error) {
	folder, err := root.Open(".")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.Close()) }()
	if err := root.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	fresh, err := root.OpenFile(next, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	written, notKnown := fresh.Stat()
	err = errors.Join(notKnown, Give(fresh, folder))
	if err == nil {
		err = write(fresh)
	}
	if err = errors.Join(err, fresh.Sync(), fresh.Close()); err != nil {
		return errors.Join(err, root.Remove(next))
	}
	if there, err := root.Lstat(next); err != nil || !os.SameFile(there, written) {
		return errors.New("another process does so at the same time")
	}
	if err := root.Rename(next, name); err != nil {
		return errors.Join(err, root.Remove(next))
	}
	return folder.Sync()
}

// Give gives what root has made in a folder to the folder's owner: a command of root's must leave nothing there that
// the daemon cannot open. It goes by the open file, since its name may lead elsewhere by now. Whoever is not root keeps
// what they made.
func Give(made, folder *os.File) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := folder.Stat()
	if err != nil {
		return err
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return fmt.Errorf("%s: the owner cannot be told on this system", folder.Name())
	}
	return made.Chown(int(stat.Uid), int(stat.Gid))
}

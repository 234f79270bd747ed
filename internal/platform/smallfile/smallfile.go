// Package smallfile is the one way to read a small file: a configuration, a certificate, a token, our own state; and
// the one way to replace such a file. It is opened once, and everything is asked of what was opened, so that nobody can
// exchange it between the check and the use. It must never wait for a FIFO or a device, and must never repeat in an
// error what a file holds.
package smallfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
)

// Want says what must hold of a file.
type Want struct {
	What string // what errors call it, such as "secret file"
	Most int    // bytes
	Guard
	// Verbatim: what stands in the file is not for people to edit, and is read as it is, a byte order mark included.
	Verbatim bool
	// Owner is a further user id to which a guarded file may belong.
	Owner int

	mounted bool // the file is Private and Mounted
}

// Guard says whom a file must be closed to.
type Guard int

const (
	// Open to all: what it holds is not believed for its place.
	Open Guard = iota
	// Protected from change: nobody but its owner may write it, and its owner is root or the user of this process.
	Protected
	// Private is Protected, and nobody but its owner may read it. It is no symbolic link, which somebody else may be
	// able to turn elsewhere. A file that is Mounted may be a link within its folder, and readable by a group of this
	// process.
	Private
	// State is what Replace writes: nobody but its owner may read or write it, and it is no link. Whose it is does not
	// matter: root reads what the daemon has written.
	State
)

// Read reads a whole file. A byte order mark at its beginning, which editors of Windows write, is left out, and UTF-16
// becomes UTF-8.
func Read(path string, want Want) ([]byte, error) {
	content, _, err := read(path, want)
	return content, err
}

// ReadInfo is Read for whoever also has to know the file's mode and owner.
func ReadInfo(path string, want Want) ([]byte, fs.FileInfo, error) { return read(path, want) }

func read(path string, want Want) (content []byte, info fs.FileInfo, err error) {
	// O_NONBLOCK: to open a FIFO that nobody writes to would wait for ever.
	flags := os.O_RDONLY | syscall.O_NONBLOCK | syscall.O_NOCTTY
	var file *os.File
	switch want.mounted = want.Guard == Private && Mounted(path); {
	case want.mounted:
		file, err = openMounted(path, flags)
	case want.Guard >= Private:
		file, err = os.OpenFile(path, flags|syscall.O_NOFOLLOW, 0)
	default:
		file, err = os.OpenFile(path, flags, 0)
	}
	if err != nil {
		return nil, nil, notOpened(path, want, err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if info, err = file.Stat(); err != nil {
		return nil, nil, fmt.Errorf("look at %s: %w", want.What, err)
	}
	if err := check(path, want, info, os.Geteuid()); err != nil {
		return nil, nil, err
	}
	content, err = io.ReadAll(io.LimitReader(file, int64(want.Most)+1))
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("read %s: %w", want.What, err)
	case len(content) > want.Most:
		return nil, nil, fmt.Errorf("%s %s is larger than %d bytes", want.What, path, want.Most)
	case want.Verbatim:
		return content, info, nil
	}
	if content = ToUTF8(content); bytes.HasPrefix(content, []byte("\xff\xfe")) || bytes.HasPrefix(content, []byte("\xfe\xff")) {
		return nil, nil, fmt.Errorf("%s %s is UTF-16 that ends within a character: save it as UTF-8", want.What, path)
	}
	return content, info, nil
}

// notOpened explains links, which fail with the same words as a file that is missing.
func notOpened(path string, want Want, err error) error {
	target, linkErr := os.Readlink(path)
	switch isLink := linkErr == nil; {
	case isLink && errors.Is(err, syscall.ELOOP) && want.Guard >= Private:
		return fmt.Errorf("%s %s is a symbolic link: name the file itself", want.What, path)
	case isLink && errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s %s is a symbolic link to %s, which is not there", want.What, path, target)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%s %s: %w: let user id %d read it, which this runs as", want.What, path, reason(err), os.Geteuid())
	}
	return fmt.Errorf("%s %s: %w", want.What, path, reason(err))
}

// reason is why a call failed, without the call and the path, which the error names already.
func reason(err error) error {
	if call := new(fs.PathError); errors.As(err, &call) {
		return call.Err
	}
	return err
}

// check judges an opened file; euid is passed so that a test need not be root.
func check(path string, want Want, info fs.FileInfo, euid int) error {
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s %s is not a regular file but %s", want.What, path, kind(info.Mode()))
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && want.mounted {
		if err := checkMountedMode(path, want, info.Mode(), int(stat.Gid), ownGroups()); err != nil {
			return err
		}
	} else if err := checkMode(path, want, info.Mode()); err != nil || want.Guard == Open || want.Guard == State {
		return err
	}
	owner, err := ownerOf(path, want, info)
	if err == nil && owner != 0 && owner != euid && owner != want.Owner {
		err = fmt.Errorf("%s %s belongs to user id %d, who can change it: it must belong to root or to user id %d, which this runs as", want.What, path, owner, euid)
	}
	return err
}

func checkMode(path string, want Want, mode fs.FileMode) error {
	special := mode&(fs.ModeSetuid|fs.ModeSetgid|fs.ModeSticky) != 0
	switch {
	case want.Guard == Protected && mode.Perm()&0o022 != 0:
		return fmt.Errorf("%s %s has mode %04o, so others can change it: chmod 0640 it", want.What, path, mode.Perm())
	case want.Guard == Private && (special || mode.Perm() != 0o400 && mode.Perm() != 0o600):
		return fmt.Errorf("%s %s has mode %04o: others may read or write it; chmod 0400 it, and replace what it holds", want.What, path, mode.Perm())
	case want.Guard == State && mode.Perm()&0o077 != 0:
		return fmt.Errorf("%s %s has mode %04o, so others could read or change it: remove it", want.What, path, mode.Perm())
	}
	return nil
}

func ownerOf(path string, want Want, info fs.FileInfo) (int, error) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, fmt.Errorf("%s %s: the owner cannot be told on this system", want.What, path)
	}
	return int(stat.Uid), nil
}

func kind(mode fs.FileMode) string {
	switch mode.Type() {
	case fs.ModeDir:
		return "a folder"
	case fs.ModeNamedPipe:
		return "a FIFO"
	case fs.ModeSocket:
		return "a socket"
	}
	return "a device"
}

package terminal

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// HideInput turns off the echo of a terminal until restore is called. ok is false if in is no terminal.
func HideInput(in io.Reader) (restore func(), ok bool) {
	file, isFile := in.(*os.File)
	if !isFile {
		return nil, false
	}
	fd := int(file.Fd())
	before, err := unix.IoctlGetTermios(fd, unix.TCGETS)
	if err != nil {
		return nil, false
	}
	hidden := *before
	hidden.Lflag &^= unix.ECHO
	if err := unix.IoctlSetTermios(fd, unix.TCSETS, &hidden); err != nil {
		return nil, false
	}
	// TCSETSF drops unread input, so that the rest of a pasted value does not reach the shell.
	return func() { _ = unix.IoctlSetTermios(fd, unix.TCSETSF, before) }, true
}

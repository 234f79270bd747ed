// Package halt is the halt files: while one of them is there, nothing is acted on. Commands and the daemon make and
// remove them, and the daemon looks before each decision and before each order. It must never decide what follows from
// the files.
package halt

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"custom-vault/internal/platform/display"
)

// On reports whether one of the files is there. With an error it is not known.
func On(paths ...string) (bool, error) {
	var unknown []error
	for _, path := range paths {
		if path == "" { // a replay has none, and asks for each alert
			continue
		}
		_, err := os.Lstat(path)
		if err == nil {
			return true, nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			unknown = append(unknown, err)
		}
	}
	return false, errors.Join(unknown...)
}

// Begin makes a file, and writes down when and why. It began nothing where the file was there before.
func Begin(path, why string, now time.Time) (began bool, err error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	_, err = fmt.Fprintf(file, "%s %s\n", now.UTC().Format(time.RFC3339), display.Visible(why))
	if err := errors.Join(err, file.Close()); err != nil {
		return true, fmt.Errorf("nothing is acted on, but why is not written down: %w", err)
	}
	return true, nil
}

// End removes the files. It ended nothing where there was none. With an error, one of them is still there.
func End(paths ...string) (ended bool, err error) {
	for _, path := range paths {
		failed := os.Remove(path)
		if ended = ended || failed == nil; failed != nil && !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	return ended, err
}

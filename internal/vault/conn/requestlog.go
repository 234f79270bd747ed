package conn

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// Bounds on what is kept. An audit record may come as late as this and still be known as ours.
const (
	keepTime = 24 * time.Hour
	keepSize = 16 << 20 // bytes: some 100,000 requests
)

// lateAnswer is how long after a request that is not written down its audit record may be dated.
const lateAnswer = 10 * time.Second

// sinceFile holds since when all requests are written down, and when and as which inode the file itself was made. It is
// missing before the daemon's first start, and after something could not be written down. In a folder that was put back
// from a copy it is another file. In each of these cases what was asked before the next start is not known.
const sinceFile = "begin"

// RequestLog is all segments, as the daemon reads them; it writes its own among them. Read is for one goroutine at a
// time.
type RequestLog struct {
	*RequestWriter
	dir           string
	report        report.Func
	completeSince time.Time // all requests since then are written down
	savedSince    time.Time // what the file says of it
	read          map[string]int64
	trouble       bool // a segment could not be read
}

// OpenRequestLog opens the log in the daemon's folder. report takes a Status, also for segments that cannot be read.
func OpenRequestLog(storeDir string, now time.Time, report report.Func) (*RequestLog, error) {
	l := &RequestLog{dir: RequestLogDir(storeDir), report: report, completeSince: now, read: make(map[string]int64)}
	l.RequestWriter = NewRequestWriter(storeDir, func(what any) {
		if status, ok := what.(RequestLogStatus); ok && status.Err != nil {
			what = RequestLogStatus{errors.Join(status.Err, remove(filepath.Join(l.dir, sinceFile)))}
		}
		report(what)
	})
	begin, err := readSince(filepath.Join(l.dir, sinceFile))
	if err != nil {
		return nil, fmt.Errorf("read since when requests to vault are written down: %w", err)
	}
	if begin.IsZero() || begin.After(now) { // the clock was wrong then, or is now
		return l, errors.Join(removeOld(storeDir), l.saveSince(storeDir))
	}
	l.completeSince, l.savedSince = begin, begin
	return l, nil
}

// MarkIncomplete says that requests may be missing among those that are written down in the daemon's folder: it was put
// back from a copy. It is to be called before Open.
func MarkIncomplete(storeDir string) error {
	return remove(filepath.Join(RequestLogDir(storeDir), sinceFile))
}

// readSince gives the zero time where it is not known.
func readSince(path string) (begin time.Time, err error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, 1000))
	birth, noBirth := fileBirth(file)
	if err = errors.Join(err, noBirth); err != nil {
		return time.Time{}, err
	}
	stamp, born, _ := strings.Cut(string(text), " ")
	if begin, err = time.Parse(time.RFC3339Nano, stamp); err != nil || born != birth {
		return time.Time{}, nil
	}
	return begin, nil
}

// fileBirth tells a file from its copies. Some file systems do not tell when a file was made (statx(2)); an inode
// number alone may be that of a file that was removed.
func fileBirth(file *os.File) (string, error) {
	var stat unix.Statx_t
	if err := unix.Statx(int(file.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &stat); err != nil {
		return "", &fs.PathError{Op: "statx", Path: file.Name(), Err: err}
	}
	return fmt.Sprintf("%d.%09d/%d", stat.Btime.Sec, stat.Btime.Nsec, stat.Ino), nil
}

// removeOld removes what versions before this package wrote.
func removeOld(storeDir string) error {
	var errs []error
	for _, name := range []string{"asked-a", "asked-b", ".asked-new"} {
		errs = append(errs, remove(filepath.Join(storeDir, name)))
	}
	return errors.Join(errs...)
}

// Read gives what all processes wrote down since it was last called, and since when that is all they asked. It removes
// segments that are too old, or too many.
func (l *RequestLog) Read(now time.Time) ([]LogEntry, time.Time) {
	logged, err := l.readSegments(now)
	if missed := l.RequestWriter.lastMissed(); !missed.IsZero() {
		l.forgetBefore(missed.Add(lateAnswer))
	}
	if err == nil && !l.completeSince.Equal(l.savedSince) && !l.RequestWriter.fails() {
		err = l.saveSince(l.RequestWriter.storeDir)
	}
	if l.trouble != (err != nil) {
		l.trouble = err != nil
		l.report(RequestLogStatus{err})
	}
	if err != nil {
		return logged, now // what is not known proves nothing
	}
	return logged, l.completeSince
}

func (l *RequestLog) forgetBefore(at time.Time) {
	if at.After(l.completeSince) {
		l.completeSince = at
	}
}

// readSegments reads the new lines of all segments, the oldest segment first.
func (l *RequestLog) readSegments(now time.Time) (logged []LogEntry, err error) {
	entries, err := os.ReadDir(l.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read what was asked of vault: %w", err)
	}
	var errs []error
	var grown []string
	room := int64(keepSize)
	for _, entry := range slices.Backward(entries) { // the newest first, since the oldest go
		info, err := entry.Info()
		if err != nil || entry.Name() == sinceFile {
			continue // removed since, or no segment
		}
		room -= info.Size()
		switch {
		case room < 0 || now.Sub(info.ModTime()) > keepTime:
			errs = append(errs, remove(filepath.Join(l.dir, entry.Name())))
			l.forgetBefore(info.ModTime())
			delete(l.read, entry.Name())
		case strings.HasSuffix(entry.Name(), suffix) && info.Size() > l.read[entry.Name()]:
			grown = append(grown, entry.Name())
		}
	}
	for _, name := range slices.Backward(grown) {
		segment, err := l.readSegment(name)
		logged, errs = append(logged, segment...), append(errs, err)
	}
	return logged, errors.Join(errs...)
}

// readSegment reads the new whole lines of a segment.
func (l *RequestLog) readSegment(name string) (logged []LogEntry, err error) {
	text, err := wholeLines(l.dir, name, l.read[name])
	l.read[name] += int64(len(text))
	for line := range strings.Lines(text) {
		if entry, ok := parseLine(strings.TrimSuffix(line, "\n")); ok {
			logged = append(logged, entry)
		}
	}
	return logged, err
}

// wholeLines reads a segment from an offset on, without a last line that is still being written.
func wholeLines(dir, name string, offset int64) (string, error) {
	segment, err := os.OpenFile(filepath.Join(dir, name), os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrPermission) {
		return "", nil // a command of root's ended before it gave the segment to us, and so before it asked
	}
	if err != nil {
		return "", fmt.Errorf("read what was asked of vault: %w", err)
	}
	defer segment.Close()
	text, err := io.ReadAll(io.NewSectionReader(segment, offset, keepSize))
	if err != nil {
		return "", fmt.Errorf("read what was asked of vault: %w", err)
	}
	return string(text[:bytes.LastIndexByte(text, '\n')+1]), nil
}

// saveSince replaces the file in one step, so that a crash leaves the old one or the new one.
func (l *RequestLog) saveSince(storeDir string) error {
	dir, err := openDir(storeDir)
	if err == nil {
		err = errors.Join(dir.Close(), writeSince(filepath.Join(l.dir, sinceFile), l.completeSince))
	}
	if err != nil {
		return fmt.Errorf("keep since when requests to vault are written down: %w", err)
	}
	l.savedSince = l.completeSince
	return nil
}

func writeSince(path string, begin time.Time) error {
	return smallfile.ReplaceBy(path, func(fresh *os.File) error {
		birth, err := fileBirth(fresh)
		if err == nil {
			_, err = fmt.Fprintf(fresh, "%s %s", begin.UTC().Format(time.RFC3339Nano), birth)
		}
		return err
	})
}

func remove(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

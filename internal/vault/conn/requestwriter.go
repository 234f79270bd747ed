package conn

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// A segment is left for a new one when it is full or old, so that old ones can be removed.
const (
	segmentSize = 1 << 20 // bytes: some 7,000 requests
	segmentTime = time.Hour
	suffix      = ".requests"
)

// RequestLogDir is the folder of the segments, below the daemon's own.
func RequestLogDir(storeDir string) string { return filepath.Join(storeDir, "own-requests") }

// RequestWriter is what one process writes. It is safe for concurrent use.
type RequestWriter struct {
	storeDir string
	report   report.Func
	process  string // begins the numbers of this process's requests

	mu      sync.Mutex
	segment *os.File // nil: none is begun
	begun   time.Time
	size    int
	last    uint64 // request
	written uint64 // lines
	failing bool
	missed  time.Time // when the last request was sent that is not written down

	syncing sync.Mutex
	synced  uint64 // lines
}

// NewRequestWriter begins the segments of a process. Nothing is made before the first request. report takes a Status
// when a request cannot be written down, and when one can be again.
func NewRequestWriter(storeDir string, report report.Func) *RequestWriter {
	process := strconv.FormatInt(time.Now().UnixNano(), 36) + "." + strconv.Itoa(os.Getpid())
	return &RequestWriter{storeDir: storeDir, report: report, process: process}
}

// Of gives the trace of the requests to one cluster.
func (w *RequestWriter) Of(cluster string) *Trace { return &Trace{writer: w, cluster: cluster} }

// Trace writes down the requests to one cluster. It is a vaultcluster.Trace.
type Trace struct {
	writer  *RequestWriter
	cluster string
}

// Sending writes a request down, onto the disk, before it is sent. answered is to be called with the id of Vault's
// answer, empty for an error, which has none, and not at all where the answer was lost on the way.
func (t *Trace) Sending(operation, path string, at time.Time) (answered func(requestID string)) {
	return t.writer.logSent(Request{Cluster: t.cluster, Operation: operation, Path: path, At: at})
}

func (w *RequestWriter) logSent(r Request) (answered func(id string)) {
	w.mu.Lock()
	w.last++
	r.Number = w.process + "." + strconv.FormatUint(w.last, 36)
	line, err := w.write(sentLine(r), r.At)
	w.mu.Unlock()
	if err == nil {
		err = w.sync(line)
	}
	w.setFailing(err, r.At)
	return func(id string) { w.Found(r.Number, id) }
}

// Found writes down the id of a request that was written down before, by whatever process.
func (w *RequestWriter) Found(number, id string) {
	w.mu.Lock()
	now := w.begun // it goes on the segment that there is
	if w.segment == nil {
		now = time.Now()
	}
	_, err := w.write(answerLine(number, id), now)
	w.mu.Unlock()
	w.setFailing(err, now)
}

// setFailing keeps whether requests can be written down. What is in no segment is known to nobody.
func (w *RequestWriter) setFailing(err error, at time.Time) {
	w.mu.Lock()
	changed := w.failing != (err != nil)
	if w.failing = err != nil; w.failing {
		w.missed = at
	}
	w.mu.Unlock()
	if changed {
		w.report(RequestLogStatus{err})
	}
}

// fails says whether the last line could not be written.
func (w *RequestWriter) fails() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failing
}

func (w *RequestWriter) lastMissed() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.missed
}

// write appends a line with one write, and gives its number. w.mu is held.
func (w *RequestWriter) write(line string, now time.Time) (uint64, error) {
	if w.segment == nil || w.size >= segmentSize || now.Sub(w.begun).Abs() >= segmentTime {
		if err := w.rotate(now); err != nil || w.segment == nil {
			return 0, err
		}
	}
	n, err := w.segment.WriteString(line + "\n")
	if w.size += n; err != nil { // the segment may end in half a line now, and is left
		return 0, errors.Join(fmt.Errorf("write down a request to vault: %w", err), w.end())
	}
	w.written++
	return w.written, nil
}

// rotate ends a segment and begins a new one. Where no daemon ever ran there is no folder and nobody to read, and none
// is begun. w.mu is held.
func (w *RequestWriter) rotate(now time.Time) error {
	if err := w.end(); err != nil {
		return err
	}
	dir, err := openDir(w.storeDir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("write down a request to vault: %w", err)
	}
	defer dir.Close()
	// Segments are read in the order of their names.
	segment, err := os.CreateTemp(dir.Name(), fmt.Sprintf("%019d-*%s", now.UnixNano(), suffix)) // 0600
	if err != nil {
		return fmt.Errorf("write down a request to vault: %w", err)
	}
	if err := errors.Join(smallfile.Give(segment, dir), dir.Sync()); err != nil {
		return errors.Join(fmt.Errorf("write down a request to vault: %w", err), segment.Close(), os.Remove(segment.Name()))
	}
	w.segment, w.begun, w.size = segment, now, 0
	return nil
}

// end ends the segment. w.mu is held.
func (w *RequestWriter) end() error {
	if w.segment == nil {
		return nil
	}
	segment := w.segment
	w.segment = nil
	return errors.Join(segment.Sync(), segment.Close())
}

// sync puts all lines up to one onto the disk. Whoever waits for another's sync is mostly served by it.
func (w *RequestWriter) sync(line uint64) error {
	w.syncing.Lock()
	defer w.syncing.Unlock()
	if w.synced >= line {
		return nil
	}
	w.mu.Lock()
	segment, upTo := w.segment, w.written
	w.mu.Unlock()
	if segment == nil {
		return nil // it has ended since, and was synced then
	}
	if err := segment.Sync(); err != nil && !errors.Is(err, os.ErrClosed) { // closed: as above
		return fmt.Errorf("write down a request to vault: %w", err)
	}
	w.synced = upTo
	return nil
}

// Close ends the segment. The daemon reads it.
func (w *RequestWriter) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.end()
}

// openDir opens the folder of the segments, and makes it where it is missing. What root makes there is for the owner of
// the daemon's folder, which must be there.
func openDir(storeDir string) (dir *os.File, err error) {
	parent, err := os.Open(storeDir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, parent.Close()) }()
	made := os.Mkdir(RequestLogDir(storeDir), 0o700)
	if made != nil && !errors.Is(made, fs.ErrExist) {
		return nil, made
	}
	dir, err = os.OpenFile(RequestLogDir(storeDir), os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil || made != nil {
		return dir, err
	}
	return dir, smallfile.Give(dir, parent)
}

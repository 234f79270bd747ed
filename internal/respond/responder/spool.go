package responder

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/response"
)

// spooled is a change that the store has not taken, as a file keeps it for the next process. Fields are only ever added.
type spooled struct {
	V      int             `json:"v"`
	Change response.Change `json:"change"`
}

const (
	spoolVersion = 1
	maxSpool     = 64 << 20 // bytes
)

// SpoolFile says how to read one. It stands for an authority to act, so only the daemon's own user or root may have written it.
var SpoolFile = smallfile.Want{What: "file of responses", Most: maxSpool, Guard: smallfile.Private, Verbatim: true}

// ErrSpool says that a text is no spool of this release.
var ErrSpool = errors.New("the file of responses cannot be read")

func parseSpool(text []byte) (file spooled, err error) {
	if err = json.Unmarshal(text, &file); err == nil && file.V != spoolVersion {
		err = fmt.Errorf("it has version %d, which this release cannot read", file.V)
	}
	if err != nil {
		return file, fmt.Errorf("%w: %w", ErrSpool, err)
	}
	return file, nil
}

// queueSpool queues what the process before could not store, and returns it.
func (r *Responder) queueSpool() response.Change {
	if _, err := os.Lstat(r.Spool); errors.Is(err, fs.ErrNotExist) {
		return response.Change{}
	}
	var file spooled
	text, err := smallfile.Read(r.Spool, SpoolFile)
	if err == nil {
		file, err = parseSpool(text)
	}
	if err != nil {
		r.Report(report.Failure("response: responses that were not stored cannot be read; the ledger lacks them", err, nil))
		return response.Change{}
	}
	j, q := &r.Memory.journal, &r.Memory.queue
	j.mu.Lock()
	defer j.mu.Unlock()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.change = merged(file.Change, q.change)
	q.added++
	q.since = time.Now()
	j.outputs = q.added
	q.work.Give()
	return file.Change
}

package responder

import (
	"context"
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// A manual response does not wait for the store, but it must not be forgotten: only its record ends a timed disable. So what the
// store has not taken in time, because it fails or is slow, goes into the spool file first. Where managers share a database, a copy
// of a file with a disable goes there as well, by another connection, since the manager with the file may never come back.

// shareWaits is how long a disable waits for that copy.
const shareWaits = time.Second

// journal is the state of the spool file.
type journal struct {
	mu      sync.Mutex // held while the file is written or removed
	outputs int        // how many it covers; 0: there is no file
	failing bool       // the last write has failed

	toShare atomic.Pointer[journalText] // nil: no copy is needed
	shared  atomic.Int64                // outputs that the copy covers
}

type journalText struct {
	text    []byte
	outputs int64
}

// secure returns when so many outputs are in the store or else in the spool file, unless neither can be written. The store has a
// time from when it got the oldest output that it still lacks, so a slow one delays only the first caller.
func (r *Responder) secure(ctx context.Context, outputs int, within time.Duration) (stored bool) {
	q := &r.Memory.queue
	if q.await(ctx, outputs, within-q.lag()) {
		return true
	}
	r.writeJournal(outputs)
	return false
}

// writeJournal writes all that the store lacks, unless the file already covers so many outputs.
func (r *Responder) writeJournal(atLeast int) {
	j := &r.Memory.journal
	j.mu.Lock()
	defer j.mu.Unlock()
	if r.Spool == "" || j.outputs >= atLeast {
		return
	}
	change, outputs, lacking := r.Memory.queue.unstored()
	if !lacking {
		return
	}
	text, err := json.Marshal(spooled{spoolVersion, change})
	if err == nil && len(change.Holds) > 0 {
		j.toShare.Store(&journalText{text, int64(outputs)})
		r.sharing.Give()
	}
	if err == nil {
		err = smallfile.Replace(r.Spool, text)
	}
	if err != nil && !j.failing {
		r.Report(report.Failure("response: the spool file cannot be written either; a crash would lose what is not stored", err, nil))
	}
	j.failing = err != nil
	if err == nil {
		j.outputs = outputs
	}
}

// dropJournal removes the file once the store has all of it.
func (r *Responder) dropJournal(stored int) {
	j := &r.Memory.journal
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.outputs == 0 || j.outputs > stored {
		return
	}
	_ = os.Remove(r.Spool) // if it stays, the store takes it again without harm
	j.outputs = 0
	j.toShare.Store(nil)
}

// shareJournal keeps the copy up to date until ctx ends.
func (r *Responder) shareJournal(ctx context.Context) {
	j := &r.Memory.journal
	for r.ShareSpool != nil && ctx.Err() == nil {
		next := j.toShare.Load()
		switch {
		case next == nil || next.outputs <= j.shared.Load():
			r.sharing.Within(ctx, time.Hour)
		case r.ShareSpool(ctx, next.text, next.outputs) == nil:
			j.shared.Store(next.outputs)
		default: // the monitor reports the database
			wait.For(ctx, time.Second)
		}
	}
}

// awaitShared gives the copy a moment to cover a task that disables an entity.
func (r *Responder) awaitShared(ctx context.Context, task response.Task, outputs int) {
	if set, ok := task.(response.SetEntity); !ok || !set.Disabled || r.ShareSpool == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, shareWaits)
	defer cancel()
	for r.Memory.journal.shared.Load() < int64(outputs) && wait.For(ctx, shareWaits/100) {
	}
}

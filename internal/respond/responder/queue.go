package responder

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// queue holds what the store has yet to take, as one change. So it grows with the goals, not with the time for which the
// store fails.
type queue struct {
	mu            sync.Mutex
	change        response.Change
	saving        response.Change // is on its way to the store
	reports       []report.Logged // for the log, after the next try
	added, stored int             // counts of outputs
	since         time.Time       // when the oldest output was queued that is not stored
	failing       bool            // the last try has failed
	work          wait.Signal
	tried         chan struct{} // closed after each try
}

func (q *queue) open() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.work, q.tried = wait.NewSignal(), make(chan struct{})
}

func (q *queue) fails() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.failing
}

// lag is how long the store has had the oldest output that it lacks.
func (q *queue) lag() time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.stored == q.added {
		return 0
	}
	return time.Since(q.since)
}

// unstored returns a copy of all that the store may lack, and how many outputs were queued until now.
func (q *queue) unstored() (change response.Change, outputs int, lacking bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return merged(merged(response.Change{}, q.saving), q.change), q.added, q.stored < q.added
}

// enqueue queues an output, and returns how many were queued until now.
func (r *Responder) enqueue(out response.Output, now time.Time) int {
	q := &r.Memory.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if !out.Changes() {
		return q.added
	}
	change, err := out.Change(now)
	if err != nil {
		r.Report(report.Failure("response: a step of a response could not be encoded; Wazuh and the ledger may lack it", err, nil))
	}
	for _, note := range out.Notes {
		if logged := note.Report(); logged != nil {
			q.reports = append(q.reports, logged)
		}
		if note.Kind == response.NoteTook || note.Kind == response.NoteEnded {
			if revoked, ok := note.Goal.Revocation(now); ok && r.Took != nil {
				r.Took(revoked)
			}
		}
	}
	if q.stored == q.added {
		q.since = now
	}
	q.change, q.added = merged(q.change, change), q.added+1
	q.work.Give()
	return q.added
}

func merged(a, b response.Change) response.Change {
	for _, plan := range b.Plans {
		a.Plans = append(slices.DeleteFunc(a.Plans, func(old response.Plan) bool { return old.ID == plan.ID }), plan)
	}
	for _, hold := range b.Holds {
		a.Holds = append(slices.DeleteFunc(a.Holds, func(old response.Hold) bool { return old.Plan == hold.Plan }), hold)
	}
	if !b.At.IsZero() {
		a.At = b.At
	}
	a.Fence, a.Intents, a.Dropped = max(a.Fence, b.Fence), append(a.Intents, b.Intents...), append(a.Dropped, b.Dropped...)
	a.Entries, a.Events = append(a.Entries, b.Entries...), append(a.Events, b.Events...)
	a.Outgrown = append(a.Outgrown, b.Outgrown...)
	return a
}

// write stores what is queued until ctx ends, and then tries once more. What is left stays for the next Run.
func (r *Responder) write(ctx context.Context) {
	for q := &r.Memory.queue; ctx.Err() == nil; {
		if r.flush(ctx) {
			q.work.Within(ctx, time.Hour)
		} else {
			wait.For(ctx, time.Second)
		}
	}
	r.flush(ctx)
}

func (r *Responder) flush(ctx context.Context) (ok bool) {
	q := &r.Memory.queue
	q.mu.Lock()
	change, reports, added, nothing := q.change, q.reports, q.added, q.added == q.stored
	q.change, q.reports = response.Change{}, nil
	q.saving = change
	q.mu.Unlock()
	if nothing {
		return true
	}

	began := time.Now()
	err := r.Store.SaveGoals(context.WithoutCancel(ctx), change)
	for _, logged := range reports {
		r.Report(logged)
	}
	if err != nil && !q.fails() {
		r.Report(report.Failure("response: the store failed; the daemon tries again", err, nil))
	}
	if err == nil && r.Stored != nil && len(change.Events)+len(change.Holds) > 0 {
		r.Stored()
	}
	if err == nil && slices.ContainsFunc(change.Intents, response.Intent.Repeats) {
		r.Wake()
	}

	q.endTry(added, began, err)
	if err == nil {
		r.dropJournal(added)
	} else {
		r.writeJournal(added)
	}
	return err == nil
}

// endTry enters the result of a try to store so many outputs, and wakes those who wait for it.
func (q *queue) endTry(outputs int, began time.Time, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.failing = err != nil
	if q.failing {
		q.change = merged(q.saving, q.change)
	} else {
		q.stored = outputs
		q.since = began // all that is left was queued later
	}
	q.saving = response.Change{}
	close(q.tried)
	q.tried = make(chan struct{})
}

// await waits until so many outputs are stored. It gives up at once while the store fails.
func (q *queue) await(ctx context.Context, outputs int, within time.Duration) (stored bool) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for {
		q.mu.Lock()
		stored, failing, tried := q.stored >= outputs, q.failing, q.tried
		q.mu.Unlock()
		if stored || failing {
			return stored
		}
		select {
		case <-tried:
		case <-ctx.Done():
			return false
		}
	}
}

package pipeline

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
)

// maxPending is how many commits may be on their way. Every few commits SQLite takes three times as long, for a
// checkpoint; with room for one only, pipeline and disk would wait for each other in turns.
const maxPending = 3

// pendingCommits go to the disk in their order while the pipeline decides about the next batch. There are some only in
// a backlog. After an error nothing more is committed: a later bookmark would skip the lines of the failed commit.
type pendingCommits []*pendingCommit

type pendingCommit struct {
	commit  store.Commit
	keys    map[alert.Key]bool // of its alerts, which the store may not know yet
	writing sync.WaitGroup
	err     error // its own, or that of a commit before it
}

// add runs write as soon as the commits before it are on the disk.
func (q *pendingCommits) add(c store.Commit, write func() error) {
	next, before := &pendingCommit{commit: c, keys: make(map[alert.Key]bool, len(c.Alerts))}, slices.Clone(*q)
	for i := range c.Alerts {
		next.keys[c.Alerts[i].Key] = true
	}
	next.writing.Go(func() {
		if next.err = before.wait(0); next.err == nil {
			next.err = write()
		}
	})
	*q = append(*q, next)
}

// wait returns when all commits but the last few are on the disk.
func (q *pendingCommits) wait(but int) error {
	n := len(*q) - but
	if n <= 0 {
		return nil
	}
	last := (*q)[n-1]
	if last.writing.Wait(); last.err != nil {
		return last.err
	}
	*q = slices.Delete(*q, 0, n)
	return nil
}

// drain waits for all commits, and returns those that are not on the disk.
func (q *pendingCommits) drain() (failed []store.Commit) {
	for _, c := range *q {
		if c.writing.Wait(); c.err != nil {
			failed = append(failed, c.commit)
		}
	}
	*q = nil
	return failed
}

func (q *pendingCommits) have(key alert.Key) bool {
	return slices.ContainsFunc(*q, func(c *pendingCommit) bool { return c.keys[key] })
}

// commit stores what a job has led to, behind the commits before it.
func (p *Pipeline) commit(ctx context.Context, j *job) error {
	c := j.commit
	// Decisions read incidents, intents and approvals from the store, so the next batch has to wait for these.
	if !j.backlog || j.empty() || len(c.Incidents)+len(c.Intents)+len(c.Approvals) > 0 {
		if err := p.pending.wait(0); err != nil || j.empty() {
			return err
		}
		return p.write(ctx, c)
	}
	if err := p.pending.wait(maxPending - 1); err != nil {
		return err
	}
	p.pending.add(c, func() error {
		if p.write(ctx, c) == nil {
			return nil
		}
		return p.retry(ctx, func() error { return p.write(ctx, c) })
	})
	return nil
}

// TakeOver stores what the pipeline before a reload has decided and could not store. It must succeed before the
// bookmarks are read for Run. The memory knows those decisions, so an alert that was read again would rest in its own
// cooldown.
func (p *Pipeline) TakeOver(ctx context.Context) error {
	for len(p.unstored) > 0 {
		if err := p.write(ctx, p.unstored[0]); err != nil {
			return fmt.Errorf("store the decisions from before the reload: %w", err)
		}
		p.unstored = slices.Delete(p.unstored, 0, 1)
	}
	return nil
}

// write stores a commit, also when ctx has ended: after a reload the memory still knows what was decided.
func (p *Pipeline) write(ctx context.Context, c store.Commit) error {
	began := time.Now()
	err := p.deps.Store.Commit(context.WithoutCancel(ctx), c)
	p.report(CommitResult{Took: time.Since(began), Err: err})
	if err != nil {
		return err
	}
	for _, n := range c.Incidents {
		p.incidents.Set([2]string{n.Cluster, n.Subject}, &n)
	}
	if len(c.Events)+len(c.Intents) > 0 {
		p.deps.Committed(len(c.Events), len(c.Intents))
	}
	return nil
}

package pipeline

import (
	"context"
	"sync"
	"time"

	"custom-vault/internal/alert"
	"custom-vault/internal/store"
)

// pendingCommit is a commit that goes to the disk while the pipeline decides about the next batch. There is at most
// one, and only in a backlog.
type pendingCommit struct {
	keys    map[alert.Key]bool // of its alerts, which the store may not know yet
	writing sync.WaitGroup
	err     error
}

// wait returns when the commit is on the disk. After an error nothing more may be committed: a later bookmark would
// skip the lines of this commit.
func (c *pendingCommit) wait() error {
	c.writing.Wait()
	c.keys = nil
	return c.err
}

// commit stores what a job has led to, behind the commit before it.
func (p *Pipeline) commit(ctx context.Context, j *job) error {
	if err := p.pending.wait(); err != nil || j.empty() {
		return err
	}
	c := j.commit
	// Decisions read incidents, intents and approvals from the store, so the next batch has to wait for these.
	if !j.backlog || len(c.Incidents)+len(c.Intents)+len(c.Approvals) > 0 {
		return p.write(ctx, c)
	}
	p.pending.keys = make(map[alert.Key]bool, len(c.Alerts))
	for i := range c.Alerts {
		p.pending.keys[c.Alerts[i].Key] = true
	}
	p.pending.writing.Go(func() {
		if p.write(ctx, c) != nil {
			p.pending.err = p.retry(ctx, func() error { return p.write(ctx, c) })
		}
	})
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

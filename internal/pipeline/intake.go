package pipeline

import (
	"context"

	"custom-vault/internal/wazuh/follow"
)

// read reads a source, and parses ahead. What the pipeline has not taken yet is held, and what comes meanwhile is
// added, up to the limits of one batch: so an alert that a rule could act on is seen while the pipeline still waits for
// Vault. When the source fails, its error comes behind what it gave.
func (p *Pipeline) read(ctx context.Context, source Source, jobs chan<- *job) error {
	parsed, failed := make(chan *job), make(chan error, 1)
	go func() { failed <- p.parseAhead(ctx, source, parsed) }() // ended when its error is taken
	var held *job
	var err error
	for held != nil || err == nil {
		in, out, press := parsed, jobs, p.urgent
		switch {
		case held == nil:
			out, press = nil, nil
		case held.full():
			in = nil
		case !held.acting:
			press = nil
		}
		select {
		case next := <-in:
			held = held.join(next)
		case out <- held:
			held = nil
		case press <- struct{}{}:
		case err = <-failed:
		case <-ctx.Done():
			if err == nil {
				err = <-failed
			}
			return err
		}
	}
	return err
}

func (p *Pipeline) parseAhead(ctx context.Context, source Source, parsed chan<- *job) error {
	for {
		batch, err := source.Next(ctx)
		if err != nil {
			return err
		}
		select {
		case parsed <- p.newJob(batch):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// join adds the job behind it, of the same source. The first may be nil.
func (j *job) join(next *job) *job {
	if j == nil {
		return next
	}
	if next.Bookmark != "" {
		j.Bookmark = next.Bookmark
	}
	j.Until = next.Until
	j.Gaps, j.echoes = append(j.Gaps, next.Gaps...), append(j.echoes, next.echoes...)
	j.parsed, j.foreign = append(j.parsed, next.parsed...), append(j.foreign, next.foreign...)
	j.lines, j.bytes, j.acting = j.lines+next.lines, j.bytes+next.bytes, j.acting || next.acting
	return j
}

// full says that nothing more is to be held: then nobody knows what comes behind it.
func (j *job) full() bool { return j.lines >= limits.Lines || j.bytes >= limits.Bytes }

// catchesUp says that alerts.json had no more lines behind those of the job.
func (j *job) catchesUp() bool { return j.Source == string(follow.Alerts) && !j.Until.IsZero() }

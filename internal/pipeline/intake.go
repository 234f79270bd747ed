package pipeline

import (
	"cmp"
	"context"

	"custom-vault/internal/wazuh/source"
)

// read reads a source ahead of the stages. It joins what the pipeline has not taken yet into one job, until it is full,
// so that an alert that a rule could act on is seen while the pipeline still waits for Vault. When the
// source fails, read hands on what it has before it returns the error.
func (p *Pipeline) read(ctx context.Context, from source.Source, primary bool, jobs chan<- *job) error {
	parsed, failed := make(chan *job), make(chan error, 1)
	go func() { failed <- p.readAhead(ctx, from, primary, parsed) }() // ended when its error is taken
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

func (p *Pipeline) readAhead(ctx context.Context, from source.Source, primary bool, parsed chan<- *job) error {
	for {
		batch, err := from.Next(ctx)
		if err != nil {
			return err
		}
		j := p.newJob(batch)
		j.primary = primary
		select {
		case parsed <- j:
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
	j.cursor, j.until = cmp.Or(next.cursor, j.cursor), next.until
	j.gaps, j.echoes = append(j.gaps, next.gaps...), append(j.echoes, next.echoes...)
	j.parsed, j.foreign = append(j.parsed, next.parsed...), append(j.foreign, next.foreign...)
	j.lines, j.bytes, j.acting = j.lines+next.lines, j.bytes+next.bytes, j.acting || next.acting
	return j
}

// maxJoined is how many lines of a backlog go into one commit. Each commit writes the last minute of the trail's index anew.
const maxJoined = 4 * source.MaxLines

// full says that nothing more is to be held: then nobody knows what comes behind it.
func (j *job) full() bool { return j.lines >= maxJoined || j.bytes >= source.MaxBytes }

package pipeline

import (
	"context"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/report"
)

// inFlight is a commit that is written while the next job is decided. There is at most one, and only during a backlog.
// The next job must find what it holds: Known and LastIncidents are completed from it, and GraveIncident waits for it.
type inFlight struct {
	job     *job
	written chan struct{}
	err     error // of the last try; valid once written is closed
}

// mayOverlap reports whether a decided job can be in flight: more waits behind it, and it has nothing that guards read.
func (j *job) mayOverlap() bool {
	return j.primary && j.full() && j.until.IsZero() && len(j.commit.Intents)+len(j.commit.Approvals) == 0
}

// startCommit puts a job in flight. awaitCommit must have succeeded.
func (p *Pipeline) startCommit(ctx context.Context, j *job) {
	f := &inFlight{job: j, written: make(chan struct{})}
	p.inFlight = f
	go func() {
		defer close(f.written)
		if f.err = p.commit(ctx, j.commit); f.err != nil {
			p.report(report.Failure(triesAgain, f.err, nil))
		}
	}()
}

// awaitCommit returns nil once nothing is in flight. It tries a failed commit again, once.
func (p *Pipeline) awaitCommit(ctx context.Context) error {
	f := p.inFlight
	if f == nil {
		return nil
	}
	if <-f.written; f.err != nil {
		if f.err = p.commit(ctx, f.job.commit); f.err != nil {
			return f.err
		}
	}
	p.inFlight = nil
	p.advance(f.job)
	return nil
}

// drain tries the commit in flight until it is stored. If ctx ends first, the next pipeline stores it.
func (p *Pipeline) drain(ctx context.Context) {
	try := func() error { return p.awaitCommit(ctx) }
	if try() != nil && p.retry(ctx, try) != nil { // once ctx has ended, retry does not try at all
		p.unstored, p.inFlight = append(p.unstored, p.inFlight.job.commit), nil
	}
}

// addKnown adds its alerts to those that the store knows. f may be nil.
func (f *inFlight) addKnown(known map[alert.Key]bool) {
	if f == nil {
		return
	}
	for i := range f.job.identified {
		known[f.job.identified[i].Alert.Key] = true
	}
}

// addIncidents brings those that were read from the store up to date. f may be nil.
func (f *inFlight) addIncidents(last map[subjectKey]*incident.Incident) {
	if f == nil {
		return
	}
	subjects := make(map[string]string, len(f.job.commit.Incidents))
	for _, n := range f.job.commit.Incidents {
		subjects[n.ID] = n.Subject
	}
	for key, stored := range last {
		if stored != nil && subjects[stored.ID] != "" && subjects[stored.ID] != key.subject { // it has changed its subject
			last[key] = nil
		}
	}
	for _, n := range f.job.commit.Incidents {
		key := subjectKey{n.Cluster, n.Subject}
		if stored, wanted := last[key]; wanted && (stored == nil || !n.Last.Before(stored.Last)) {
			last[key] = &n
		}
	}
}

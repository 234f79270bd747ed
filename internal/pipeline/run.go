package pipeline

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// tick is the pace of the pipeline when nothing comes: suspects are judged, and our request ids kept.
const tick = 10 * time.Second

// headStart bounds how long the other sources wait for the first one, which may be unreadable.
const headStart = 3 * time.Second

// afterFailure is when a batch is tried again that was not kept.
var afterFailure = wait.Pace{First: 100 * time.Millisecond, Most: 5 * time.Second}

// Run handles what the sources yield until ctx ends or a source fails. The sources must be open. A batch that cannot be
// committed is retried until it can, and its source is not read meanwhile.
//
// The first source must be the complete one, and is read first: another may end behind a theft, where the first also
// shows that operators have sealed and unsealed Vault since.
func (p *Pipeline) Run(ctx context.Context, sources ...source.Source) error {
	jobs, better := make(chan *job), make(chan []answer) // unbuffered: work waits in the sources, not in memory
	p.catchingUp.Store(true)
	p.restoreWaits()
	readers, reading := errgroup.WithContext(ctx)
	readers.Go(func() error { return p.retryLookups(reading, better) })
	copying := make(chan func())
	readers.Go(func() error { return p.keepMemory(reading, copying) })
	firstOnly, admitOthers := context.WithTimeout(reading, headStart)
	defer admitOthers()
	for i, from := range sources {
		readers.Go(func() error {
			if i > 0 {
				<-firstOnly.Done()
			}
			return p.read(reading, from, i == 0, jobs)
		})
	}
	ticks, polls := time.Tick(tick), time.Tick(pollEvery)
	var decided []Decided // reused from job to job: a full one has 2 MB
	p.announceNoSources(ctx)
	for reading.Err() == nil {
		p.deps.OnProgress()
		select {
		case j := <-jobs:
			admitOthers()
			behind := p.catchingUp.Load()
			j.result.Decided = decided
			p.processWithRetry(ctx, j)
			decided = slices.Delete(j.result.Decided, 0, len(j.result.Decided))
			if behind && !p.catchingUp.Load() { // a daemon that crashes again and again may not live until the first tick
				p.decideLeft(ctx)
			}
		case found := <-better:
			p.decideAgain(ctx, found)
		case <-polls:
			p.decideLeft(ctx)
		case <-ticks:
			p.processWithRetry(ctx, new(job))
			p.announceNoSources(ctx)
		case copyPart := <-copying:
			p.drain(ctx)
			copyPart()
		case <-reading.Done():
		}
	}
	p.drain(ctx)
	err := readers.Wait()
	if p.deps.OnCheckpoint != nil {
		p.checkpoint = p.storeCheckpoint(ctx, p.takeCheckpoint(p.checkpoint))
	} else {
		p.keepBaselines(ctx)
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, ctx.Err()) {
		return nil
	}
	return err
}

// processWithRetry goes on with a batch until it is stored or ctx ends. If it is decided by then, the next pipeline
// stores it. After a restart it is read again.
func (p *Pipeline) processWithRetry(ctx context.Context, j *job) {
	if p.retry(ctx, func() error { return p.process(ctx, j) }) == nil {
		return
	}
	if p.drain(ctx); j.step == stepDecided {
		p.unstored = append(p.unstored, j.commit)
	}
}

const triesAgain = "pipeline: alerts could not be written to the store; the daemon tries again"

// retry tries something with the store until it succeeds or ctx ends.
func (p *Pipeline) retry(ctx context.Context, try func() error) error {
	return afterFailure.Retry(ctx, func() error {
		err := try()
		p.deps.OnProgress()
		return err
	}, func(err error, again time.Duration) {
		p.report(report.Failure(triesAgain, err, report.Fields{"again_in": again.String()}))
	})
}

// announceNoSources publishes an event about each cluster without sources, once a day. After a restart on the same day
// the outbox dedupes it.
func (p *Pipeline) announceNoSources(ctx context.Context) {
	j := &job{commit: store.Commit{At: p.deps.Now()}}
	day := j.commit.At.UTC().Format(time.DateOnly)
	if p.noSourcesReported == day {
		return
	}
	p.noSourcesReported = day
	for _, cluster := range p.cfg.Clusters {
		if len(cluster.Sources) == 0 {
			p.report(report.Failure("decide: the cluster has no sources, so it is never sealed; enrich config check prints what to add", nil,
				report.Fields{"cluster": cluster.Name}))
			p.publish(j, event.NoSources(cluster.Name, j.commit.At), nil)
		}
	}
	_ = p.retry(ctx, func() error { return p.commit(ctx, j.commit) }) // if ctx ends first, the next pipeline announces it
}

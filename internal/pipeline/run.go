package pipeline

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuh/follow"
)

// Source gives batches of lines, in order, each with the bookmark behind it. Next waits until there is something.
type Source interface {
	Next(ctx context.Context) (Batch, error)
}

// tick is the pace of the pipeline when nothing comes: suspects are judged, and our request ids kept.
const tick = 10 * time.Second

// keepEvery is how often the memory is written down. A crash costs what was counted since.
const keepEvery = 5 * time.Minute

// headStart bounds how long the other sources wait for the first one, which may be unreadable.
const headStart = 3 * time.Second

// afterFailure is when a batch is tried again that was not kept.
var afterFailure = wait.Pace{First: 100 * time.Millisecond, Most: 5 * time.Second}

// Run reads the sources and handles what they give until ctx ends. A batch that could not be handled is tried again
// until it can: its source waits meanwhile, and the lines wait in their files.
//
// The first source gives the first batch. It is alerts.json: the journal may end behind a theft, where alerts.json also
// shows that operators have sealed and unsealed Vault since.
func (p *Pipeline) Run(ctx context.Context, sources ...Source) error {
	jobs, better := make(chan *job), make(chan []answer) // unbuffered: work waits in files, not in memory
	p.catchingUp.Store(true)
	p.restoreWaits()
	defer func() { p.unstored = append(p.pending.drain(), p.unstored...) }()
	readers, reading := errgroup.WithContext(ctx)
	readers.Go(func() error { return p.retryLookups(reading, better) })
	copying := make(chan func())
	readers.Go(func() error { return p.keepMemory(reading, copying) })
	firstOnly, admitOthers := context.WithTimeout(reading, p.headStart)
	defer admitOthers()
	for i, source := range sources {
		readers.Go(func() error {
			if i > 0 {
				<-firstOnly.Done()
			}
			return p.read(reading, source, jobs)
		})
	}
	ticks := time.NewTicker(tick) // also where batches come without a pause
	defer ticks.Stop()
	polls := time.NewTicker(p.pollEvery)
	defer polls.Stop()
	for ctx.Err() == nil && reading.Err() == nil {
		p.report(Heartbeat{})
		select {
		case j := <-jobs:
			admitOthers()
			j.backlog = j.full() && j.Until.IsZero()
			behind := p.catchingUp.Load()
			j.unattended = true
			p.processWithRetry(ctx, j)
			if behind && !p.catchingUp.Load() { // a daemon that crashes again and again may not live until the first tick
				p.decideLeft(ctx)
			}
		case found := <-better:
			p.decideAgain(ctx, found)
		case <-polls.C:
			p.decideLeft(ctx)
		case <-ticks.C:
			p.processWithRetry(ctx, p.newJob(Batch{}))
		case copyPart := <-copying:
			_ = p.pending.wait(0) // it fails only when ctx has ended
			copyPart()
		case <-reading.Done():
		}
	}
	err := readers.Wait()
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// keepMemory has the memory written down now and then. That goes on beside the line, which is asked for one part after
// the other: no alert waits for more than one.
func (p *Pipeline) keepMemory(ctx context.Context, copying chan<- func()) error {
	ticks := time.NewTicker(p.keepEvery)
	defer ticks.Stop()
	for {
		select {
		case <-ticks.C:
			p.deps.KeepMemory(p.partsOf(ctx, copying))
		case <-ctx.Done():
			return nil
		}
	}
}

// partsOf gives the memory part by part, each copied by the line itself, whose memory it is.
func (p *Pipeline) partsOf(ctx context.Context, copying chan<- func()) func() (observe.Part, error) {
	var next func() (observe.Part, error)
	return func() (part observe.Part, err error) {
		copied := make(chan struct{})
		copyPart := func() {
			defer close(copied)
			if next == nil {
				next = p.Copy()
			}
			part, err = next()
		}
		select {
		case copying <- copyPart:
			<-copied
			return part, err
		case <-ctx.Done():
			return observe.Part{}, ctx.Err()
		}
	}
}

// processWithRetry goes on with a batch until it is stored or ctx ends. If it is decided by then, the next pipeline
// stores it. After a restart it is read again.
func (p *Pipeline) processWithRetry(ctx context.Context, j *job) (decided bool) {
	err := p.retry(ctx, func() error { return p.process(ctx, j) })
	if err != nil && j.step == stepDecided {
		p.unstored = append(p.unstored, j.commit)
	}
	return j.step == stepDecided
}

// retry tries something with the store until it succeeds or ctx ends.
func (p *Pipeline) retry(ctx context.Context, try func() error) error {
	return afterFailure.Retry(ctx, func() error {
		err := try()
		p.report(Heartbeat{})
		return err
	}, func(err error, again time.Duration) {
		p.report(report.Failure("pipeline: alerts could not be written to the store; the daemon tries again", err, report.Fields{"again_in": again.String()}))
	})
}

// limits bound one batch: enough to make a transaction worth its sync, little enough to be quick.
var limits = follow.Limits{Lines: 512, Bytes: 4 << 20}

// FollowerSource is a follower as a Source. With Committed set, which a journal's has, hours of the journal that were
// read and committed are deleted now and then.
type FollowerSource struct {
	*follow.Follower
	Committed func(ctx context.Context) (follow.Bookmark, error)
	Report    report.Func

	lastPrune    time.Time
	lastBookmark string // the last bookmark that was handed on
}

// pruneEvery is how often old hours of the journal are looked for.
const pruneEvery = 10 * time.Minute

func (f *FollowerSource) prune(ctx context.Context) {
	if f.Committed == nil || time.Since(f.lastPrune) < pruneEvery {
		return
	}
	f.lastPrune = time.Now()
	committed, err := f.Committed(ctx)
	if err != nil || committed.IsZero() {
		return // the pipeline reports a store that fails
	}
	removed, err := f.Follower.Prune(committed)
	f.Report(Pruned{removed, err})
}

// Next gives the follower's next lines and gaps.
func (f *FollowerSource) Next(ctx context.Context) (Batch, error) {
	f.prune(ctx)
	got, err := f.Follower.Next(ctx, limits)
	if err != nil {
		return Batch{}, err
	}
	batch := Batch{Source: string(got.After.Source), Bookmark: got.After.String(), Since: got.Since, Until: got.Until}
	if batch.Bookmark == f.lastBookmark && len(got.Items) == 0 {
		batch.Bookmark = "" // nothing came, and there is nothing to keep
		return batch, nil
	}
	f.lastBookmark = batch.Bookmark
	for _, item := range got.Items {
		if item.Gap != nil {
			batch.Gaps = append(batch.Gaps, Gap{Behind: item.After.String(), Offset: item.Gap.Offset, Gap: event.Gap{
				Source: string(item.Source), File: item.Gap.File, Reason: string(item.Gap.Reason), Bytes: item.Gap.Bytes,
			}})
			continue
		}
		batch.Lines = append(batch.Lines, Line{Source: string(item.Source), File: item.File, Offset: item.Offset, Text: item.Text})
	}
	return batch, nil
}

package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// job is a batch on its way through the stages. Each step either fails without a trace or is done for good, so that a
// job can be retried from where it failed: to count an alert twice, or to take a suspect from the screen and then
// forget it, would change what is decided.
type job struct {
	source string
	cursor source.Cursor
	until  time.Time // as in source.Batch
	gaps   []source.Gap

	step       step
	parsed     []Accepted
	foreign    []Accepted     // lines from no declared source
	echoes     []*alert.Alert // events of ours that are back
	markers    []string       // see announceMarkers
	identified []Identified
	commit     store.Commit
	result     Result
	rows       []rowKind // of result.Decided

	lines, bytes int  // that were read
	primary      bool // it comes from the first source of Run
	acting       bool // a rule could act on one of the alerts
}

type step int

const (
	stepParsed     step = iota // parsed is filled
	stepIdentified             // identified is filled
	stepDecided                // commit and result are filled
)

// process takes a job from where it is to its end, or until it is in flight.
func (p *Pipeline) process(ctx context.Context, j *job) error {
	idle := j.source != "" && j.cursor == "" && len(j.parsed)+len(j.foreign)+len(j.echoes)+len(j.gaps) == 0
	if !idle {
		if err := p.runStages(ctx, j); err != nil {
			p.report(CommitResult{Err: err})
			return err
		}
	}
	if err := p.awaitCommit(ctx); err != nil {
		return err
	}
	if j.mayOverlap() {
		p.startCommit(ctx, j)
		return nil
	}
	if err := p.commit(ctx, j.commit); err != nil {
		return err
	}
	p.advance(j)
	return nil
}

// advance notes how far a source is stored.
func (p *Pipeline) advance(j *job) {
	if j.primary && j.cursor != "" {
		p.committedAt = j.cursor
	}
	p.announceMarkers(j)
	if j.catchesUp() {
		p.catchingUp.Store(false)
	}
	if !j.until.IsZero() {
		p.deps.OnRead(j.source, j.until)
	}
}

// catchesUp reports whether the first source had nothing behind the job.
func (j *job) catchesUp() bool { return j.primary && !j.until.IsZero() }

// runStages does everything but the commit.
func (p *Pipeline) runStages(ctx context.Context, j *job) error {
	if j.step == stepParsed {
		if j.markers == nil { // before accept drops those that another source has brought
			j.markers = markersIn(j.parsed)
		}
		accepted, err := p.accept(ctx, j.parsed)
		if err != nil {
			return err
		}
		p.rehashDecoys(ctx, accepted)
		p.screen(accepted)
		j.identified, j.step = p.identify(ctx, accepted, j.identified), stepIdentified
	}
	if j.step == stepIdentified {
		snap, err := p.takeSnapshot(ctx, j)
		if err != nil {
			return err
		}
		p.decideBatch(j, snap)
		j.step = stepDecided
	}
	return nil
}

// decideBatch observes and decides each alert, and gathers the commit. It cannot fail: what it needs is in the
// snapshot.
func (p *Pipeline) decideBatch(j *job, snap *snapshot) {
	j.commit.At = snap.now
	j.result.Decided = slices.Grow(j.result.Decided, len(j.identified))
	for _, a := range j.foreign {
		escalation.MarkUntrusted(p.windows, a.Alert)
	}
	p.publishDigests(j)
	d := &p.deciding
	for i := range j.identified {
		in := j.identified[i]
		snap.confirmer.rest = j.identified[i+1:]
		switch {
		case in.own():
			j.commit.Alerts = append(j.commit.Alerts, in.row("own"))
			p.addUsage(j, &j.identified[i], declared.Known{})
		case in.awaited == pending.Response:
			p.decideAfterResponse(j, in, snap)
		case in.before != nil:
			p.addLate(j, in, snap)
		default:
			observed := p.observe(in)
			p.decide(d, &observed, snap)
			p.addDecided(j, d, snap)
			p.measureCoverage(d, snap.now)
			p.noteForDigest(d, snap.now)
			p.addNewcomer(d, snap)
			p.screenSeal(d, snap)
			p.prove(j, d, snap)
			p.await(d)
		}
	}
	p.addForeignLines(j, snap.now)
	p.encodeRows(j)
	p.addOtherManager(j, snap)
	p.addProgress(j)
	p.addIntruders(j, snap)
	p.reportNewcomers(j, snap)
	for _, n := range snap.changed {
		j.commit.Incidents = append(j.commit.Incidents, *n)
	}
	p.reportEvicted(j, snap.now)
	p.addSummaries(j)
	p.addCoverage(&j.commit, keepEvery)
	p.addDigests(j)
	p.addWaits(j)
	p.addFindings(j)
	p.addBaselines(&j.commit, baselinesAtOnce)
	j.result.Foreign, j.result.Events, j.result.Intents = len(j.foreign), len(j.commit.Events), len(j.commit.Intents)
}

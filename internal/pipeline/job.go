package pipeline

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// job is a batch on its way. Each of its steps either fails without a trace or is done for good, so that a job can be
// taken up again where it failed: to count an alert twice, or to take a suspect from the screen and then forget it,
// would change what is decided.
type job struct {
	Batch
	step       step
	parsed     []Accepted
	foreign    []Accepted // from no source
	identified []Identified
	commit     store.Commit
	result     Result
	settled    []alert.Key // alerts that were left to a response, and are not any more once this is kept

	dry          bool           // only decisions are wanted: nothing is kept
	unattended   bool           // nobody reads the decisions in result, which are 4 kB each
	echoes       []*alert.Alert // events of ours that are back
	lines, bytes int            // that were read
	backlog      bool           // the batch is full, and more lines wait behind it
	acting       bool           // a rule could act on one of the alerts
}

type step int

const (
	stepParsed     step = iota // parsed is filled
	stepIdentified             // identified is filled
	stepDecided                // commit and result are filled
)

func (p *Pipeline) newJob(batch Batch) *job {
	j := &job{Batch: batch, lines: len(batch.Lines)}
	for _, line := range batch.Lines {
		j.bytes += len(line.Text)
	}
	j.parsed, j.foreign = p.splitForeign(p.parse(batch.Lines))
	now := p.deps.Now()
	j.parsed, j.echoes = p.splitEchoes(j.parsed, now)
	for i := range j.parsed {
		j.parsed[i].Arrived = arrivedAt(j.parsed[i].Alert.Timestamp, batch.Since, now)
	}
	j.acting = slices.ContainsFunc(j.parsed, func(a Accepted) bool { return a.Rule != "" })
	j.Lines = nil // what is ours of them is parsed
	return j
}

// splitEchoes takes our own events out of what was read: that they are back proves that they were published. Their rows
// in the outbox say that they were handled, so they need none among the alerts.
func (p *Pipeline) splitEchoes(parsed []Accepted, at time.Time) (others []Accepted, echoes []*alert.Alert) {
	others = parsed[:0]
	for _, a := range parsed {
		if a.Alert.Kind != alert.KindOwn {
			others = append(others, a)
			continue
		}
		p.report(Arrived{a.Source, a.Alert, true})
		p.report(Screened{Verdict: screen.Echo})
		p.report(Seen{a.Alert.Own.EventID, at})
		echoes = append(echoes, a.Alert)
	}
	return others, echoes
}

// prepare does everything but the commit.
func (p *Pipeline) prepare(ctx context.Context, j *job) error {
	if j.step == stepParsed {
		accepted, err := p.accept(ctx, j.parsed)
		if err != nil {
			return err
		}
		p.screen(accepted)
		j.identified, j.step = p.identify(ctx, accepted), stepIdentified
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

// decideBatch decides about every alert and gathers what follows. It cannot fail: what it needs was read before.
func (p *Pipeline) decideBatch(j *job, snap *snapshot) {
	j.commit.At = snap.now
	if j.dry {
		j.result.Decided = make([]Decided, 0, len(j.identified))
	} else {
		j.commit.Alerts = make([]store.Alert, 0, len(j.identified))
	}
	for _, echo := range j.echoes {
		j.commit.Seen = append(j.commit.Seen, echo.Own.EventID)
	}
	if j.Source != "" && j.Bookmark != "" {
		j.commit.Bookmarks = map[string]string{j.Source: j.Bookmark}
	}
	for _, a := range j.foreign {
		escalation.Disown(p.windows, a.Alert)
	}
	d := new(Decided) // one after the other
	for _, identified := range j.identified {
		switch {
		case p.addOwn(j, identified):
		case identified.awaited == awaitsResponse:
			p.decideAfterResponse(j, identified, snap)
		case identified.before != nil:
			p.addLate(j, identified, snap)
		default:
			*d = p.decide(p.observe(identified), snap)
			p.addDecided(j, d, snap)
			if !j.dry {
				p.addNewcomer(d, snap)
				p.addForeignSeal(d, snap)
			}
			p.prove(j, d, snap)
			p.awaitProof(d)
			if !j.dry {
				p.leaveToResponse(*d)
			}
		}
	}
	p.addForeign(j, snap.now)
	if j.dry {
		p.proving = nil // for the store
		return
	}
	p.reportNoSources(j, snap.now)
	p.reportOtherManager(j, snap)
	for _, gap := range j.Gaps {
		p.report(gap)
		p.publish(j, event.Lost(gap.Gap, gap.Behind), nil)
	}
	p.addMisuses(j, snap)
	p.reportNewcomers(j, snap)
	for _, n := range snap.changed {
		j.commit.Incidents = append(j.commit.Incidents, *n)
	}
	p.reportDropped(j, snap.now)
	p.addWaits(j)
	p.addFindings(j)
	j.result.Events, j.result.Intents = len(j.commit.Events), len(j.commit.Intents)
}

// empty reports whether there is nothing to commit.
func (j *job) empty() bool {
	c := &j.commit
	return len(c.Bookmarks)+len(c.Alerts)+len(c.Late)+len(c.Incidents)+len(c.Events)+len(c.Intents)+len(c.Seen)+len(c.Suspects)+len(c.Settled)+len(c.Waits)+len(c.Memories) == 0
}

// addOwn adds an alert about our own doing to the commit, and says whether it is one.
func (p *Pipeline) addOwn(j *job, in Identified) bool {
	if !in.own() {
		return false
	}
	j.commit.Alerts = append(j.commit.Alerts, in.row("own"))
	return true
}

// addDecided gathers what a decided alert leads to.
func (p *Pipeline) addDecided(j *job, d *Decided, snap *snapshot) {
	p.decided(j, d, firstRow)
	if j.dry {
		return
	}
	if d.Event != nil {
		p.publish(j, *d.Event, d.Alert)
	}
	j.commit.Offspring = append(j.commit.Offspring, d.offspring()...)
	j.commit.Memories = append(j.commit.Memories, d.replacement()...)
	p.addIntent(j, d, snap)
	p.addApproval(j, d, snap)
	p.addSuspect(j, d, snap)
	if p.mayImprove(d) {
		p.late.add(*d, snap.now)
	}
}

// decided gathers the row of a decided alert, and reports it.
func (p *Pipeline) decided(j *job, d *Decided, row rowKind) {
	p.addRow(j, d, row)
	p.report(d)
}

func encodeFailure(d *Decided, err error) report.Entry {
	return report.Failure("keep: an alert is stored without its decision, which could not be encoded", err, report.Fields{"alert": d.Alert.ID})
}

// addSuspect keeps a suspect in the same commit that says that its line was read: the screen remembers it only for as
// long as this process lives.
func (p *Pipeline) addSuspect(j *job, d *Decided, snap *snapshot) {
	if d.Verdict != screen.Suspect && d.Verdict != screen.Stranger {
		return
	}
	text, err := json.Marshal(d.Alert)
	if err != nil {
		p.report(report.Failure("keep: a suspicious request could not be stored; a restart within 30 seconds forgets it", err, report.Fields{"alert": d.Alert.ID}))
		return
	}
	j.commit.Suspects = append(j.commit.Suspects, store.Suspect{Key: d.Alert.Key, Until: snap.now.Add(screen.SuspectTimeout), Alert: string(text)})
}

// addIntent gathers the response that was decided on.
func (p *Pipeline) addIntent(j *job, d *Decided, snap *snapshot) {
	p.recordHeld(j, d, snap.now)
	switch intent, ok, err := d.intent(snap.now); {
	case err != nil:
		p.report(report.Failure("keep: a response was decided and could not be stored; it will not be carried out", err, report.Fields{"alert": d.Alert.ID}))
	case ok:
		j.commit.Intents = append(j.commit.Intents, intent)
		if intent.Action == escalation.Seal {
			snap.markPlanned(d.Cluster)
			p.lastIntents.Store(d.Cluster, escalation.EvidenceTime(d.Alert))
		}
	}
}

// publish gathers an event, and says which alert it is about; nil: none. An event about an alert that an earlier daemon
// may have handled may have been published: it has the same id then, and stands further on in alerts.json.
func (p *Pipeline) publish(j *job, e event.Event, about *alert.Alert) {
	message, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		p.report(report.Failure("keep: an event could not be encoded; Wazuh does not get it", err, report.Fields{"event_id": e.ID}))
		return
	}
	var alerted time.Time
	if about != nil {
		message.Alert, alerted = about.Key, about.Timestamp
		if p.deps.History.Forgot(alerted) {
			message.Await = j.commit.At
		}
	}
	j.commit.Events = append(j.commit.Events, message)
	p.report(Published{e.Kind, e.ID, alerted})
}

// addSighting adds a sighting to the incident of its subject.
func (snap *snapshot) addSighting(s incident.Sighting) *incident.Incident {
	key := [2]string{s.Cluster, s.Subject}
	next := incident.Join(snap.incidents[key], s)
	if next != nil {
		snap.incidents[key], snap.changed[next.ID] = next, next
	}
	return next
}

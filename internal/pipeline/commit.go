package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// commit stores all that a batch has led to, in one transaction. It does so also when ctx has ended: after a reload the
// memory still knows what was decided.
func (p *Pipeline) commit(ctx context.Context, c store.Commit) error {
	if len(c.Bookmarks)+len(c.Alerts)+len(c.Routine)+len(c.Late)+len(c.Incidents)+len(c.Events)+len(c.Intents)+len(c.Seen)+
		len(c.Suspects)+len(c.Settled)+len(c.Waits)+len(c.Memories)+len(c.Edges)+len(c.Uses) == 0 {
		return nil
	}
	began := time.Now()
	err := p.deps.Store.Commit(context.WithoutCancel(ctx), c)
	p.report(CommitResult{Took: time.Since(began), Err: err})
	if err != nil {
		return err
	}
	if len(c.Events)+len(c.Intents) > 0 {
		p.deps.Committed(len(c.Events), len(c.Intents))
	}
	return nil
}

// TakeOver stores what the pipeline before a reload has decided and could not store. It must succeed before the cursors
// are read for Run: the memory knows those decisions, so an alert that was read again would rest in its own cooldown.
func (p *Pipeline) TakeOver(ctx context.Context) error {
	for len(p.unstored) > 0 {
		if err := p.commit(ctx, p.unstored[0]); err != nil {
			return fmt.Errorf("store the decisions from before the reload: %w", err)
		}
		p.unstored = slices.Delete(p.unstored, 0, 1)
		p.committedAt = "" // the memory has counted past it, so no checkpoint may have it
	}
	return nil
}

// addProgress gathers how far the source was read: its cursor, its gaps, and our events that it brought back.
func (p *Pipeline) addProgress(j *job) {
	if j.source != "" && j.cursor != "" {
		j.commit.Bookmarks = map[string]string{j.source: string(j.cursor)}
	}
	for _, gap := range j.gaps {
		p.report(gap)
		p.publish(j, event.Lost(gap.Gap, string(gap.Behind)), nil)
	}
	for _, echo := range j.echoes {
		j.commit.Seen = append(j.commit.Seen, echo.Own.EventID)
	}
}

// addDecided gathers what a decided alert leads to.
func (p *Pipeline) addDecided(j *job, d *Decided, snap *snapshot) {
	p.decided(j, d, firstRow)
	if d.Event != nil {
		p.publish(j, *d.Event, d.Alert)
	}
	p.addLineage(j, d)
	p.addUsage(j, &d.Identified, d.Input.Declared)
	p.addFingerprints(j, &d.Identified)
	j.commit.Memories = append(j.commit.Memories, d.replacement()...)
	p.addResponses(j, d, snap)
	p.addSuspect(j, d, snap)
}

// decided gathers the row of a decided alert, and reports it.
func (p *Pipeline) decided(j *job, d *Decided, row rowKind) {
	j.addRow(d, row)
	p.report(d)
	p.deps.OnDecided(d)
}

func encodeFailure(d *Decided, err error) report.Entry {
	return report.Failure("keep: an alert is stored without its decision, which could not be encoded",
		err, report.Fields{"alert": d.Alert.ID})
}

// addResponses gathers an intent or an approval for each goal of a decision, and remembers the decision for later ones.
func (p *Pipeline) addResponses(j *job, d *Decided, snap *snapshot) {
	p.recordHeld(j, d, snap.now)
	var intents map[escalation.Action]string
	keep := func(intent response.Intent, err error) {
		if err != nil {
			p.report(report.Failure("keep: a response was decided and could not be stored; it will not be carried out",
				err, report.Fields{"alert": d.Alert.ID}))
			return
		}
		if intents == nil {
			intents = make(map[escalation.Action]string)
		}
		j.commit.Intents, intents[intent.Action] = append(j.commit.Intents, intent), intent.ID
		if intent.Action == escalation.Seal {
			snap.markPlanned(d.Cluster)
			p.lastIntents.Store(d.Cluster, escalation.EvidenceTime(d.Alert))
		}
	}
	if d.unordered && !d.Decision.Takes(escalation.Seal) {
		keep(response.NewFollowed(d.Alert.Key, d.Cluster, d.trigger(d.Decision, "", snap.now), snap.now))
	}
	for _, g := range d.goals {
		if g.Asks {
			p.addApproval(j, d, g.Act, snap)
		} else {
			keep(d.intent(g, snap.now))
		}
	}
	escalation.Remember(p.findings, d.Input, d.Decision, intents)
}

// publish gathers an event, and says which alert it is about; nil: none. An event about an alert that an earlier daemon
// may have handled may have been published: it has the same id then, and stands further on in alerts.json.
func (p *Pipeline) publish(j *job, e event.Event, about *alert.Alert) {
	if p.deps.Offline {
		return
	}
	message, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		p.report(report.Failure("keep: an event could not be encoded; Wazuh does not get it", err, report.Fields{"event_id": e.ID}))
		return
	}
	var alerted time.Time
	if about != nil {
		message.Alert, alerted = about.Key, about.Timestamp
		if p.deps.History.PredatesReset(alerted) {
			message.Await = j.commit.At
		}
	}
	j.commit.Events = append(j.commit.Events, message)
	p.report(Published{e.Kind, e.ID, alerted})
}

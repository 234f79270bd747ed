package pipeline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline/pending"
)

const (
	// lateTime is how long an alert waits for a better identity, and how much of a wait for a seal makes it no older.
	lateTime = 10 * time.Minute
	// pollEvery is how often the pipeline checks whether a seal has ended for which alerts wait.
	pollEvery = time.Second
	// askedWithin is how soon nodes are surely asked again whether they are sealed.
	askedWithin = 5 * time.Second
)

// waiting is an alert in the queue. Nobody changes its value: retryLookups reads it beside the pipeline.
type waiting = pending.Entry[*Decided]

// await lets a decided alert wait for whatever may still change the decision.
func (p *Pipeline) await(d *Decided) {
	// About a hashed accessor no better answer comes but from an index. Each alert gets one at most.
	mayImprove := d.Identity.MayImprove() && (d.Identity.Why != identity.ReasonHashed || p.indexed[d.Cluster])
	if d.before == nil && d.Alert.Record != nil && mayImprove {
		p.enqueue(pending.Identity, *d, d.Input.Now)
	}
	if e := d.Input.Evidence; e != nil && e.Verdict() != escalation.Proved && d.common != "" && d.Decision.Wanted > escalation.Notify {
		p.enqueue(pending.Proof, *d, d.Input.Now)
	}
	// The seal under way may fail, or Vault is unsealed and robbed again before it has ended. No alert waits for its own.
	own := slices.ContainsFunc(d.ledTo, func(a escalation.Act) bool { return a.Action == escalation.Seal && !a.Asks })
	if d.Rule != "" && !own && escalation.LeftToResponse(p.deps.Rules, d.Input, d.Decision) {
		p.enqueue(pending.Response, *d, d.Input.Now)
	} else if d.before != nil {
		p.pending.Remove(pending.Response, d.Alert.Key)
	}
}

func (p *Pipeline) enqueue(reason pending.Reason, d Decided, since time.Time) {
	e := waiting{Reason: reason, Key: d.Alert.Key, Since: since, Value: &d}
	switch reason {
	case pending.Identity:
		if d.Rule == "" && d.Decision.Wanted > escalation.Notify { // the alert alone did not show that a rule would act
			d.Rule = d.Decision.Rule
		}
		e.Group = d.Rule
	case pending.Proof: // the latest of each token or address: later records are nearer to it
		e.Group, e.Slot, e.At = d.Cluster, d.common, d.Alert.Timestamp
	case pending.Response: // a seal that covers the latest evidence covers the rest
		e.Group, e.Slot, e.At = d.Cluster, d.Cluster+"\x00"+d.Seen.Subject, escalation.EvidenceTime(d.Alert)
	}
	if evicted := p.pending.Put(e); evicted != nil && reason == pending.Identity {
		p.evicted.first, p.evicted.count = cmp.Or(p.evicted.first, evicted.Key), p.evicted.count+1
	}
}

// reportEvicted reports how many alerts keep their first identity because too many waited, once in lateTime at most.
func (p *Pipeline) reportEvicted(j *job, now time.Time) {
	if e := p.evicted; e.count > 0 && now.Sub(e.reported).Abs() >= lateTime {
		p.report(Dropped{e.count})
		p.publish(j, event.Dropped(e.count, pending.Identity.Limit(), e.first), nil)
		p.evicted = evictions{reported: now}
	}
}

// again is an alert as it enters the stages once more, when a wait has ended.
func (d *Decided) again(reason pending.Reason) Identified {
	in := d.Identified
	in.before, in.awaited = d, reason
	return in
}

// addLate gathers what an alert leads to that was decided about before: its row is brought up to date, one more event
// says so, and the acts follow that it has not led to yet. Its requests were counted then.
func (p *Pipeline) addLate(j *job, in Identified, snap *snapshot) {
	p.pending.Remove(in.awaited, in.Alert.Key)
	in.Identity.Login = cmp.Or(p.windows.LoginOf(in.Cluster, in.Alert.Record, in.Identity), in.before.Identity.Login)
	in.Identity.Owner = p.windows.OwnerOf(in.Cluster, in.Alert.Record, in.Identity)
	seen := in.before.Seen
	seen.Subject = in.subject()
	seen.Maker = cmp.Or(seen.Maker, p.windows.MakerOf(in.Cluster, seen.Subject, in.Alert.Record))
	var d Decided
	p.decide(&d, &Observed{Identified: in, Seen: seen, common: in.before.common}, snap)
	p.decided(j, &d, lateRow)
	if d.Event != nil {
		p.publish(j, *d.Event, d.Alert)
	}
	p.addResponses(j, &d, snap)
	p.pending.Update(d.Alert.Key, &d)
	p.await(&d)
}

// prove decides again about an alert that waits for proof, if the records that came with d are the proof.
func (p *Pipeline) prove(j *job, d *Decided, snap *snapshot) {
	waits := p.pending.InSlot(pending.Proof, d.common)
	switch own := d.Input.Evidence; {
	case waits == nil:
	case own != nil && own.Verdict() == escalation.Proved, !p.accepted(d.Arrived).Hold(waits.Alert.Timestamp):
		p.pending.Remove(pending.Proof, waits.Alert.Key) // d asks for the same, or it is too old to act on
	case escalation.Weigh(p.windows, waits.Cluster, waits.Alert).Verdict() == escalation.Proved:
		in := waits.again(pending.Proof)
		in.Arrived = d.Arrived // until then it did not wait for us
		p.addLate(j, in, snap)
	}
}

// decideLeft looks at the alerts that were left to a seal, the latest evidence first.
func (p *Pipeline) decideLeft(ctx context.Context) {
	j := &job{step: stepIdentified}
	for _, e := range slices.Backward(p.pending.List(pending.Response)) {
		in := e.Value.again(pending.Response)
		if longest := p.deps.Now().Add(-lateTime); in.Arrived.Before(longest) { // many seals may fail one after the other
			in.Arrived = longest
		}
		j.identified = append(j.identified, in)
	}
	if len(j.identified) > 0 {
		p.processWithRetry(ctx, j)
	}
}

// decideAfterResponse decides about an alert that was left to a seal, unless one is still under way. Where the cluster
// was sealed after the evidence, as it mostly is, nothing more is to be said.
func (p *Pipeline) decideAfterResponse(j *job, in Identified, snap *snapshot) {
	state := snap.guards[in.Cluster]
	recent := snap.now.Sub(escalation.EvidenceTime(in.Alert)).Abs() < askedWithin
	switch {
	case in.before.Decision.DelayedBySeal():
		p.addLate(j, in, snap)
	case state.PlanRunning:
	case state.Closed.Covers(in.Alert):
		p.pending.Remove(pending.Response, in.Alert.Key)
	case recent && p.deps.Seals != nil && p.deps.Seals.Status(in.Cluster).Sealed: // of its last moment, maybe: the next answers tell
	default:
		p.addLate(j, in, snap)
	}
}

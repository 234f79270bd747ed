package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store"
)

// maxLeft is how many alerts of a cluster wait for the end of its response. The oldest evidence is given
// up first: a seal that covers the latest one covers it, too.
const maxLeft = 16

const (
	// pollEvery is how often the pipeline checks whether a response has ended for which alerts wait.
	pollEvery = time.Second
	// askedWithin is how soon nodes are surely asked again whether they are sealed.
	askedWithin = 5 * time.Second
)

// leaveToResponse lets an alert wait that would lead to an act if no seal was under way for its cluster. The seal may
// turn out not to cover it: it fails, or Vault is unsealed and robbed again before the plan has ended. Of the alerts
// that ask for the same, the latest one waits.
func (p *Pipeline) leaveToResponse(d Decided) {
	at := escalation.EvidenceTime(d.Alert)
	sealed := slices.ContainsFunc(d.ledTo, func(a escalation.Act) bool { return a.Action == escalation.Seal && !a.Asks })
	left := d.Rule != "" && !sealed && escalation.LeftToResponse(p.deps.Rules, d.Input, d.Decision) // no alert waits for its own response
	covered := false                                                                                // by a later alert that waits
	p.forgetLeft(func(l Decided) bool {
		if l.Alert.Key == d.Alert.Key {
			return true
		}
		alike := left && d.Cluster == l.Cluster && d.Seen.Subject == l.Seen.Subject
		later := escalation.EvidenceTime(l.Alert).After(at)
		covered = covered || alike && later
		return alike && !later
	})
	if !left || covered {
		return
	}
	p.left = append(p.left, d)
	p.leaving.set(d.Alert.Key, waiting{decided: d, since: d.Input.Now})
	sortByEvidence(p.left)
	kept := 0
	for _, l := range slices.Backward(slices.Clone(p.left)) {
		if l.Cluster != d.Cluster {
			continue
		}
		if kept++; kept > maxLeft {
			p.forgetLeft(func(other Decided) bool { return other.Alert.Key == l.Alert.Key })
		}
	}
}

func sortByEvidence(left []Decided) {
	slices.SortStableFunc(left, func(a, b Decided) int {
		return escalation.EvidenceTime(a.Alert).Compare(escalation.EvidenceTime(b.Alert))
	})
}

func (p *Pipeline) forgetLeft(which func(Decided) bool) {
	p.left = slices.DeleteFunc(p.left, func(l Decided) bool {
		forget := which(l)
		if forget {
			p.leaving.set(l.Alert.Key, waiting{})
		}
		return forget
	})
}

// decideLeft decides again about the alerts that were left to a response which has ended, the latest evidence first.
// They stay on the list until that is kept.
func (p *Pipeline) decideLeft(ctx context.Context) {
	if len(p.left) == 0 {
		return
	}
	j := &job{step: stepIdentified}
	for _, d := range slices.Backward(p.left) {
		in := d.Identified
		in.before, in.awaited = &d, awaitsResponse
		// What it waits for a response makes it no older, but not for ever: many of them may fail one after the other.
		if longest := p.deps.Now().Add(-lateTime); in.Arrived.Before(longest) {
			in.Arrived = longest
		}
		j.identified = append(j.identified, in)
	}
	if p.processWithRetry(ctx, j) {
		p.left = slices.DeleteFunc(p.left, func(d Decided) bool { return slices.Contains(j.settled, d.Alert.Key) })
	}
}

// decideAfterResponse decides about an alert that was left to a response, unless one is still under way. Where the
// cluster was sealed after the evidence, as it mostly is, nothing more is to be said.
func (p *Pipeline) decideAfterResponse(j *job, in Identified, snap *snapshot) {
	state := snap.guards[in.Cluster]
	covered := state.Closed.Covers(in.Alert)
	if state.PlanRunning || !covered && p.isSealed(in, snap.now) {
		return
	}
	if !covered {
		p.addLate(j, in, snap)
	}
	j.commit.Waits = append(j.commit.Waits, store.Wait{Key: in.Alert.Key, Awaits: awaitsResponse})
	j.settled = append(j.settled, in.Alert.Key)
}

// isSealed says whether the nodes have just said that the cluster is sealed. Then the evidence may be of its last
// moment: the next answers tell.
func (p *Pipeline) isSealed(in Identified, now time.Time) bool {
	return p.deps.Seals != nil && p.deps.Seals.Status(in.Cluster).Sealed && now.Sub(escalation.EvidenceTime(in.Alert)).Abs() < askedWithin
}

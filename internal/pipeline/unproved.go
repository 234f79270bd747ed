package pipeline

import (
	"slices"

	"custom-vault/internal/domain/escalation"
)

// maxUnproved is how many alerts wait for proof; the oldest are given up first.
const maxUnproved = 256

// awaitProof lets an alert wait that asks for an act on a claim which is not proved. Of each token or address the
// latest one waits: later records are nearer to it.
func (p *Pipeline) awaitProof(d *Decided) {
	evidence := d.Input.Evidence
	if evidence == nil || evidence.Verdict() == escalation.Proved || d.common == "" || d.Decision.Wanted <= escalation.Notify {
		return
	}
	if i := p.waiting(d); i >= 0 {
		if p.unproved[i].Alert.Timestamp.After(d.Alert.Timestamp) {
			return
		}
		p.forgetUnproved(i)
	}
	if len(p.unproved) >= maxUnproved {
		p.forgetUnproved(0)
	}
	p.unproved = append(p.unproved, *d)
	p.proving.set(d.Alert.Key, waiting{decided: *d, since: d.Input.Now})
}

// waiting is the place of the alert that waits for records like d's; -1 if there is none.
func (p *Pipeline) waiting(d *Decided) int {
	for i := range p.unproved { // by index: each has 4 kB
		if p.unproved[i].common == d.common {
			return i
		}
	}
	return -1
}

// prove decides again about an alert that waits for proof, if the records that came with d are the proof.
func (p *Pipeline) prove(j *job, d *Decided, snap *snapshot) {
	i := p.waiting(d)
	if i < 0 {
		return
	}
	waits := p.unproved[i]
	own := d.Input.Evidence
	switch {
	case own != nil && own.Verdict() == escalation.Proved: // d asks for the same
		p.forgetUnproved(i)
	case !p.accepted(d.Arrived).Hold(waits.Alert.Timestamp): // too old to act on
		p.forgetUnproved(i)
	case escalation.Weigh(p.windows, waits.Cluster, waits.Alert).Verdict() == escalation.Proved:
		p.forgetUnproved(i)
		in := waits.Identified
		in.before, in.awaited, in.Arrived = &waits, awaitsProof, d.Arrived // until then it did not wait for us
		p.addLate(j, in, snap)
	}
}

func (p *Pipeline) forgetUnproved(i int) {
	p.proving.set(p.unproved[i].Alert.Key, waiting{})
	p.unproved = slices.Delete(p.unproved, i, i+1)
}

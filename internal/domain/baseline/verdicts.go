package baseline

import (
	"slices"
	"time"
)

// Outcome is what a verdict means for the baseline.
type Outcome string

// The outcomes. They are stored.
const (
	Neutral Outcome = "neutral" // the usual waiting times apply
	Benign  Outcome = "benign"  // what the identity did on those days is usual at once
	Attack  Outcome = "attack"  // what was new on those days is held, whatever other verdicts say
)

// Verdict is an analyst's verdict on an incident of an identity.
type Verdict struct {
	Incident    string
	From, Until time.Time
	Outcome     Outcome
}

// verdict is the stored form.
type verdict struct {
	Incident string  `json:"incident"`
	From     day     `json:"from"`
	Until    day     `json:"until"`
	Outcome  Outcome `json:"outcome"`
}

// maxVerdicts bounds the verdicts of one identity. The oldest goes first, and its effect stays.
const maxVerdicts = 32

// ApplyVerdict replaces any earlier verdict on the same incident, and derives what is accepted on its days from all
// verdicts. It returns the changed row, or none if the identity has no baseline.
func (b *Baselines) ApplyVerdict(cluster, subject string, v Verdict) []Row {
	e := b.entries[entryKey{cluster, subject}]
	if e == nil {
		return nil
	}
	next := verdict{Incident: v.Incident, From: dayOf(v.From), Until: dayOf(v.Until), Outcome: v.Outcome}
	isReplaced := func(old verdict) bool { return old.Incident == next.Incident }
	corrects := slices.ContainsFunc(e.Verdicts, isReplaced)
	e.Verdicts = slices.DeleteFunc(e.Verdicts, isReplaced)
	e.Verdicts = append(e.Verdicts[max(0, len(e.Verdicts)-maxVerdicts+1):], next)

	if corrects || next.Outcome != Neutral { // else it would take back what 0.2.0 has accepted without a record
		e.rederive(next)
	}
	if next.Outcome != Neutral {
		e.Alarms = nil // more of the same is reported again
		e.OutOfScope = slices.DeleteFunc(e.OutOfScope, func(read outOfScopeRead) bool { return read.Day <= next.Until })
	}
	b.account(e)
	return []Row{e.row()}
}

// rederive sets the marks and peaks that were in use on the days of a verdict.
func (e *entry) rederive(changed verdict) {
	for i := range e.Marks {
		if m := &e.Marks[i]; changed.overlaps(m.First, m.Last) {
			e.deriveProbation(&m.probation, m.Last)
		}
	}
	for i := range e.Peaks {
		if p := &e.Peaks[i]; changed.overlaps(p.First, p.First) {
			e.deriveProbation(&p.probation, p.First)
		}
	}
}

func (e *entry) deriveProbation(p *probation, lastUse day) {
	benign, attack := false, false
	for _, v := range e.Verdicts {
		switch v.Outcome {
		case Benign:
			benign = benign || v.overlaps(p.First, lastUse)
		case Attack:
			attack = attack || v.overlaps(p.First, p.First)
		case Neutral:
		}
	}
	if p.First < e.Taught && !p.Held { // believed from the start, with or without a verdict
		attack = false
	}
	p.Accepted = benign && !attack
	p.Held = p.Held || attack
}

func (v verdict) overlaps(first, last day) bool { return first <= v.Until && last >= v.From }

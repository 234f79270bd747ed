package observe

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Fate is what has become of an act that was decided.
type Fate string

// The fates. Every act but a void one costs budget. Only an open or a met one keeps its rule from acting again.
const (
	Open   Fate = "open"   // its goal waits, or is worked on
	Met    Fate = "met"    // it had an effect, and reached its goal
	Partly Fate = "partly" // it had an effect, and ended short of its goal
	Void   Fate = "void"   // it was dropped, or ended without an effect
)

// Unmet reports whether the act is over and has not stopped the actor.
func (f Fate) Unmet() bool { return f == Partly || f == Void }

// acted is that something was done because of somebody. All that is done because of one subject, and of the tokens that
// it has made, counts once: otherwise one attacker could have himself stopped until nobody else can be.
type acted struct {
	at    time.Time
	whose string
}

// openAct is an act whose fate is not known yet.
type openAct struct {
	Asked
	cluster, subject string
}

// charge counts an act against the budget. An open one is kept apart: if it turns out void, an earlier one still counts.
func (f *Findings) charge(cluster, subject string, a Asked) {
	switch {
	case a.Fate == Open:
		f.open[a.Goal] = openAct{a, cluster, subject}
	case a.Act != "" && a.Fate != Void:
		what := [2]string{cluster, a.Act}
		f.acts[what] = keep(f.acts[what], acted{a.At, cmp.Or(a.Maker, subject)}, maxActed,
			func(a, b acted) bool { return a.whose == b.whose })
	}
}

// OpenGoals lists the goals of the acts whose fate is not known yet.
func (f *Findings) OpenGoals() []string {
	if len(f.open) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(f.open))
}

// Settle takes what has become of a goal.
func (f *Findings) Settle(goal string, fate Fate) {
	act, ok := f.open[goal]
	if !ok || fate == Open {
		return
	}
	delete(f.open, goal)
	if found := f.subjects[act.cluster+"\x00"+act.subject]; found != nil {
		f.kept -= len(found.asked)
		found.asked = slices.DeleteFunc(found.asked, func(a Asked) bool { return a.Goal == goal })
		f.kept += len(found.asked)
	}
	act.Fate, act.Goal = fate, ""
	f.Keep(act.cluster, act.subject, act.At, nil, []Asked{act.Asked})
}

// Acts counts the subjects of a cluster to which something was done, or is being done, within a time of a moment. What
// came later, by records that overtook one another, counts as well: a budget is a bound.
func (f *Findings) Acts(cluster, act string, at time.Time, within time.Duration) int {
	var open []string
	for _, a := range f.open {
		if whose := cmp.Or(a.Maker, a.subject); a.cluster == cluster && a.Act == act && at.Sub(a.At).Abs() < within {
			open = append(open, whose)
		}
	}
	slices.Sort(open)
	open = slices.Compact(open)
	count := len(open)
	for _, done := range f.acts[[2]string{cluster, act}] {
		if _, counted := slices.BinarySearch(open, done.whose); !counted && at.Sub(done.at).Abs() < within {
			count++
		}
	}
	return count
}

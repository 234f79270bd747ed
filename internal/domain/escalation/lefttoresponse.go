package escalation

import (
	"slices"
	"time"

	"custom-vault/internal/domain/observe"
)

// LeftToResponse reports whether the cluster would be sealed, or people asked about that, if no seal was under way.
// Whether that seal covers the alert is known when it has ended.
func LeftToResponse(rules *RuleSet, in Input, d Decision) bool {
	if !in.State.PlanRunning || d.Action == Seal {
		return false
	}
	in.State.PlanRunning, in.State.SealedLately = false, false
	in.State.SealBudget = max(in.State.SealBudget, 1) // what the response has taken is given back if it fails
	if in.Past != nil {
		in.Past = sealFails{in.Past}
	}
	otherwise := Decide(rules, in)
	return otherwise.Action == Seal || otherwise.Asks == Seal
}

// DelayedBySeal reports whether a revocation or a disable waits for the end of a seal. Only 0.1.0 has decided so.
func (d Decision) DelayedBySeal() bool {
	return slices.ContainsFunc(slices.Concat(d.HeldOn(Revoke), d.HeldOn(Disable)), func(h Held) bool { return h.Guard == planRunning })
}

// sealFails is the past as it will be if the seal under way comes to nothing.
type sealFails struct{ Past }

// Of implements Past.
func (p sealFails) Of(cluster, subject string, at time.Time) observe.Past {
	past := p.Past.Of(cluster, subject, at)
	past.Asked = slices.DeleteFunc(slices.Clone(past.Asked), func(a observe.Asked) bool {
		return a.Act == Seal.String() && a.Fate == observe.Open
	})
	return past
}

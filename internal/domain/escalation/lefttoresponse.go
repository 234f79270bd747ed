package escalation

// LeftToResponse reports whether the cluster would be sealed, or people asked about that, if no seal was under way.
// Whether that seal covers the alert is known when it has ended.
func LeftToResponse(rules *RuleSet, in Input, d Decision) bool {
	if !in.State.PlanRunning || d.Action == Seal {
		return false
	}
	in.State.PlanRunning, in.State.SealedLately = false, false
	in.State.SealBudget = max(in.State.SealBudget, 1) // what the response has taken is given back if it fails
	otherwise := Decide(rules, in)
	return otherwise.Action == Seal || otherwise.Asks == Seal
}

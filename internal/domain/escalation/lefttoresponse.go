package escalation

// LeftToResponse is the highest act that would be carried out, or that people would be asked about, if no seal was
// under way for the cluster; Record: none. Whether that seal covers the alert is known when it has ended.
func LeftToResponse(rules *RuleSet, in Input, d Decision) Action {
	if !in.State.PlanRunning || d.Action == Seal {
		return Record
	}
	in.State.PlanRunning, in.State.SealedLately = false, false
	in.State.SealBudget = max(in.State.SealBudget, 1) // what the response has taken is given back if it fails
	otherwise := Decide(rules, in)
	if otherwise.Carried() {
		return max(otherwise.Action, otherwise.Asks)
	}
	return otherwise.Asks
}

package escalation

// holdHalt: the kill switch is on, or nobody can tell whether it is.
func holdHalt(in Input, _ Action) (string, bool) {
	if in.State.HaltUnknown != "" {
		return "custom-vault cannot see whether the halt file exists: " + in.State.HaltUnknown, true
	}
	return "the halt file exists", in.State.Halted
}

package escalation

func haltGuard() Guard {
	return Guard{
		Name: "halt", Holds: holdHalt, When: ordering,
		What: "somebody has halted all responses, or the daemon cannot see whether the halt file exists",
		Do:   "when you want responses again, run enrich resume",
	}
}

// holdHalt: the kill switch is on, or nobody can tell whether it is.
func holdHalt(in Input, _ Action) (string, bool) {
	if in.State.HaltUnknown != "" {
		return "custom-vault cannot see whether the halt file exists: " + in.State.HaltUnknown, true
	}
	return "the halt file exists", in.State.Halted
}

package escalation

// ReasonHalted is the reason of the guard halt while the halt file exists.
const ReasonHalted = "responses are halted"

func haltGuard() Guard {
	return Guard{
		Name: "halt", Holds: holdHalt, When: ordering,
		What: "responses are halted, or the daemon cannot check the halt file",
		Do:   "run enrich resume to allow responses again",
	}
}

// holdHalt: the kill switch is on, or nobody can tell whether it is.
func holdHalt(in Input, _ Action) (string, bool) {
	if in.State.HaltUnknown != "" {
		return "custom-vault cannot check the halt file: " + in.State.HaltUnknown, true
	}
	return ReasonHalted, in.State.Halted
}

package escalation

func observeOnlyGuard() Guard {
	return Guard{
		Name: "observe-only", Holds: holdObserveOnly, When: ordering,
		What: "decide.observe_only is set, so the daemon only sends events",
		Do:   ByHand,
	}
}

// holdObserveOnly: the operator has said that nothing but events leaves this machine.
func holdObserveOnly(in Input, _ Action) (string, bool) {
	return "decide.observe_only is set", in.State.ObserveOnly
}

package escalation

func maintenanceGuard() Guard {
	return Guard{
		Name: "maintenance", Holds: holdMaintenance, When: ordering,
		What: "the alert came during a maintenance window (declared.windows)",
		Do:   "check with the operators doing the maintenance; " + ByHand,
	}
}

// holdMaintenance: in a declared time of maintenance much looks like an attack, and people are at work.
func holdMaintenance(in Input, _ Action) (string, bool) {
	if in.State.Maintenance == "" {
		return "", false
	}
	return "a maintenance window is active: " + in.State.Maintenance + " (declared.windows)", true
}

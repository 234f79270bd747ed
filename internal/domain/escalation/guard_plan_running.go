package escalation

// planRunning and budget are guards that hold because of other responses.
const (
	planRunning = "plan-running"
	budget      = "budget"
)

func planRunningGuard() Guard {
	return Guard{
		Name: planRunning, Holds: holdPlanRunning, When: deciding,
		What: "the cluster is being sealed already",
		Do:   "wait for the event that says how that ended",
	}
}

// holdPlanRunning: one plan at a time for a cluster. Mostly the running one covers this alert, too.
func holdPlanRunning(in Input, _ Action) (string, bool) {
	return "custom-vault is sealing cluster " + in.State.Cluster + " already", in.State.PlanRunning
}

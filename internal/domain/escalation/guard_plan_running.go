package escalation

// planRunning and budget are guards that hold because of other responses.
const (
	planRunning = "plan-running"
	budget      = "budget"
)

func planRunningGuard() Guard {
	return Guard{
		Name: planRunning, Holds: holdPlanRunning, When: deciding,
		What: "a seal of the cluster is already in progress",
		Do:   "wait for the event that reports its result",
	}
}

// holdPlanRunning: one seal at a time for a cluster. Mostly the running one covers this alert, too. It ends no token, so
// it holds no other act.
func holdPlanRunning(in Input, action Action) (string, bool) {
	if action != Seal || !in.State.PlanRunning {
		return "", false
	}
	return "custom-vault is sealing cluster " + in.State.Cluster + " already", true
}

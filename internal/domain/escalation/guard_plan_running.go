package escalation

// planRunning and budget are guards that hold because of other responses.
const (
	planRunning = "plan-running"
	budget      = "budget"
)

// holdPlanRunning: one plan at a time for a cluster. Mostly the running one covers this alert, too.
func holdPlanRunning(in Input, _ Action) (string, bool) {
	return "custom-vault is sealing cluster " + in.State.Cluster + " already", in.State.PlanRunning
}

package escalation

import (
	"fmt"
	"time"
)

// Budget is how often something may be done to one cluster.
type Budget struct{ Hour, Day int }

func budgetGuard() Guard {
	return Guard{
		Name: budget, Holds: holdBudget, When: ordering,
		What: "the cluster has reached its hourly or daily limit of responses",
		Do:   ByHand,
	}
}

// holdBudget: an act is an outage for somebody, and thousands of them are what an attacker wants. The responder enforces
// the budget when a command leaves; this looks at it beforehand.
func holdBudget(in Input, action Action) (string, bool) {
	if action == Seal && in.State.SealedLately {
		return "the cluster has reached its hourly limit of seals (decide.seals_per_hour)", true
	}
	if action == Seal {
		return "the cluster has reached its daily limit of seals (decide.seals_per_day)", in.State.SealBudget <= 0
	}
	most, limited := in.State.Budgets[action]
	if !limited || in.Past == nil {
		return "", false
	}
	at := EvidenceTime(in.Alert)
	hour, day := in.Past.Acts(in.State.Cluster, action.String(), at, time.Hour), in.Past.Acts(in.State.Cluster, action.String(), at, 24*time.Hour)
	if hour < most.Hour && day < most.Day {
		return "", false
	}
	return fmt.Sprintf("the cluster has reached its limit, with %d such responses in an hour and %d in a day "+
		"(decide.%ss_per_hour, %[3]ss_per_day)", hour, day, action), true
}

package escalation

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/observe"
)

func cooldownGuard() Guard {
	return Guard{
		Name: "cooldown", Holds: holdCooldown, When: deciding,
		What: "the rule has asked for a response to the same actor a short time ago",
		Do:   "look at the incident; " + ByHand,
	}
}

// holdCooldown: a rule that has acted because of a subject gives people time to look, before it acts because of it
// again.
func holdCooldown(in Input, _ Action) (string, bool) {
	if in.Asking == nil {
		return "", false
	}
	if in.Asking.Repeats {
		return "custom-vault has done the same to the same token or entity a moment ago", true
	}
	return fmt.Sprintf("rule %s has already acted because of the same actor within its cooldown of %s", in.Asking.Rule, in.Asking.Cooldown), in.Asking.Acted
}

// endsCooldown says whether something that was asked for holds a rule back no longer. A seal that did not come about
// gives nobody time to look. And whoever has unsealed Vault since has looked: what happens after that is a new attack.
// A seal too many is an outage, one too few a breach, so only the budget limits it then.
func (s State) endsCooldown(asked observe.Asked, at time.Time) bool {
	sealed := s.Closed.At.After(asked.At)
	return asked.Act == Seal.String() && !s.PlanRunning && !sealed || sealed && s.Closed.Open && at.After(s.Closed.At)
}

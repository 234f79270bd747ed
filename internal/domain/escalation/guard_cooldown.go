package escalation

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/observe"
)

func cooldownGuard() Guard {
	return Guard{
		Name: "cooldown", Holds: holdCooldown, When: deciding,
		What: "the rule recently responded to the same actor",
		Do:   "review the incident; " + ByHand,
	}
}

// holdCooldown: a rule that has acted because of a subject gives people time to look, before it acts because of it
// again.
func holdCooldown(in Input, _ Action) (string, bool) {
	if in.Asking == nil {
		return "", false
	}
	if in.Asking.Repeats {
		return "custom-vault has just applied the same response to this token or entity", true
	}
	if !in.Asking.Acted {
		return "", false
	}
	return fmt.Sprintf("rule %s already responded to this actor within its cooldown of %s",
		in.Asking.Rule, in.Asking.Cooldown), true
}

// backoff is how much newer evidence has to be to try again what has not come about, so that not every alert about a
// hopeless target makes a goal. A seal has none: only one runs at a time, and one too few is a breach.
const backoff = time.Minute

// stillCools says whether something that was asked for still holds a rule back. An act that did not stop the actor gives
// nobody time to look, unless custom-vault could again only tell people to do it. And whoever has unsealed Vault since
// has looked: what happens after that is a new attack.
func (in *Input) stillCools(asked observe.Asked) bool {
	at, closed := EvidenceTime(in.Alert), in.State.Closed
	if closed.Open && closed.At.After(asked.At) && at.After(closed.At) {
		return false
	}
	act, _ := ParseAction(asked.Act)
	return !asked.Fate.Unmet() || in.State.undone(act) != "" || act != Seal && at.Sub(asked.At).Abs() < backoff
}

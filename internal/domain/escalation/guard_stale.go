package escalation

import (
	"fmt"
	"time"

	"custom-vault/internal/platform/display"
)

func staleGuard() Guard {
	return Guard{
		Name: "stale", Holds: holdStale, When: ordering,
		What: "the alert or its audit record is too old",
		Do:   "check whether the attack continues; " + ByHand,
	}
}

// holdStale: old alerts come back after an outage, or are replayed by somebody; what they warned of is over. A
// frequency alert is as old as its last event. Both clocks count: Wazuh's, and Vault's in the record, which the sender
// of a line cannot leave out without losing the record's time altogether. What an alert has waited here does not make
// it older: whoever floods the daemon could hold back every act so.
func holdStale(in Input, _ Action) (string, bool) {
	if reason, stale := staleBy("alert", in.Alert.Timestamp, in); stale {
		return reason, true
	}
	if in.Alert.Record != nil {
		return staleBy("audit record", in.Alert.Record.Time, in)
	}
	return "", false
}

func staleBy(what string, at time.Time, in Input) (string, bool) {
	age := in.Now.Sub(at) - in.Waited
	switch {
	case at.IsZero():
		return "the " + what + " has no time", true
	case age > in.State.StaleAfter:
		return fmt.Sprintf("the %s is %s old, and the limit is %s", what, display.Age(age), display.Age(in.State.StaleAfter)), true
	}
	return "", false
}

package escalation

import (
	"fmt"
	"time"
)

func beforeStartGuard() Guard {
	return Guard{
		Name: "before-start", Holds: holdBeforeStart, When: ordering,
		What: "the alert is older than the daemon's first start, or than the loss of its store",
		Do:   "find out whether somebody has dealt with it; " + ByHand,
	}
}

// holdBeforeStart: of what happened before its first start, or before its store was lost or put back from a copy, the
// daemon does not know whether somebody has dealt with it. Both clocks count, as for staleness.
func holdBeforeStart(in Input, _ Action) (string, bool) {
	if in.State.Began.IsZero() {
		return "", false
	}
	before := func(what string, at time.Time) (string, bool) {
		if at.IsZero() || !at.Before(in.State.Began) {
			return "", false
		}
		began := in.State.Began.UTC().Format(time.RFC3339)
		return fmt.Sprintf("the %s is from before %s, and custom-vault does not know what was done then", what, began), true
	}
	if reason, held := before("alert", in.Alert.Timestamp); held || in.Alert.Record == nil {
		return reason, held
	}
	at := in.Alert.Record.Time
	if !at.IsZero() && at.Nanosecond() == 0 { // a record may have whole seconds
		at = at.Add(time.Second - time.Nanosecond)
	}
	return before("audit record", at)
}

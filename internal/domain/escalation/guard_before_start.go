package escalation

import (
	"fmt"
	"time"
)

func beforeStartGuard() Guard {
	return Guard{
		Name: "before-start", Holds: holdBeforeStart, When: ordering,
		What: "the alert predates the daemon's first start, or the loss of its store",
		Do:   "check whether it has been handled; " + ByHand,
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
		return fmt.Sprintf("the %s predates %s, and custom-vault has no record of responses before then", what, began), true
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

package escalation

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/observe"
)

func clockSkewGuard() Guard {
	return Guard{
		Name: "clock-skew", Holds: holdClockSkew, When: ordering,
		What: "the alert or its audit record is dated in the future",
		Do:   "synchronise the clocks: timedatectl, chronyc tracking",
	}
}

// holdClockSkew: what is dated ahead of the manager's clock comes from a clock that is wrong, or from a forger. When it
// happened is not known then, and other guards go by that.
func holdClockSkew(in Input, _ Action) (string, bool) {
	if by := in.Alert.Timestamp.Sub(in.Now) + in.Waited; by > observe.Ahead {
		return fmt.Sprintf("the time of the alert is %s in the future, so a clock is wrong", by.Round(time.Second)), true
	}
	by := DatedAhead(in)
	if by <= 0 {
		return "", false
	}
	return fmt.Sprintf("the time of the audit record is %s in the future, so a clock is wrong", by.Round(time.Second)), true
}

// DatedAhead is by how much an alert's audit record is dated ahead of what is believed; 0: it is not.
func DatedAhead(in Input) time.Duration {
	if in.Alert.Record == nil {
		return 0
	}
	if by := in.Alert.Record.Time.Sub(in.Now) + in.Waited; by > observe.Ahead {
		return by
	}
	return 0
}

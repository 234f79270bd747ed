package escalation

import (
	"fmt"
	"time"
)

func newConfigurationGuard() Guard {
	return Guard{
		Name: "new-configuration", Holds: holdNewConfiguration, When: ordering,
		What: "the configuration changed recently",
		Do:   "wait for decide.wait_after_change, or respond manually",
	}
}

// holdNewConfiguration: whoever has just changed the configuration or the rules gets a moment to see what they would
// do. A change that is dated far ahead was made before the clock was set back.
func holdNewConfiguration(in Input, _ Action) (string, bool) {
	age := in.Now.Sub(in.State.Changed)
	if in.State.Changed.IsZero() || age.Abs() >= in.State.ChangeWait {
		return "", false
	}
	return fmt.Sprintf("the configuration changed %s ago, and responses pause for %s after a change "+
		"(decide.wait_after_change)", max(age, 0).Round(time.Second), in.State.ChangeWait), true
}

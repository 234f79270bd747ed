package escalation

import (
	"fmt"
	"time"
)

// holdNewConfiguration: whoever has just changed the configuration or the rules gets a moment to see what they would
// do.
func holdNewConfiguration(in Input, _ Action) (string, bool) {
	if in.State.Changed.IsZero() {
		return "", false
	}
	age := in.Now.Sub(in.State.Changed)
	return fmt.Sprintf("the configuration was changed %s ago, and custom-vault does not respond for %s after a change (decide.wait_after_change)", age.Round(time.Second), in.State.ChangeWait), age < in.State.ChangeWait
}

package escalation

import (
	"fmt"
	"time"
)

func drillGuard() Guard {
	return Guard{
		Name: "drill", Holds: holdDrill, When: ordering,
		What: "no drill has succeeded within decide.drilled_within",
		Do:   "run enrich drill, and fix what it reports; " + ByHand,
	}
}

// holdDrill: whoever demands drills does not want to learn during an attack that a node cannot be sealed.
func holdDrill(in Input, action Action) (string, bool) {
	within, last := in.State.DrillWithin, in.State.Drilled
	if action != Seal || within <= 0 {
		return "", false
	}
	if last.IsZero() {
		return "no drill has succeeded on this cluster yet, and decide.drilled_within requires one", true
	}
	if in.Now.Sub(last) <= within {
		return "", false
	}
	return fmt.Sprintf("the last successful drill on this cluster was %s ago, longer than decide.drilled_within allows",
		in.Now.Sub(last).Round(time.Hour)), true
}

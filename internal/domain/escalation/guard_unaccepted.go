package escalation

import "slices"

func unacceptedGuard() Guard {
	return Guard{
		Name: "rule-not-accepted", Holds: holdUnaccepted, When: deciding,
		What: "the rule is new since this response was armed, and no operator has accepted it",
		Do:   "review and accept it: enrich rules accept; " + ByHand,
	}
}

// holdUnaccepted: an upgrade or a new file must not arm a rule by itself. In mode approve, people judge each response.
func holdUnaccepted(in Input, action Action) (string, bool) {
	_, armed := in.State.Armed[action]
	if !armed || in.Asking == nil || !slices.Contains(in.State.Unaccepted, in.Asking.Rule) {
		return "", false
	}
	return "rule " + in.Asking.Rule + " is new, and only pages until an operator runs enrich rules accept", true
}

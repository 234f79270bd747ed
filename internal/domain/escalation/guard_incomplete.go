package escalation

func incompleteGuard() Guard {
	return Guard{
		Name: "incomplete", Holds: holdIncomplete, When: deciding,
		What: "the records that would confirm Wazuh's count are missing",
		Do:   "review what the token did; " + ByHand,
	}
}

// holdIncomplete: whether a frequency rule's claim is true depends on records that are missing. An act cannot be taken
// back, so it waits for them: the alert is decided again as soon as the daemon has counted enough.
func holdIncomplete(in Input, _ Action) (string, bool) {
	if in.Evidence != nil && in.Evidence.Verdict() == Incomplete {
		return in.Evidence.String(), true
	}
	if _, claims, _ := countedBy(in.Alert); !claims || in.Evidence != nil {
		return "", false
	}
	return "custom-vault could not confirm the count of Wazuh rule " + in.Alert.Rule.Shown(), true
}

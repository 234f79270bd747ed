package escalation

func refutedGuard() Guard {
	return Guard{
		Name: "refuted", Holds: holdRefuted, When: deciding,
		What: "the audit records disprove what Wazuh's rule reports: a false positive",
		Do:   "nothing",
	}
}

// holdRefuted: what a frequency rule claims did not happen. Its records came late, twice or once more.
func holdRefuted(in Input, _ Action) (string, bool) {
	if !in.refuted() {
		return "", false
	}
	return in.Evidence.String(), true
}

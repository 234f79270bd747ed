package escalation

func refutedGuard() Guard {
	return Guard{
		Name: "refuted", Holds: holdRefuted, When: deciding,
		What: "less happened than Wazuh's rule reports",
		Do:   "nothing",
	}
}

// holdRefuted: what a frequency rule claims did not happen. Its records came late, twice or once more.
func holdRefuted(in Input, _ Action) (string, bool) {
	if in.Evidence == nil || in.Evidence.Verdict() != Refuted {
		return "", false
	}
	return in.Evidence.String(), true
}

package escalation

func ownUnknownGuard() Guard {
	return Guard{
		Name: "own-unknown", Holds: holdOwnUnknown, When: deciding,
		What: "Vault has not said yet how the daemon's own token appears in its audit log",
		Do:   "let the daemon reach Vault; enrich status says what is missing",
	}
}

// holdOwnUnknown: as long as Vault has not told the daemon how its own token shows in the audit log, the daemon could
// take its own requests for a stranger's.
func holdOwnUnknown(in Input, _ Action) (string, bool) {
	if !in.State.OwnUnknown {
		return "", false
	}
	return "custom-vault does not know yet which requests in the audit log of cluster " + in.State.Cluster + " are its own", true
}

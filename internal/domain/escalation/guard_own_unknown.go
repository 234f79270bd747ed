package escalation

func ownUnknownGuard() Guard {
	return Guard{
		Name: "own-unknown", Holds: holdOwnUnknown, When: deciding,
		What: "the daemon has not yet learned how its own token appears in the audit log",
		Do:   "restore the daemon's access to Vault; enrich status shows what is missing",
	}
}

// holdOwnUnknown: as long as Vault has not told the daemon how its own token shows in the audit log, the daemon could
// take its own requests for a stranger's.
func holdOwnUnknown(in Input, _ Action) (string, bool) {
	if !in.State.OwnUnknown {
		return "", false
	}
	return "custom-vault cannot tell yet which requests in the audit log of cluster " + in.State.Cluster + " are its own", true
}

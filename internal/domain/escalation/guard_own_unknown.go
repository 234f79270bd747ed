package escalation

// holdOwnUnknown: as long as Vault has not told the daemon how its own token shows in the audit log, the daemon could
// take its own requests for a stranger's.
func holdOwnUnknown(in Input, _ Action) (string, bool) {
	return "custom-vault does not know yet which requests in the audit log of cluster " + in.State.Cluster + " are its own", in.State.OwnUnknown
}

package escalation

// holdNoSources: without sources nobody knows which lines are Vault's own.
func holdNoSources(in Input, _ Action) (string, bool) {
	return "cluster " + in.State.Cluster + " has no sources (clusters[].sources; enrich config check prints them)", in.State.NoSources
}

package escalation

func noSourcesGuard() Guard {
	return Guard{
		Name: "no-sources", Holds: holdNoSources, When: ordering,
		What: "the cluster has no sources in the configuration",
		Do:   "run enrich config check: it prints the block to add",
	}
}

// holdNoSources: without sources nobody knows which lines are Vault's own.
func holdNoSources(in Input, _ Action) (string, bool) {
	if !in.State.NoSources {
		return "", false
	}
	return "cluster " + in.State.Cluster + " has no sources (clusters[].sources; enrich config check prints them)", true
}

package escalation

import "fmt"

func foreignSourceGuard() Guard {
	return Guard{
		Name: "foreign-source", Holds: holdForeignSource, When: ordering,
		What: "the line came from a log that is not in clusters[].sources",
		Do:   "add the log to clusters[].sources if Vault writes it",
	}
}

// holdForeignSource: any local user of a Vault host can write lines that look like Vault's into syslog, and the agent
// of the host sends them. Only lines of a cluster's sources may lead to an act.
func holdForeignSource(in Input, _ Action) (string, bool) {
	if !in.State.ForeignSource {
		return "", false
	}
	return fmt.Sprintf("%q on agent %s is not a configured log source of Vault cluster %s",
		in.Alert.Location, in.Alert.Agent.ID, in.State.Cluster), true
}

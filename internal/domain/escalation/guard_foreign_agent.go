package escalation

import "fmt"

func foreignAgentGuard() Guard {
	return Guard{
		Name: "foreign-agent", Holds: holdForeignAgent, When: ordering,
		What: "the alert came from an agent that belongs to no cluster",
		Do:   "add the agent to clusters[].nodes if Vault runs there",
	}
}

// holdForeignAgent: any agent can send lines that look like Vault's; only those of the configured nodes may lead to an
// act.
func holdForeignAgent(in Input, _ Action) (string, bool) {
	if in.State.Cluster != "" {
		return "", false
	}
	return fmt.Sprintf("agent %q is in no configured cluster", in.Alert.Agent.ID), true
}

package wazuhapi

import (
	"errors"
	"fmt"
	"strings"

	"custom-vault/internal/domain/wazuh"
)

// MaxAgents is how many agents one question may name. The API itself answers with 500 at most.
const MaxAgents = 100

// ErrNoAgent says that no agent is named, or the manager, which takes no active response.
var ErrNoAgent = errors.New("no agent is named: an active response without one would go to every agent")

// checkAgent keeps out of a query whatever is not the id of one agent.
func checkAgent(id wazuh.AgentID) error {
	if id == "" {
		return ErrNoAgent
	}
	if id == wazuh.Manager {
		return fmt.Errorf("%w: %s is the manager, for which the API would answer 200 and do nothing", ErrNoAgent, id)
	}
	if _, err := wazuh.ParseAgentID(string(id)); err != nil {
		return fmt.Errorf("%w: %w", ErrNoAgent, err)
	}
	return nil
}

// listOf is a list of agents as the API takes it: "001,002".
func listOf(agents []wazuh.AgentID) (string, error) {
	if len(agents) == 0 {
		return "", ErrNoAgent
	}
	if len(agents) > MaxAgents {
		return "", fmt.Errorf("too many agents are named: %d, at most %d can be in one question", len(agents), MaxAgents)
	}
	ids := make([]string, len(agents))
	for i, id := range agents {
		if err := checkAgent(id); err != nil {
			return "", err
		}
		ids[i] = string(id)
	}
	return strings.Join(ids, ","), nil
}

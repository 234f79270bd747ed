// Package wazuh holds what is true of every Wazuh manager and is needed in several packages. It must never hold what is
// true of one release alone.
package wazuh

import (
	"fmt"
	"strings"
)

// AgentID is the id of an agent as Wazuh writes it: in digits, filled up with zeros to three ("001", "1024"). Every
// AgentID comes from ParseAgentID or is empty, which names no agent.
type AgentID string

// Manager is the id of the manager itself. It has alerts of its own, and takes no active response.
const Manager AgentID = "000"

// maxAgentDigits bounds an id. Wazuh counts agents up from 001, and its database holds ids of 32 bits.
const maxAgentDigits = 9

// ParseAgentID reads an id. It refuses forms that Wazuh does not write: its API takes "0001" for another agent than
// "001", and answers that there is none.
func ParseAgentID(text string) (AgentID, error) {
	if text == "" {
		return "", fmt.Errorf("an empty text is no agent id: Wazuh's ids are numbers such as 001")
	}
	for _, c := range []byte(text) {
		if c < '0' || c > '9' {
			return "", fmt.Errorf("%.20q is no agent id: Wazuh's ids are numbers such as 001", text)
		}
	}
	number := strings.TrimLeft(text, "0")
	if len(number) > maxAgentDigits {
		return "", fmt.Errorf("%.20q is no agent id: Wazuh's ids have at most %d digits", text, maxAgentDigits)
	}
	if written := strings.Repeat("0", max(0, 3-len(number))) + number; written != text {
		return "", fmt.Errorf("%.20q is no agent id as Wazuh writes it: write %q", text, written)
	}
	return AgentID(text), nil
}

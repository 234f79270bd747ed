package alert

import (
	"time"

	"custom-vault/internal/domain/wazuh"
)

// Buffer is what an agent reports of its event buffer. Parse returns it as an error, which wraps ErrNotVault.
type Buffer struct {
	Agent wazuh.AgentID
	Name  string // of the agent
	At    time.Time
	Full  bool // lines are dropped (rules 203 and 204); else the buffer is normal again (205)
}

func (b Buffer) Error() string { return ErrNotVault.Error() }

// Unwrap gives ErrNotVault.
func (b Buffer) Unwrap() error { return ErrNotVault }

// notVault is why an alert outside group vault is refused. Only agentd itself has the location wazuh-agent.
func (a *Alert) notVault(data value) error {
	level := string(data.get("level").plain())
	if a.Location != "wazuh-agent" || level != "full" && level != "flooded" && level != "normal" {
		return ErrNotVault
	}
	return Buffer{Agent: a.Agent.ID, Name: a.Agent.Name, At: a.Timestamp, Full: level != "normal"}
}

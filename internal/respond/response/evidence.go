package response

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// Evidence is what guards look at again before an order leaves: where the alert came from, and when.
type Evidence struct {
	Agent     wazuh.AgentID `json:"agent,omitempty"`
	AgentName string        `json:"agent_name,omitempty"`
	Location  string        `json:"location,omitempty"`
	Kind      alert.Kind    `json:"kind,omitempty"`
	Node      string        `json:"node,omitempty"` // of the Wazuh manager
	Alerted   time.Time     `json:"alerted,omitzero"`
	Recorded  time.Time     `json:"recorded,omitzero"`   // Vault's time, in the audit record
	WaitedMS  int64         `json:"waited_ms,omitempty"` // for the daemon, before the decision
}

// EvidenceOf keeps of an alert what guards look at again. waited is how long the daemon kept it waiting.
func EvidenceOf(a *alert.Alert, waited time.Duration) Evidence {
	e := Evidence{
		Agent: a.Agent.ID, AgentName: a.Agent.Name, Location: a.Location, Kind: a.Kind, Node: a.Node, Alerted: a.Timestamp,
		WaitedMS: waited.Milliseconds(),
	}
	if a.Record != nil {
		e.Recorded = a.Record.Time
	}
	return e
}

// Time is when it happened.
func (e Evidence) Time() time.Time {
	if e.Kind == alert.KindAudit && !e.Recorded.IsZero() {
		return e.Recorded
	}
	return e.Alerted
}

func (e Evidence) waited() time.Duration { return time.Duration(e.WaitedMS) * time.Millisecond }

// alert is the alert as far as it was kept.
func (e Evidence) alert() *alert.Alert {
	a := &alert.Alert{Agent: alert.Agent{ID: e.Agent, Name: e.AgentName}, Location: e.Location, Kind: e.Kind, Node: e.Node, Timestamp: e.Alerted}
	if e.Kind == alert.KindAudit {
		a.Record = &alert.Record{Time: e.Recorded}
	}
	return a
}

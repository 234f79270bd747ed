package casefile

import (
	"context"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

// StoredAlert is an alert with all that is kept of it.
type StoredAlert struct {
	ID       string               `json:"alert_id"`
	Key      string               `json:"key"`
	Incident string               `json:"incident,omitempty"`
	Alert    alert.Alert          `json:"alert"`
	Identity identity.Identity    `json:"identity"`
	Decision escalation.Decision  `json:"decision"`
	Seen     observe.Observations `json:"seen"`
	Place    declared.Place       `json:"place"`
	Declared declared.Known       `json:"declared"`
	State    escalation.State     `json:"state"`
}

// ReadAlerts reads the alerts of an incident, and those that led up to it.
func ReadAlerts(ctx context.Context, from Store, id string) ([]StoredAlert, error) {
	m, _, err := read(ctx, from, id, maxBefore)
	all := make([]StoredAlert, len(m.alerts))
	for i := range m.alerts {
		s := &m.alerts[i]
		about := *s.in.Alert
		about.Key = alert.Key{} // stands beside it, as people know it
		all[i] = StoredAlert{s.AlertID, s.Key.String(), s.Incident, about, s.in.Identity, s.decision, s.in.Seen, s.in.Place, s.in.Declared, s.in.State}
	}
	return all, err
}

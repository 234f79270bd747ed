package incidentview

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
)

// Facts is what a view is built from.
type Facts struct {
	Incident incident.Incident
	Alerts   []Alert // in the order of Vault's clock
	Now      time.Time
	// Replayed says that the alerts come from an old log, so that no response was possible.
	Replayed bool
}

// Alert is an alert with the decision about it.
type Alert struct {
	Input    escalation.Input
	Decision escalation.Decision
	Before   bool // it is the actor's, from the hour before the incident began
}

package incidentview

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
)

// Facts is what a view is built from.
type Facts struct {
	Incident incident.Incident
	Alerts   []Alert // in the order of Vault's clock
	Handling
	Secrets SecretFacts
	Now     time.Time
	// Replayed says that the alerts come from an old log, so that no response was possible.
	Replayed bool
}

// Alert is an alert with the decision about it.
type Alert struct {
	Input    escalation.Input
	Decision escalation.Decision
	Before   bool // it is the actor's, from the hour before the incident began
}

// Handling is what the product and operators have done. The zero value says that nothing was.
type Handling struct {
	Plans     []Plan     // the oldest first
	Approvals []Approval // that wait
	Held      []HeldResponse

	// Sealed is since when the cluster is sealed by a plan, which may be another incident's. Zero: it is not.
	Sealed time.Time
	Halted bool

	AcknowledgedBy string // since the last verdict
	Assignee       string
	Verdict        *Verdict
	Comments       []Comment
}

// Plan is a response that has begun.
type Plan struct {
	ID          string
	Action      escalation.Action // Revoke, Disable or Seal
	Effect      Effect
	Began       time.Time
	Ended       time.Time
	Detail      string   // why it was cancelled, or what is left of it
	Credentials []Target // empty for a seal, and for a plan that only the ledger remembers
}

// Target is a credential that a plan was to end.
type Target struct {
	Kind    lineage.Kind // empty for an entity
	Key     string       // a token's accessor, or an entity's id
	Hashed  string       // Key as the audit log has it, if that differs and is known
	Name    string
	Ended   bool
	Note    string // why it has not ended
	Command string // that ends it
}

// Approval is a response that waits for approvers.
type Approval struct {
	ID     string
	Action escalation.Action
	Asked  time.Time
	Due    time.Time
}

// HeldResponse is a response that a rule asked for, and that did not follow.
type HeldResponse struct {
	Action escalation.Action
	At     time.Time
	Guards []string // empty: the product has no credentials for it
}

package pipeline

import (
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
)

// An alert is one value that grows from stage to stage. Each stage takes what the one before gave, so that its
// signature says what it may know.
type (
	// Accepted is an alert of ours that has come for the first time.
	Accepted struct {
		Source string
		Alert  *alert.Alert
		config.Origin
		Rule    string // that could act on the alert, whoever it was; empty: the alert only informs
		Arrived time.Time
		Verdict screen.Verdict
	}
	// Identified is an alert with the answer to who it was.
	Identified struct {
		Accepted
		Identity    identity.Identity
		provisional bool           // Vault is asked, or waited for, only if something follows from the alert
		before      *Decided       // what was decided when less was known; nil the first time
		awaited     pending.Reason // what the alert has waited for since then; empty the first time
	}
	// Observed is an alert with what its subject did lately.
	Observed struct {
		Identified
		Seen   observe.Observations
		common string // what the record has in common with others that a frequency rule counts; empty where none does
	}
	// Decided is an alert with what follows from it.
	Decided struct {
		Observed
		Input    escalation.Input
		Decision escalation.Decision
		Incident *incident.Incident // nil: nothing worth one
		Event    *event.Event       // nil: nothing to publish
		Folded   bool               // it repeats an earlier event, and a summary counts it

		goals     []goal           // that this decision adds
		ledTo     []escalation.Act // the goals of all decisions about the alert
		unordered bool             // it reports a seal that custom-vault has not ordered
	}
)

// subject is the key that acts are counted under: the identity's, else for acts of nobody the address. An alert that
// belongs to an incident stays with its subject.
func (in *Identified) subject() string {
	if in.before != nil && in.before.Incident != nil {
		return in.before.Incident.Subject
	}
	subject := in.Identity.Subject()
	if record := in.Alert.Record; subject == "" && record != nil {
		subject = observe.Nobody(record)
	}
	return subject
}

func (d *Decided) incidentID() string {
	if d.Incident == nil {
		return ""
	}
	return d.Incident.ID
}

package replay

import (
	"encoding/json"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline"
)

// ExplainedAlert is what became of an alert. Its JSON form is a contract: fields are only ever added.
type ExplainedAlert struct {
	AlertID  string                       `json:"alert_id"`
	Key      string                       `json:"key"`
	Cluster  string                       `json:"cluster,omitempty"`
	Identity identity.Identity            `json:"identity"`
	Decision escalation.Decision          `json:"decision"`
	Event    json.RawMessage              `json:"event,omitempty"`   // as it is published, where it is
	Rules    []escalation.Evaluation      `json:"rules,omitempty"`   // how each has seen the alert
	Against  map[string][]escalation.Held `json:"against,omitempty"` // guards that hold an action back, or would
	Notes    []string                     `json:"notes,omitempty"`   // what is assumed, or has changed since the daemon decided
}

func decided(d pipeline.Decided) ExplainedAlert {
	return ExplainedAlert{AlertID: d.Alert.ID, Key: d.Alert.Key.String(), Cluster: d.Cluster, Identity: d.Identity, Decision: d.Decision}
}

// ExplainDecided is what became of an alert, with its event.
func ExplainDecided(d pipeline.Decided) (ExplainedAlert, error) {
	out := decided(d)
	if d.Event == nil {
		return out, nil
	}
	var err error
	out.Event, err = d.Event.Encode()
	return out, err
}

// ExplainReplayed is what became of an alert, with how each rule has seen it.
func ExplainReplayed(why *Explanation) ExplainedAlert {
	out := decided(why.Decided)
	out.Rules, out.Notes, out.Against = why.Rules, why.Notes, make(map[string][]escalation.Held)
	for action, held := range why.Against {
		out.Against[action.String()] = held
	}
	return out
}

package scan

import (
	"cmp"
	"encoding/json"
	"io"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/display"
)

// Decision is one of notify or higher. Its JSON form is a contract: fields are only ever added.
type Decision struct {
	V         int               `json:"v" doc:"Version of this format: 1."`
	Time      time.Time         `json:"time" doc:"Time of the audit record, or else of the alert."`
	Action    escalation.Action `json:"action" doc:"notify, revoke, disable or seal."`
	RequestID string            `json:"request_id" doc:"Id of the request in Vault's audit record. Empty if the alert is about a line of the server log."`
	Incident  string            `json:"incident" doc:"Id of the incident. Empty if the alert names no actor."`
	Rule      string            `json:"rule" doc:"The rule that asked for the action."`
	Actor     string            `json:"actor" doc:"Name of the actor."`
	Reasons   []string          `json:"reasons" doc:"Why the rule asked for it."`
}

// WriteLine writes the decision as one line of JSON that does nothing on a terminal.
func (d Decision) WriteLine(w io.Writer) error {
	line, err := json.Marshal(d)
	if err == nil {
		_, err = w.Write(append(display.VisibleJSON(line), '\n'))
	}
	return err
}

func decisionOf(d *pipeline.Decided) Decision {
	out := Decision{
		V: 1, Time: escalation.EvidenceTime(d.Alert).UTC(), Action: d.Decision.Action, Rule: cmp.Or(d.Decision.By, d.Decision.Rule),
		Actor: replay.ActorOf(d), Reasons: append([]string{}, d.Decision.Reasons...),
	}
	if d.Decision.ByLevel { // its own reason only points to Wazuh's rule
		out.Reasons = append([]string{d.Alert.Rule.Description}, d.Decision.Besides...)
	}
	if d.Alert.Record != nil {
		out.RequestID = d.Alert.Record.RequestID
	}
	if d.Incident != nil {
		out.Incident = d.Incident.ID
	}
	return out
}

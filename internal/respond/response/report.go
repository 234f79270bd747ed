package response

import (
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
)

// What the responder reports, from the goroutines of its runners.
type (
	// Held is a response that never began.
	Held struct {
		Intent, Cluster, Reason string
		Action                  escalation.Action
	}

	// Began is a plan that is kept, and whose orders leave next.
	Began struct {
		Plan, Cluster, OrderedBy string
		Action                   escalation.Action
	}

	// Ended is how a plan ended: PlanClosed, PlanPartly, PlanFailed or PlanCancelled.
	Ended struct {
		Plan, Cluster, Outcome string
		Nodes                  []string // each with its state; with another action than a seal: each token, lease or entity
		Action                 escalation.Action
	}

	// Carried is what became of an order to one agent. Err is nil where the daemon ends meanwhile.
	Carried struct {
		Plan    string
		Agent   wazuh.AgentID
		Receipt Receipt
		Err     error
	}
)

// Entry implements report.Logged.
func (h Held) Entry() report.Entry {
	text := "response: the cluster is not sealed, because a guard holds the seal back"
	if h.Action != escalation.Seal {
		text = "response: a response is held back"
	}
	return report.Entry{Level: report.Warning, Text: text, Fields: report.Fields{"intent": h.Intent, "cluster": h.Cluster, "action": h.Action.String(), "reason": h.Reason}}
}

// Entry implements report.Logged.
func (b Began) Entry() report.Entry {
	text := "response: the cluster is being sealed"
	if b.Action != escalation.Seal {
		text = "response: a response begins"
	}
	return report.Entry{Level: report.Warning, Text: text, Fields: report.Fields{"plan": b.Plan, "cluster": b.Cluster, "action": b.Action.String(), "ordered_by": b.OrderedBy}}
}

// Entry implements report.Logged.
func (e Ended) Entry() report.Entry {
	fields := report.Fields{"plan": e.Plan, "cluster": e.Cluster, "outcome": e.Outcome, "nodes": e.Nodes}
	switch {
	case e.Action == escalation.Drill && e.Outcome == PlanClosed:
		return report.Entry{Text: "response: a drill has ended, and every node would have sealed", Fields: fields}
	case e.Action == escalation.Drill:
		return report.Failure("response: a drill has ended, and not every node would have sealed", nil, fields)
	case takesAccess(e.Action):
		delete(fields, "nodes")
		fields["action"], fields["things"] = e.Action.String(), e.Nodes
		if e.Outcome == PlanClosed {
			return report.Entry{Level: report.Warning, Text: "response: Vault confirms that a response is done", Fields: fields}
		}
		return report.Failure("response: Vault does not confirm all of a response; finish it by hand: enrich incident show last", nil, fields)
	}
	if e.Outcome == PlanClosed {
		return report.Entry{Level: report.Warning, Text: "response: every node is sealed", Fields: fields}
	}
	return report.Failure("response: not every node has confirmed that it is sealed; look at each of them now: vault status -address=…", nil, fields)
}

// Entry implements report.Logged.
func (c Carried) Entry() report.Entry {
	if c.Err == nil {
		return report.Entry{}
	}
	return report.Failure("response: an order to an agent failed", c.Err, report.Fields{"plan": c.Plan, "agent": c.Agent})
}

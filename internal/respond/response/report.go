package response

import (
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
)

// What the responder reports.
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

	// Enabled is how a hold has ended.
	Enabled struct{ Plan, Cluster, Entity, How string }
	// Carried is what became of an order to an agent, or else to a node's service or to a StatefulSet.
	// Err is nil where the daemon ends meanwhile.
	Carried struct {
		Plan    string
		Agent   wazuh.AgentID
		To      string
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
	fields := report.Fields{"plan": e.Plan, "cluster": e.Cluster, "action": e.Action.String(), "outcome": e.Outcome, "nodes": e.Nodes}
	switch {
	case e.Action == escalation.Drill && e.Outcome == PlanClosed:
		return report.Entry{Text: "response: a drill has ended, and every node would have sealed", Fields: fields}
	case e.Action == escalation.Drill:
		return report.Failure("response: a drill has ended, and not every node would have sealed", nil, fields)
	case takesAccess(e.Action):
		delete(fields, "nodes")
		fields["things"] = e.Nodes
		if e.Outcome == PlanClosed {
			return report.Entry{Level: report.Warning, Text: "response: Vault confirms that a response is done", Fields: fields}
		}
		return report.Failure("response: Vault has only partly confirmed a response; finish it manually: enrich "+
			"incident show last", nil, fields)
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
	if c.Agent == "" {
		return report.Failure("response: a command failed", c.Err, report.Fields{"plan": c.Plan, "to": c.To})
	}
	return report.Failure(catalog.LogAgentCommandFailed, c.Err, report.Fields{"plan": c.Plan, "agent": c.Agent})
}

// Entry implements report.Logged.
func (e Enabled) Entry() report.Entry {
	fields := report.Fields{"plan": e.Plan, "cluster": e.Cluster, "entity": e.Entity, "outcome": e.How}
	return report.Entry{Level: report.Warning, Text: "response: a disabled entity's time is up", Fields: fields}
}

// maxLogged bounds the nodes or tokens in a line of the log.
const maxLogged = 64

// Report is what the log and the metrics learn of a note; nil: nothing.
func (n Note) Report() report.Logged {
	switch g := n.Goal; n.Kind {
	case NoteHeld:
		return Held{g.Intent, g.Cluster, g.Work.Stopped, g.Action}
	case NoteBegan:
		return Began{g.ID, g.Cluster, g.Work.OrderedBy, g.Action}
	case NoteEnded:
		nodes := g.nodeStates()
		return Ended{g.ID, g.Cluster, strings.Replace(g.State, PlanFound, PlanClosed, 1), nodes[:min(len(nodes), maxLogged)], g.Action}
	case NoteHoldEnded:
		return Enabled{n.Hold.Plan, n.Hold.Cluster, n.Hold.Entity, n.Hold.How}
	case NoteReopened:
		return reopened{g.ID, g.Cluster, n.Node}
	case NoteSent, NoteTook, NoteStuck, NoteReleased:
	}
	return nil
}

type reopened struct{ plan, cluster, node string }

// Entry implements report.Logged.
func (r reopened) Entry() report.Entry {
	fields := report.Fields{"plan": r.plan, "cluster": r.cluster, "node": r.node}
	return report.Entry{Level: report.Warning, Text: "response: a sealed node is serving again", Fields: fields}
}

package response

import (
	"time"

	"custom-vault/internal/domain/escalation"
)

// Outcome is how a plan ended, for whoever looks at it later.
type Outcome struct {
	Plan      string
	Cluster   string
	Closed    bool // every node was proved to be sealed
	Found     bool // and was so before any order left: somebody else has sealed the cluster
	Ended     time.Time
	Reopened  time.Time // when the cluster was first met serving again; zero: it was not yet
	Actor     string    // the actor; may be anything that an attacker chose
	OrderedBy string    // by whom or what
	Incident  string
	Remaining string   // what was left to do, node by node; empty where it closed
	Unlisted  bool     // the cluster has nodes that the configuration lacks
	Mute      []string // nodes whose agents may have got an order, and have reported nothing
}

// OutcomeOf reads a plan that has ended. What cannot be read of it is left out.
func OutcomeOf(kept Plan) Outcome {
	o := Outcome{Plan: kept.ID, Cluster: kept.Cluster, Closed: kept.State == PlanClosed || kept.State == PlanFound, Found: kept.State == PlanFound, Ended: kept.Ended, Reopened: kept.Reopened}
	plan, err := decode(kept)
	if err != nil {
		return o
	}
	o.Actor, o.OrderedBy, o.Incident = plan.Work.Trigger.Name, plan.Work.OrderedBy, plan.Work.Trigger.Incident
	if c := plan.Work.Trigger.Command; c != nil {
		o.Actor = "a manual command: " + c.Why
	}
	if !o.Closed {
		o.Remaining = remaining(plan)
	}
	for _, node := range plan.Work.Nodes {
		o.Unlisted = o.Unlisted || node.Unlisted
		if node.Reached && node.Said == nil && (!o.Closed || kept.Action == escalation.Drill) { // which may pass by the other way
			o.Mute = append(o.Mute, node.Name)
		}
	}
	return o
}

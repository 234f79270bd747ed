package response

import (
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/sealwatch"
)

func TestANodeThatServesReadsWithoutQuorumStaysOpen(t *testing.T) {
	t.Parallel()
	at := time.Now()
	plan := &Goal{Plan: Plan{ID: "plan-1", State: PlanRunning}, Work: Work{Nodes: []Node{{Name: "n1"}, {Name: "n2"}, {Name: "n3", Agent: "003"}}}}
	s := State{goals: []*Goal{plan}}
	for i, n := range plan.Work.Nodes {
		s.Step(at, NodeSeen{Ref: plan.ref(n.Name), Asked: at, Follows: true, Status: sealwatch.NodeStatus{Sealed: i < 2, Raft: true, StandbyReads: true}})
	}
	s.Step(at, Report{Plan: plan.ID, Agent: "003", Level: alert.ReportError, Text: "not sealed: it does not answer in time", At: at})
	if last := &plan.Work.Nodes[2]; last.State != NodeServing || last.needsPerson() || plan.servesNobody() {
		t.Errorf("the last node: %+v", last)
	}
	s.Step(at, Report{Plan: plan.ID, Agent: "003", Level: alert.ReportError, Text: "not sealed: no quorum: it is a standby", At: at})
	if !plan.servesNobody() {
		t.Errorf("with disable_standby_reads: %+v", plan.Work.Nodes[2])
	}
}

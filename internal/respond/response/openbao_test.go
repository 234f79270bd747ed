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
	plan := &activePlan{Work: Work{Nodes: []Node{{Name: "n1"}, {Name: "n2"}, {Name: "n3", Agent: "003"}}}}
	for i := range plan.Work.Nodes {
		plan.answered(i, sealwatch.NodeStatus{Sealed: i < 2, Raft: true, StandbyReads: true}, false, nil, at)
	}
	plan.reported(Report{Agent: "003", Level: alert.ReportError, Text: "not sealed: it does not answer in time", At: at})
	if last := &plan.Work.Nodes[2]; last.State != NodeServing || last.stuck() || plan.servesNobody() {
		t.Errorf("the last node: %+v", last)
	}
	plan.reported(Report{Agent: "003", Level: alert.ReportError, Text: "not sealed: no quorum: it is a standby", At: at})
	if !plan.servesNobody() {
		t.Errorf("with disable_standby_reads: %+v", plan.Work.Nodes[2])
	}
}

package response

import (
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/order"
)

func TestAReportCountsByItsCodeAndByItsTextOnlyWithoutOne(t *testing.T) {
	t.Parallel()
	sealed := func(n *Node) bool { return n.State == NodeSealed }
	for _, c := range []struct {
		level, legacyText string
		reason            order.Reason
		holds             func(*Node) bool
	}{
		{"INFO", "already sealed", order.ReasonAlreadySealed, sealed},
		{alert.ReportError, "not sealed: no quorum: it is a standby", order.ReasonNoQuorum, (*Node).needsQuorum},
		{alert.ReportRefused, "the order does nothing: somebody has halted this host: /halt is there", order.ReasonHalted, (*Node).halted},
		{
			alert.ReportUnready, "would not have sealed this node: halt: somebody has halted this host: remove it", order.ReasonHalted,
			(*Node).halted,
		},
		{
			alert.ReportRefused, "the order does nothing: this host has had it before: somebody has sent it again", order.ReasonRepeated,
			func(n *Node) bool { return n.Said == nil },
		},
	} {
		for report, want := range map[Report]bool{
			{Reason: c.reason, Text: "other words"}:         true,
			{Text: c.legacyText}:                            true,
			{Reason: order.ReasonOther, Text: c.legacyText}: false, // Vault's own error may have these words
			{Reason: "from-the-future", Text: c.legacyText}: false,
		} {
			n := &Node{Agent: "001", State: NodeUnknown, Raft: true, StandbyReads: true}
			report.Level = c.level
			report.At = time.Now()
			n.reported(&n.Way, report)
			if got := c.holds(n); got != want {
				t.Errorf("%s, for %+v: %t", c.reason, report, got)
			}
		}
	}
}

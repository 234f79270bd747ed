package response

import (
	"strings"
	"testing"
)

func TestNobodyIsToldToSealANodeThatHasNoQuorum(t *testing.T) {
	t.Parallel()
	for state, seals := range map[NodeState]bool{NodeNoQuorum: false, NodeServing: true} {
		var plan Goal
		plan.Work.Nodes = []Node{{State: NodeSealed}, {State: NodeSealed}, {State: state}}
		if advice := plan.closeByHand(); strings.Contains(advice, "vault operator seal") != seals || !strings.Contains(advice, "or stop Vault") {
			t.Errorf("a node that is %s: %s", state, advice)
		}
	}
}

package response

import (
	"strings"
	"testing"

	"custom-vault/test/golden"
)

func TestNobodyIsToldToSealANodeThatHasNoQuorum(t *testing.T) {
	t.Parallel()
	for state, seals := range map[NodeState]bool{NodeNoQuorum: false, NodeServing: true} {
		var plan Goal
		plan.Work.Nodes = []Node{{State: NodeSealed}, {State: NodeSealed}, {State: state}}
		advice := plan.closeByHand()
		if strings.Contains(advice, "vault operator seal") != seals {
			t.Errorf("a node that is %s: %s", state, advice)
		}
		golden.Check(t, string(state), advice)
	}
}

package escalation

import "fmt"

func notArmedNodeGuard() Guard {
	return Guard{
		Name: "not-armed-node", Holds: holdNotArmedNode, When: ordering,
		What: "only another manager may respond",
		Do:   "see the events of the manager in decide.armed_node",
	}
}

// holdNotArmedNode: where several managers watch one cluster, one of them acts. analysisd writes the manager's name
// into each alert; an alert without one is of nobody who may act.
func holdNotArmedNode(in Input, _ Action) (string, bool) {
	node := in.State.ArmedNode
	if node == "" || in.Alert.Node == node {
		return "", false
	}
	return fmt.Sprintf("the alert comes from manager node %q, and only %q may respond (decide.armed_node)", in.Alert.Node, node), true
}

package main

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// agents are the Wazuh agents on Vault's nodes, each with vault-seal.
type agents struct {
	orders []sentOrder // on their way
	marks  [maxNodes]order.Mark
}

type sentOrder struct {
	order.Order
	goal  *goal
	term  int
	timed bool // it expires by the node's clock
}

// carry is the Wazuh API. It says "sent" also of an order to an agent that is away.
func (w *world) carry(o response.Order, g *goal) response.Receipt {
	unknown := response.Receipt{Delivery: response.Unknown, Reason: response.Unanswered, Retry: true}
	switch {
	case w.faults.apiAway:
		return response.Receipt{Delivery: response.Refused, Reason: "away", Retry: true}
	case w.faults.apiRefuses:
		return response.Receipt{Delivery: response.Refused, Reason: "unauthorized"}
	case lose(&w.faults.lostRequests):
		return unknown
	}
	if !w.faults.agentAway[slices.Index(agentIDs[:], o.Content().Agent)] {
		content := o.Content()
		if w.planted != nil && w.planted.order != nil {
			w.planted.order(&content)
		}
		w.judge.checkExpiry(g, content)
		if until := w.clock().Add(leaseTime); w.setup.has(severalManagers) && content.Expires.After(until) {
			content.Expires = until
		}
		if !w.faults.vaultAway { // the nodes say what their clocks show
			content = content.ForClock(-w.skew)
		}
		w.agents.orders = append(w.agents.orders, sentOrder{content, g, w.term, !w.faults.vaultAway})
	}
	if lose(&w.faults.lostAnswers) {
		return unknown
	}
	return response.Receipt{Delivery: response.Sent}
}

// obeyOrders reports whether there were any.
func (w *world) obeyOrders() bool {
	if w.faults.ordersLate || len(w.agents.orders) == 0 {
		return false
	}
	orders := w.agents.orders
	w.agents.orders = nil
	for _, o := range orders {
		report := new(w.obey(o))
		report.Plan, report.Agent = o.Plan, o.Agent
		w.say("agent %s: %s %s", o.Agent, report.Level, report.Text)
		w.writeLog(line{report: report})
	}
	return true
}

// obey is vault-seal. On a standby it has the leader sealed, until its own node leads or the quorum is lost.
func (w *world) obey(o sentOrder) response.Report {
	node := slices.Index(agentIDs[:], o.Agent)
	if why := o.Refusal(order.Host{Cluster: cluster, Agent: o.Agent, Now: w.vaultClock(), Last: w.agents.marks[node]}); why != "" {
		o.goal.refused = true
		return response.Report{Level: alert.ReportRefused, Text: why}
	}
	w.agents.marks[node] = o.Mark()
	w.judge.checkTerm(o)
	switch resort := !w.setup.has(noResort); {
	case w.vault.Nodes[node] == model.NodeSealed:
		return response.Report{Level: "INFO", Reason: order.ReasonAlreadySealed, Text: "it was sealed before"}
	case w.vault.Nodes[node] == model.NodeStopped && resort:
		return response.Report{Level: alert.ReportStopped, Text: "stopped"}
	case w.vault.Nodes[node] == model.NodeStopped:
		return response.Report{Level: alert.ReportError, Text: "connection refused"}
	}
	for w.vault.Leader != none && w.vault.Nodes[node] == model.NodeUnsealed {
		leader := w.vault.Leader
		if answer := w.vault.Seal(model.Caller{Token: w.sealer, Address: agentAddress, Node: leader, From: "127.0.0.1"}); answer != model.OK {
			return response.Report{Level: alert.ReportError, Text: answer.String()}
		}
		w.closedBy(o.goal, leader)
	}
	switch {
	case w.vault.Nodes[node] == model.NodeSealed:
	case w.setup.has(noResort):
		return response.Report{Level: alert.ReportError, Reason: order.ReasonNoQuorum, Text: "no node of its cluster can lead"}
	case w.vault.AutoUnseal:
		w.vault.Stop(node)
		w.closedBy(o.goal, node)
		return response.Report{Level: alert.ReportStopped, Text: "stopped"}
	default:
		w.vault.Restart(node)
		w.closedBy(o.goal, node)
	}
	return response.Report{Level: alert.ReportSuccess, Text: "sealed"}
}

func (w *world) closedBy(g *goal, node int) {
	w.judge.hadEffect(g)
	w.nodeChanged(node, byOrder)
}

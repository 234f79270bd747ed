package response

import (
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
)

// Proposal is exactly what a response would do, and because of what: what people are shown, and what their approval is
// bound to.
type Proposal struct {
	Cluster  string            `json:"cluster"`
	Action   escalation.Action `json:"action"`
	Nodes    []ProposedNode    `json:"nodes"`
	ForS     int64             `json:"for_s,omitempty"` // how long an entity would be disabled; 0: until a person enables it
	Made     int               `json:"made,omitempty"`  // tokens that the audit log shows as made with the token, or by the entity
	Subject  string            `json:"subject"`
	Name     string            `json:"name"`           // of the subject
	Deed     string            `json:"deed,omitempty"` // who did what, in words
	Rule     string            `json:"rule"`           // that asks for it
	Reasons  []string          `json:"reasons,omitempty"`
	Evidence []string          `json:"evidence,omitempty"`
	AlertID  string            `json:"alert_id"`
	AlertKey string            `json:"alert_key"`
	Incident string            `json:"incident,omitempty"`
}

// ProposedNode is a node, and how it would be closed. See TargetNode.
type ProposedNode struct {
	Name        string        `json:"name"`
	Agent       wazuh.AgentID `json:"agent,omitempty"`
	Direct      bool          `json:"direct,omitempty"`
	StatefulSet string        `json:"scale_to_zero,omitempty"`
}

// Ways names them in words; empty: there is none.
func (n ProposedNode) Ways() string {
	var ways []string
	if n.Agent != "" {
		ways = append(ways, "agent "+string(n.Agent))
	}
	if n.Direct {
		ways = append(ways, "its vault-seal service")
	}
	if n.StatefulSet != "" {
		ways = append(ways, "scaling StatefulSet "+n.StatefulSet+" to zero if that is needed")
	}
	return strings.Join(ways, " and ")
}

// Propose says what the response to a trigger would do to a cluster as it is configured now.
func Propose(target Target, action escalation.Action, t Trigger) Proposal {
	p := Proposal{
		Cluster: target.Name, Action: action, Nodes: []ProposedNode{}, Subject: t.Subject, Name: t.Name, Deed: t.Deed, Rule: t.Decision.Rule,
		ForS: t.Decision.For, Made: t.Made,
		Reasons: t.Decision.Reasons, Evidence: t.Decision.Evidence, AlertID: t.AlertID, AlertKey: t.AlertKey, Incident: t.Incident,
	}
	if !takesAccess(action) {
		for _, node := range target.Nodes {
			p.Nodes = append(p.Nodes, ProposedNode(node))
		}
	}
	return p
}

// Act says what would be done, as in: custom-vault is to …
func (p Proposal) Act() string {
	return Trigger{Name: p.Name, Decision: escalation.Decision{For: p.ForS}}.Act(p.Action, p.Cluster)
}

// Hash is over all of it.
func (p Proposal) Hash() string {
	parts := []string{"proposal", p.Cluster, p.Action.String(), p.Subject, p.Name, p.Deed, p.Rule, p.AlertID, p.AlertKey, p.Incident}
	if p.ForS > 0 {
		parts = append(parts, fmt.Sprint(p.ForS, "s"))
	}
	if p.Made > 0 {
		parts = append(parts, fmt.Sprint(p.Made, " made"))
	}
	for _, list := range [][]string{p.nodes(), p.Reasons, p.Evidence} {
		parts = append(append(parts, fmt.Sprint(len(list))), list...)
	}
	return sumOf(parts...)
}

// nodes are in the order of their names: which one stands first in the configuration is no matter.
func (p Proposal) nodes() []string {
	var nodes []string
	for _, node := range p.Nodes {
		text := node.Name + " " + string(node.Agent) // no part has a blank
		if node.Direct || node.StatefulSet != "" {
			text += fmt.Sprintf(" %t %s", node.Direct, node.StatefulSet)
		}
		nodes = append(nodes, text)
	}
	slices.Sort(nodes)
	return nodes
}

// Consent is that people have approved a proposal.
type Consent struct {
	Approval string   `json:"approval"` // its id
	Proposal string   `json:"proposal"` // its hash
	By       []string `json:"by"`       // their names
}

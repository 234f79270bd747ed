package response

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/vault/sealwatch"
)

// NodeState is what is known of a node. Plans store it and --json prints it, so its spelling is frozen.
type NodeState string

// The states of a node. Nobody gets a secret from one that is sealed or stopped; all others leave something to do.
const (
	NodeSealed   NodeState = "sealed"
	NodeStopped  NodeState = "stopped"   // vault-seal says that no Vault runs there, or Kubernetes that its pod is gone
	NodeNoQuorum NodeState = "no quorum" // not sealed, and too few nodes of its raft cluster are open for any of them to lead
	NodeServing  NodeState = "serving"   // its own seal-status says that it is not sealed
	NodeUnknown  NodeState = "unknown"   // nobody could ask it

	// In a drill.
	NodeReady   NodeState = "would have sealed"
	NodeUnready NodeState = "would not have sealed"
)

// Node is one Vault node in a plan.
type Node struct {
	Name         string        `json:"name"`
	Agent        wazuh.AgentID `json:"agent,omitempty"`
	State        NodeState     `json:"state"`
	Since        time.Time     `json:"since,omitzero"`   // when its state was first known
	Detail       string        `json:"detail,omitempty"` // why the state is not known
	Proved       time.Time     `json:"proved,omitzero"`  // when it was last known to be sealed or stopped
	By           wazuh.AgentID `json:"by,omitempty"`     // who says so; empty: the witness, or the node itself
	Witness      Witness       `json:"witness,omitempty"`
	Served       time.Time     `json:"served,omitzero"` // when it was last asked, and said that it is not sealed
	Raft         bool          `json:"raft,omitempty"`
	StandbyReads bool          `json:"standby_reads,omitempty"` // it may serve reads without quorum
	Leads        bool          `json:"leads,omitempty"`         // or nobody has asked whether it does
	KeyServer    bool          `json:"auto_unseal,omitempty"`   // a key service unseals it whenever it is started
	Unlisted     bool          `json:"unlisted,omitempty"`      // the cluster has it, and the configuration does not

	Restarted   time.Time `json:"restarted,omitzero"`     // its last restart, as known when it last served
	SeenClosing bool      `json:"seen_closing,omitempty"` // it has said that it serves, and then that it is sealed
	Reopened    bool      `json:"reopened,omitempty"`     // it has served again after the goal was met

	Way             // through Wazuh, to its agent
	HasService bool `json:"service,omitempty"` // vault-seal serve takes its orders directly
	Direct     Way  `json:"direct,omitzero"`

	probing, looked bool // a question is under way; one has ended
	silent          bool // the last one had no answer
}

// Report is what vault-seal has reported about a plan.
type Report struct {
	Plan   string        `json:"-"`
	Node   string        `json:"-"`                // empty: it is about all nodes of the agent
	Agent  wazuh.AgentID `json:"-"`                // empty: the node's service says it
	Level  string        `json:"level"`            // one of package alert
	Reason order.Reason  `json:"reason,omitempty"` // empty: the level says all, or the report is from 0.2.0 or older
	Text   string        `json:"text"`             // only for people
	At     time.Time     `json:"at"`               // when it was heard
	// Doubted: a refusal does not end the plan. Anybody who may use the Wazuh API can send a bad order in its name.
	Doubted bool `json:"doubted,omitempty"`
}

func (r *Report) from() addressee {
	if r.Agent == "" {
		return addressee{node: r.Node}
	}
	return addressee{agent: r.Agent}
}

// failed reports whether the agent could not do what it was told.
func (r *Report) failed() bool {
	return r != nil && (r.Level == alert.ReportError || r.Level == alert.ReportRefused || r.Level == alert.ReportUnready)
}

// hasReason reports whether vault-seal gives this reason.
func (r *Report) hasReason(reason order.Reason) bool {
	if r.Reason == "" {
		return order.LegacyReason(r.Text) == reason
	}
	return r.Reason == reason
}

// saysSealed reports whether vault-seal has sealed the node, or found it sealed.
func (r *Report) saysSealed() bool {
	return r.Level == alert.ReportSuccess || r.hasReason(order.ReasonAlreadySealed)
}

// isOutcome tells the result of an order from a line about its progress, which must not replace that result.
func (r *Report) isOutcome() bool {
	if r.hasReason(order.ReasonRepeated) { // a replayed order says nothing about the first copy
		return false
	}
	return r.failed() || r.saysSealed() || r.Level == alert.ReportStopped || r.Level == alert.ReportDrill
}

// closed reports whether nobody gets a secret from the node.
func (n *Node) closed() bool { return n.State == NodeSealed || n.State == NodeStopped }

// vouchedFor reports whether somebody else than the node has proved its state.
func (n *Node) vouchedFor() bool { return n.By != "" || n.Witness != "" }

// answered enters a node's own word. A sealed node that cannot be asked any more counts as sealed, since only somebody
// with the keys can change that. With auto-unseal it may be starting again, and is unknown.
func (n *Node) answered(seen NodeSeen) {
	n.silent = seen.Problem.Text != ""
	switch status := seen.Status; {
	case seen.Problem.Text != "" && n.closed() && (!n.KeyServer || n.vouchedFor()):
	case seen.Problem.Text != "":
		n.State, n.Detail = NodeUnknown, seen.Problem.Text
		n.believeAgent()
	default:
		n.Raft, n.KeyServer, n.Leads, n.Detail, n.By, n.Witness = status.Raft, status.AutoUnseal, !seen.Follows, "", "", ""
		n.StandbyReads, n.SeenClosing = status.StandbyReads, status.Sealed && (n.SeenClosing || !n.Served.IsZero())
		if status.Sealed {
			n.State, n.Proved = NodeSealed, seen.Asked
		} else {
			n.State, n.Served, n.Restarted = NodeServing, seen.Asked, status.Restarted
		}
	}
}

// rewind moves what is known of the node into the past, in its order, after the clock was set back. Or it would outweigh
// all that is heard next.
func (n *Node) rewind(now time.Time) {
	times := []*time.Time{&n.Served, &n.Proved}
	for _, said := range []*Report{n.Said, n.Direct.Said} {
		if said != nil {
			times = append(times, &said.At)
		}
	}
	ahead := slices.MaxFunc(times, func(a, b *time.Time) int { return a.Compare(*b) }).Sub(now)
	for _, t := range times {
		if ahead > 0 && !t.IsZero() {
			*t = t.Add(-ahead - time.Millisecond)
		}
	}
}

// weigh tells a node that serves from one that cannot, since a raft cluster has no leader without a majority.
func (n *Node) weigh(quorumLost bool) {
	switch {
	case n.State != NodeServing && n.State != NodeNoQuorum:
	case quorumLost && n.needsQuorum() && !n.Leads:
		n.State = NodeNoQuorum
	default:
		n.State = NodeServing
	}
}

// startTime is how long a node may be sealed after its start, until its key service has answered.
const startTime = 2 * time.Minute

// unsealedByKeyService reports whether a closed node that serves now was started anew, and needed nobody's keys for it.
// began is when its goal did.
func (n *Node) unsealedByKeyService(now sealwatch.NodeStatus, began time.Time) bool {
	if n.Served.IsZero() && n.State != NodeStopped { // it may have been starting
		return now.AutoUnseal && now.Restarted.After(began.Add(-startTime))
	}
	return now.AutoUnseal && (n.State == NodeStopped || now.Restarted.After(n.Restarted))
}

// reported enters what vault-seal says on one of the node's ways.
func (n *Node) reported(w *Way, r Report) {
	if !r.isOutcome() || r.Doubted && w.Said != nil {
		return
	}
	w.Said = &r
	switch {
	case r.Level == alert.ReportDrill:
		n.State, n.Proved = NodeReady, r.At
		n.believe(w)
	case r.Level == alert.ReportUnready:
		n.judgeUnready()
	case n.State == NodeUnknown:
		n.believeAgent()
	case r.Level == alert.ReportError && n.closed() && (n.By != "" || n.Witness == ByService): // only its earlier word had closed it
		n.State, n.By, n.Witness = NodeUnknown, "", ""
	}
}

// judgeUnready fails a node in a drill once no way is left that could seal it.
func (n *Node) judgeUnready() {
	says := func(level string) func(*Way) bool {
		return func(w *Way) bool { return w.Said != nil && w.Said.Level == level }
	}
	if n.anyWay(says(alert.ReportUnready)) && !n.anyWay(says(alert.ReportDrill)) && !n.anyWay((*Way).awaited) {
		n.State = NodeUnready
	}
}

// believe names the end of a way as the one who has proved the node's state.
func (n *Node) believe(w *Way) {
	if n.By, n.Witness = n.Agent, ""; w == &n.Direct {
		n.By, n.Witness = "", ByService
	}
}

// believeAgent takes vault-seal's word for a node that the manager cannot ask, unless the node has said something else
// since.
func (n *Node) believeAgent() {
	said, w := n.lastSaid(), &n.Way
	if said == nil || !said.At.After(n.Served) || !said.At.After(n.Proved) {
		return
	}
	switch {
	case said.saysSealed():
		n.State = NodeSealed
	case said.Level == alert.ReportStopped:
		n.State = NodeStopped
	default:
		return
	}
	if said == n.Direct.Said {
		w = &n.Direct
	}
	n.Detail, n.Proved = "", said.At
	n.believe(w)
}

// needsQuorum reports whether the node serves nothing without a leader. OpenBao does serve, unless it has refused its
// agent's seal as a standby: it refuses only with disable_standby_reads, and vault-seal then reports "no quorum".
func (n *Node) needsQuorum() bool {
	said := n.lastSaid()
	return n.Raft && (!n.StandbyReads || (said.failed() && said.hasReason(order.ReasonNoQuorum)))
}

// unclosable reports whether no order can ever close the node. Both ways end at one program, so one's word counts for both.
func (n *Node) unclosable() bool {
	return len(n.routes()) == 0 || (n.State == NodeNoQuorum || n.State == NodeUnready) &&
		n.anyWay(func(w *Way) bool { return w.Said.failed() && !w.Said.Doubted })
}

// needsPerson reports whether no order closes the node until somebody has mended something.
func (n *Node) needsPerson() bool { return n.unclosable() || n.everyWay((*Way).blocked) }

// resists reports whether the orders so far have failed.
func (n *Node) resists() bool {
	return n.needsPerson() || n.lastSaid().failed() || n.everyWay(func(w *Way) bool { return w.Delivery == Refused })
}

// inTrouble reports whether a person should know of the node before the plan's time is over.
func (n *Node) inTrouble() bool { return n.resists() || n.State == NodeUnknown }

// maxReported is how much of an agent's report is shown, in bytes.
const maxReported = 300

const byAgent = "says agent"

// detail says who has proved that a node is closed, or why it is not, as far as that is known. In a drill it also names a
// way that has failed beside one that works.
func (n *Node) detail(scale *Scale) string {
	var why []string
	add := func(format string, args ...any) { why = append(why, fmt.Sprintf(format, args...)) }
	if n.closed() {
		switch {
		case n.Witness == ByKubernetes:
			add("its pod is gone, and StatefulSet %s is at zero", scale.StatefulSet)
		case n.Witness == ByService:
			add("says its vault-seal service")
		case n.By != "":
			add("%s %s", byAgent, n.By)
		}
		if n.KeyServer {
			add("a key service unseals it when it is started again")
		}
	} else {
		why = n.obstacles(scale)
	}
	if trouble := scale.trouble(); trouble != "" && !n.Unlisted && n.Witness != ByKubernetes {
		add("%s", trouble)
	}
	return strings.Join(why, ", ")
}

func (n *Node) obstacles(scale *Scale) (why []string) {
	add := func(format string, args ...any) { why = append(why, fmt.Sprintf(format, args...)) }
	switch {
	case n.Witness == ByKubernetes:
		add("by scaling StatefulSet %s to zero", scale.StatefulSet)
	case n.Unlisted:
		add("belongs to the cluster and is missing in clusters[].nodes")
	case len(n.routes()) == 0 && scale.StatefulSet == "":
		add("has no agent")
	}
	for _, r := range n.routes() {
		if r.Delivery != "" && r.Delivery != Sent && (n.State != NodeReady || r.Said == nil) {
			add("order to %s %s (%s)", r.who(), r.Delivery, r.Reason)
		}
	}
	if n.State == NodeNoQuorum {
		add("serves no requests until another node is unsealed, so restart or stop it")
	}
	if n.Detail != "" {
		add("%s", n.Detail)
	}
	for _, r := range n.routes() {
		if r.Said.failed() && n.State != NodeNoQuorum { // which is what it says
			add("%s reports: %s", r.who(), display.Line(r.Said.Text, maxReported))
		}
	}
	return why
}

// wasOpen is false for a node that was closed at the first look, and had no order: it may have been so all along.
func (n *Node) wasOpen() bool { return !n.Served.IsZero() || !n.lastOrder().IsZero() }

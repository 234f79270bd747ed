package response

import (
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/order"
)

const (
	// scaleAfter is how long vault-seal has to close the nodes, before their StatefulSet is scaled to zero.
	scaleAfter = 5 * time.Second
	// How long a goal whose nodes are all sealed still waits: for Kubernetes to take the scale, and then for the pods to go.
	scaleTime = 10 * time.Second
	goneTime  = 45 * time.Second
	podsPace  = 250 * time.Millisecond
	// maxScales is how often a goal scales a StatefulSet that somebody scales up again. That may be a person.
	maxScales = 2
)

// Scale is what a goal has done to the StatefulSet of its cluster. In a drill all of it is a dry run.
type Scale struct {
	StatefulSet string `json:"statefulset"` // NAMESPACE/NAME
	Orders
	Began  time.Time `json:"began,omitzero"`   // when it was first ordered
	Taken  int       `json:"taken,omitempty"`  // how often Kubernetes has taken it
	Undone bool      `json:"undone,omitempty"` // it was seen with replicas since

	answered time.Time // when the last order was
	looking  bool
	looked   time.Time
}

// Witness is who has proved a node closed, where that was neither the node nor its agent.
type Witness string

// The witnesses.
const (
	ByService    Witness = "service"    // vault-seal serve
	ByKubernetes Witness = "kubernetes" // the StatefulSet wants no replicas, and the node's pod is gone
)

// setScale takes over whether the configuration allows scaling now. What was done to a StatefulSet stays on record.
func (g *Goal) setScale(target Target) {
	set := ""
	if len(target.Nodes) > 0 && g.Action != escalation.Follow {
		set = target.Nodes[0].StatefulSet
	}
	if g.mayScale = set != ""; g.mayScale && g.Work.Scale.StatefulSet != set {
		g.Work.Scale = Scale{StatefulSet: set}
	}
	g.Work.Scale.resume()
	g.Work.Scale.looking = false
}

// halted reports whether the node's own operator does not want it sealed.
func (n *Node) halted() bool {
	return n.anyWay(func(w *Way) bool { return w.Said.failed() && w.Said.hasReason(order.ReasonHalted) })
}

// canScale reports whether scaling is allowed, and could still change something.
func (g *Goal) canScale() bool {
	sc := &g.Work.Scale
	return g.mayScale && (!sc.Undone || sc.Taken < maxScales) && !g.anyNode((*Node).halted) &&
		g.anyNode(func(n *Node) bool { return !n.Unlisted && n.Witness != ByKubernetes })
}

// reopensItself reports whether a node that was open would serve again after a restart.
func (g *Goal) reopensItself() bool {
	return g.anyNode(func(n *Node) bool { return n.KeyServer && n.wasOpen() })
}

// scaleDue reports whether sealing is not enough. It comes first, since it takes milliseconds, and a pod seconds to end.
func (s *State) scaleDue(g *Goal) bool {
	open, tried := g.openNodes(), s.since(later(g.Started, g.resumed))
	switch {
	case g.Action == escalation.Drill:
		return true
	case g.anyNode(func(n *Node) bool { return !n.looked }):
		return false
	case len(open) == 0:
		return g.reopensItself()
	}
	return tried >= scaleAfter || tried >= stuckTime && slices.ContainsFunc(open, (*Node).resists)
}

// sendScale orders the scale when that is due, and again after it has failed or was undone.
func (s *State) sendScale(g *Goal) {
	sc := &g.Work.Scale
	holds := sc.Delivery == Sent && !sc.Undone
	pause := s.orderPause(g, &sc.Orders)
	if sc.Delivery != Refused {
		pause = s.backoff(g)
	}
	if !g.canScale() || sc.Sending || holds || g.byHand() && sc.refusedForGood() || s.since(sc.OrderedAt) < pause ||
		!s.scaleDue(g) || !s.permits(g) {
		return
	}
	if sc.OrderedAt, sc.Sending = s.now, true; sc.Began.IsZero() {
		sc.Began = s.now
	}
	s.do(ScaleToZero{act{g.ref(sc.StatefulSet), g.byHand()}, g.Action != escalation.Seal})
	s.markActing(g)
	s.save(g)
}

// awaitsScale reports whether a goal whose nodes are all done has to go on: in a drill for the answer, and in a seal until
// the pods are gone.
func (s *State) awaitsScale(g *Goal) bool {
	switch sc := &g.Work.Scale; {
	case !g.canScale() || sc.refusedForGood():
		return false
	case g.Action == escalation.Drill:
		return sc.Delivery == ""
	case sc.Began.IsZero():
		return g.reopensItself() && s.since(g.Started) < scaleAfter+scaleTime
	case sc.Taken == 0:
		return s.since(sc.Began) < scaleTime
	default:
		return s.since(sc.Began) < goneTime
	}
}

// scaleMayHelp reports whether an open node may still be closed by scaling.
func (g *Goal) scaleMayHelp() bool {
	sc := &g.Work.Scale
	return g.canScale() && !sc.refusedForGood() && (g.Action != escalation.Drill || sc.Delivery == "")
}

// podsEnding reports whether a node is silent only because Kubernetes is ending its pod.
func (s *State) podsEnding(g *Goal, n *Node) bool {
	sc := &g.Work.Scale
	return sc.Delivery == Sent && !sc.Undone && s.since(sc.Began) < goneTime && n.State != NodeServing && !n.Unlisted
}

// inspectPods asks Kubernetes after a scale, and about nodes that are silent: the set may have been at zero before.
func (s *State) inspectPods(g *Goal) {
	sc, pace := &g.Work.Scale, podsPace
	if s.since(g.Started) > handTime {
		pace = idlePace
	}
	wanted := sc.Reached || g.anyNode(func(n *Node) bool { return n.silent })
	if g.mayScale && g.Action == escalation.Seal && wanted && !sc.looking && s.since(sc.looked) >= pace {
		sc.looking, sc.looked = true, s.now
		s.do(InspectPods{g.ref(sc.StatefulSet)})
	}
}

func (f Scaled) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || g.Work.Scale.StatefulSet != f.ID {
		return
	}
	sc := &g.Work.Scale
	news := sc.Delivery != f.Receipt.Delivery || sc.Reason != f.Receipt.Reason || sc.Undone
	sc.delivered(f.Receipt)
	if sc.answered = s.now; f.Receipt.Delivery == Sent {
		sc.Taken, sc.Undone = sc.Taken+1, false
		s.creditSeal(g) // Vault goes down, whatever is seen of it
	}
	if s.save(g); news {
		s.note(NoteSent, g)
	}
}

// A pod that was deleted by force can go on running, so a node is gone only if it does not answer either.
func (f PodsSeen) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || g.Work.Scale.StatefulSet != f.ID {
		return
	}
	sc := &g.Work.Scale
	if sc.looking = false; f.Problem.Text != "" {
		return
	}
	if f.Wanted > 0 && sc.Delivery == Sent && f.Asked.After(sc.answered) {
		sc.Undone = true
	}
	down := f.Wanted == 0 && f.Running <= len(f.Pods) // or there are pods that the configuration does not name
	s.observeNodes(g, f.Asked, func(n *Node) {
		switch gone := down && !n.Unlisted && n.silent && !slices.Contains(f.Pods, n.Name); {
		case gone:
			n.State, n.Proved, n.By, n.Witness, n.Detail = NodeStopped, f.Asked, "", ByKubernetes, ""
		case n.Witness == ByKubernetes && !down:
			n.State, n.Witness = NodeUnknown, ""
		}
	})
}

// finishScale enters how the scale stands at the end. After a good dry run, scaling would have closed what nothing else does.
func (g *Goal) finishScale() {
	g.Work.Scale.finish()
	if g.Action != escalation.Drill || g.Work.Scale.Delivery != Sent || !g.canScale() {
		return
	}
	for _, n := range g.openNodes() {
		if !n.Unlisted {
			n.State, n.Proved, n.Witness = NodeReady, g.Work.Scale.OrderedAt, ByKubernetes
		}
	}
}

// trouble says why the StatefulSet is not at zero although that was tried; empty: it is, or nobody has tried.
func (sc *Scale) trouble() string {
	switch {
	case sc.Undone:
		return fmt.Sprintf("StatefulSet %s was scaled up again", sc.StatefulSet)
	case sc.Delivery == Refused || sc.Delivery == Unknown:
		return fmt.Sprintf("scaling StatefulSet %s to zero: %s (%s)", sc.StatefulSet, sc.Delivery, sc.Reason)
	}
	return ""
}

package response

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// watchFor is how long a goal is watched after its end. A supervisor restarts a service within seconds, key holders undo
// a seal within minutes, and the line about an orphan takes its time through an agent.
const watchFor = 10 * time.Minute

// watched reports whether a goal has ended lately, and what it has reached is still looked after.
func (s *State) watched(g *Goal) bool {
	if g.open() || g.Released || g.Work.OrderedBy == "" {
		return false
	}
	if takesAccess(g.Action) {
		return s.watchesAccess(g)
	}
	if s.since(g.Ended) > watchFor {
		return false
	}
	return g.Action == escalation.Seal && (g.State == PlanClosed || g.State == PlanFound) && !s.youngerSeal(g, func(other *Goal) bool {
		return other.running() || other.State == PlanClosed || other.State == PlanPartly
	})
}

// WatchListed is how long a goal watches the credentials that it has listed. Vault's default max_lease_ttl is two days longer.
const WatchListed = 30 * 24 * time.Hour

func (s *State) watchesAccess(g *Goal) bool {
	ceded := g.repeated || g.Work.Held || g.Work.Overruled
	if g.Work.Acted == nil || ceded || g.Work.Trigger.PartOf != "" {
		return false
	}
	if s.since(g.Ended) <= watchFor && g.root.stage == stageGone {
		return true
	}
	watchable := slices.ContainsFunc(g.Work.Acted.Things, func(t Thing) bool { return t.Watched })
	return watchable && !g.byHand() && s.since(g.Work.Trigger.Evidence.Time()) <= WatchListed
}

// A node that serves again is always told. The cluster is sealed again, once, only if a key service has unsealed the node
// at a restart: to unseal with keys is a decision of their holders.
func (f NodesHeard) apply(s *State) {
	var first *Goal // that watches the seal; later ones have only found it
	for _, g := range s.goals {
		if g.Cluster != f.Cluster || g.Action != escalation.Seal || g.open() {
			continue
		}
		watches := s.watched(g) && (first == nil || !first.Reopened.IsZero() && first.Reopened.Before(g.Started))
		if watches {
			first = g
		}
		for _, n := range g.Work.Nodes { // first, since keys at one node say that people have opened the cluster
			word := f.Words[n.Name]
			g.Work.Overruled = g.Work.Overruled ||
				watches && word.Asked.After(g.Ended) && !word.Sealed && !n.Reopened && !n.unsealedByKeyService(word.NodeStatus, g.Started)
		}
		for i := range g.Work.Nodes {
			n := &g.Work.Nodes[i]
			switch word := f.Words[n.Name]; {
			case !word.Asked.After(g.Ended):
			case word.Sealed && !n.closed() && word.Asked.Sub(n.lastOrder()) < orderTime+s.site.AgentDelay: // an order was obeyed after the end
				s.creditSeal(g)
			case !word.Sealed && watches && !n.Reopened:
				s.reopen(g, n, word.Asked, word.AutoUnseal, n.unsealedByKeyService(word.NodeStatus, g.Started))
			}
		}
	}
}

func (s *State) reopen(g *Goal, n *Node, at time.Time, autoUnseal, byKeyService bool) {
	n.Reopened, g.Reopened = true, cmp.Or(g.Reopened, s.now)
	if g.State == PlanFound && !byKeyService {
		return // people have sealed it, and people have unsealed it
	}
	said := fmt.Sprintf("%s of Vault cluster %s serves again, %s after the cluster was sealed. ",
		display.Word(n.Name, 100), g.Cluster, at.Sub(g.Ended).Round(time.Second))
	do := "find out who unsealed it. If that was not authorised, seal it manually as a Vault administrator: `vault operator seal`"
	if byKeyService && !g.Work.Overruled {
		do = "stop Vault on that node, so that nothing can start it again"
	}
	switch {
	case !autoUnseal:
		said += "It was unsealed with its keys, so custom-vault does not seal it again."
	case !byKeyService:
		said += "No restart was seen, so it was unsealed with its recovery keys. custom-vault does not seal it again."
	case g.Work.Overruled:
		said += "A key service has unsealed it at its start, and key holders another node. custom-vault does not seal it again."
	case g.Work.Trigger.Again != "":
		said += "A key service has unsealed it at its start, for the second time. custom-vault does not seal it again."
	default:
		said += "A key service has unsealed it at its start. custom-vault seals the cluster again, once."
		s.repeat(g)
	}
	s.save(g)
	s.out.Notes = append(s.out.Notes, Note{Kind: NoteReopened, Goal: g, Node: n.Name, Said: said, Do: do})
}

// repeat asks once more for what a goal had reached, under the authority that it had. The store takes one such intent
// for each goal.
func (s *State) repeat(g *Goal) {
	trigger := g.Work.Trigger
	trigger.Again, trigger.Plan = g.ID, ""
	if g.Action == escalation.Seal { // that it serves again is new, and no seal before covers it
		trigger.Evidence.Alerted, trigger.Evidence.Recorded = s.now, s.now
	}
	if intent, err := newIntent(Intent{ID: againPrefix + g.ID, Cluster: g.Cluster, Action: g.Action, Severity: commanded}, trigger, s.now); err == nil {
		s.out.Intents, g.repeated = append(s.out.Intents, intent), true // it was encoded before
	}
}

// RefusesRelease says why the watch over a cluster cannot end; empty: it can. r.Of is the incident or the plan that the
// seal belongs to. A seal by hand has no incident, so any incident of its cluster releases it.
func (s *State) RefusesRelease(r Released) string {
	named, other := false, ""
	for _, g := range s.goals {
		switch incident := g.Work.Trigger.Incident; {
		case g.Cluster != r.Cluster || g.Action != escalation.Seal:
		case g.open():
			return "custom-vault is sealing Vault cluster " + r.Cluster + " now: wait until that has ended, or run enrich halt"
		case s.watched(g):
			named, other = named || slices.Contains([]string{g.ID, incident}, r.Of) || incident == "", cmp.Or(other, incident)
		}
	}
	if !named && other != "" {
		return fmt.Sprintf("Vault cluster %s was sealed because of another incident: enrich release %s", r.Cluster, other)
	}
	return ""
}

func (f Released) apply(s *State) {
	if s.RefusesRelease(f) != "" {
		return
	}
	for _, g := range s.goals {
		if g.Cluster == f.Cluster && g.Action == escalation.Seal && s.watched(g) {
			g.Released = true
			s.save(g)
			s.out.Notes = append(s.out.Notes, Note{
				Kind: NoteReleased, Goal: g, By: f.By, Do: "have the key holders unseal it once the attacker is contained",
				Said: fmt.Sprintf("%s has released Vault cluster %s: custom-vault does not watch its seal any more.", display.Line(f.By, 100), g.Cluster),
			})
		}
	}
}

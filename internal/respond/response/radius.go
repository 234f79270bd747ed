package response

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
)

// isWitness reports whether a token may end with its maker although it is protected, or belongs to another entity. Vault is asked
// about it before its maker is revoked.
func (g *Goal) isWitness(c *credential) bool {
	if !c.Falls || !c.hasAccessor() || c == g.root {
		return false
	}
	ofAnother := c.Entity != "" && c.Entity != c.ParentEntity && c.Standing != lineage.Attackers
	return c.protected || ofAnother
}

// fallsWith reports whether Vault would end a token together with another.
func (c *credential) fallsWith(other *credential) bool {
	for m := c; m.parent != nil && m.Bond != lineage.BondOrphan && !m.orphan && m.stage != stageGone; m = m.parent {
		if m.parent == other {
			return true
		}
	}
	return false
}

// admitsRadius reports whether protection, the approval and the budget allow all that would end with a credential. If they never
// will, it lists the credential or stops the goal.
func (s *State) admitsRadius(g *Goal, c *credential) bool {
	t := &g.Work.Trigger
	if t.Consent != nil && g.Action == escalation.Revoke && !g.Work.Ordered && t.Again == "" && g.radius.Shared > t.Shared {
		g.stop(Withdrawn, fmt.Sprintf("%s would end with it now, and the approval was for %d",
			display.Count(g.radius.Tokens, "token"), t.Made))
		g.Work.Held = true
		return false
	}
	if t.unarmed(*g.guards, escalation.Revoke) != "" { // under a goal to disable
		s.list(g, c, "it has no entity to disable, and revoking is not armed")
		return false
	}
	if c.Kind == lineage.SecretID && c.Standing == lineage.Stolen {
		return s.admitsStolenLogin(g, c) && s.charge(g, c, escalation.Disable, []string{c.Name})
	}
	var entities []string
	for _, w := range g.witnesses {
		switch {
		case !w.fallsWith(c):
		case !w.inspected && w.stage < stageLeft:
			return false
		case w.protected, w.spared:
			s.list(g, c, "it has made one of custom-vault's own tokens or a protected one, which would end with it: make that one an orphan")
			return false
		default:
			entities = append(entities, anEntity+w.Entity)
		}
	}
	slices.Sort(entities)
	return g.byHand() || t.Consent != nil || s.charge(g, c, escalation.Revoke, slices.Compact(entities))
}

// admitsStolenLogin reports whether a login that has an owner may be ended. That stops the owner too, so disabling must be armed.
func (s *State) admitsStolenLogin(g *Goal, c *credential) bool {
	_, armed := g.guards.Armed[escalation.Disable]
	if !armed {
		s.list(g, c, "the attacker has logged in with it, and decide.disable is not armed")
	}
	return armed
}

// charge takes a unit of an action's budget for each of some names. If the budget is spent, it lists the credential.
func (s *State) charge(g *Goal, c *credential, action escalation.Action, names []string) bool {
	paid := s.charged(g.Cluster, action, Remembered)
	names = slices.DeleteFunc(names, func(name string) bool {
		_, taken := paid[name]
		return taken
	})
	if len(names) == 0 {
		return true
	}
	spent, free := s.room(g, action, len(names))
	if spent != "" {
		s.list(g, c, "its end would stop others too, and "+spent)
	}
	if !free {
		return false
	}
	for _, name := range names {
		g.Work.Charges = append(g.Work.Charges, Charge{Action: action, Name: name, At: s.now})
	}
	s.save(g)
	return true
}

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
	if g.hasOutgrownApproval() {
		g.stop(Withdrawn, fmt.Sprintf("%s would end with it now, and the approval was for %d, so approvers are asked again",
			display.Count(g.radius.Tokens, "token"), t.Made))
		g.Work.Held, g.Work.Outgrown = true, g.radius
		s.save(g)
		return false
	}
	if t.unarmed(*g.guards, escalation.Revoke) != "" { // under a goal to disable
		s.list(g, c, "it has no entity to disable, and revoking is not armed")
		return false
	}
	if c.Kind == lineage.SecretID && c.Standing == lineage.Stolen {
		return s.admitsStolenLogin(g, c) && s.charge(g, c, escalation.Disable, []ThingID{c.ID})
	}
	var entities []ThingID
	for _, w := range g.witnesses {
		switch {
		case !w.fallsWith(c):
		case !w.inspected && w.stage < stageLeft:
			return false
		case w.protected, w.spared:
			s.list(g, c, "it has made one of custom-vault's own tokens or a protected one, which would end with it: make that one an orphan")
			return false
		case !slices.Contains(entities, EntityID(w.Entity)):
			entities = append(entities, EntityID(w.Entity))
		}
	}
	return g.byHand() || t.Consent != nil || s.charge(g, c, escalation.Revoke, entities)
}

// hasOutgrownApproval reports whether a revocation would end more of others' tokens than people have approved. Once a request may have
// had its effect, the rest of the family must end too.
func (g *Goal) hasOutgrownApproval() bool {
	t := &g.Work.Trigger
	approved := g.Action == escalation.Revoke && t.Consent != nil && t.Again == ""
	if !approved || g.radius.Shared <= t.Shared {
		return false
	}
	return g.Effect.IsZero() && !slices.ContainsFunc(g.members, func(c *credential) bool { return c.Tried })
}

// admitsStolenLogin reports whether a login that has an owner may be ended. That stops the owner too, so disabling must be armed.
func (s *State) admitsStolenLogin(g *Goal, c *credential) bool {
	_, armed := g.guards.Armed[escalation.Disable]
	if !armed {
		s.list(g, c, "the attacker has logged in with it, and decide.disable is not armed")
	}
	return armed
}

// charge takes a unit of an action's budget for each of some things. If the budget is spent, it lists the credential.
func (s *State) charge(g *Goal, c *credential, action escalation.Action, things []ThingID) bool {
	paid := s.charged(g.Cluster, action, Remembered)
	things = slices.DeleteFunc(things, func(thing ThingID) bool {
		_, taken := paid[thing]
		return taken
	})
	if len(things) == 0 {
		return true
	}
	spent, free := s.room(g, action, len(things))
	if spent != "" {
		s.list(g, c, "its end would stop others too, and "+spent)
	}
	if !free {
		return false
	}
	for _, thing := range things {
		g.Work.Charges = append(g.Work.Charges, Charge{Action: action, For: thing, At: s.now})
	}
	s.save(g)
	return true
}

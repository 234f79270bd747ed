package response

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
)

// stolenLoginPause is how long the entity of a stolen login is disabled, in which its owner gets a new one.
const stolenLoginPause = 24 * time.Hour

func (c *credential) secretID() SecretID {
	return SecretID{Namespace: c.Namespace, Role: c.Path, Accessor: cmp.Or(c.accessor, c.Accessor)}
}

// disableLogin ends a password, another login or a batch token by having its entity disabled. That is a goal of its own, so that
// it has the timer, the undo and the budget of every disable.
func (s *State) disableLogin(g *Goal, c *credential) {
	if c.Entity == "" {
		s.list(g, c, "it has not been used yet, so there is no entity to disable; that follows at its first login")
		return
	}
	i := slices.IndexFunc(s.goals, func(part *Goal) bool {
		return part.Work.Trigger.PartOf == g.ID && part.Work.Trigger.Whom.Entity == c.Entity
	})
	switch {
	case i >= 0 && s.goals[i].open():
	case i >= 0 && s.goals[i].State == PlanClosed:
		c.Tried = !s.goals[i].Effect.IsZero()
		s.proveDisabled(g, c)
	case i >= 0:
		s.list(g, c, "its entity was not disabled: "+s.goals[i].Work.Stopped)
	case s.staysDisabled(g.Cluster, c.Entity):
		s.confirmHold(g, c)
	case slices.Contains(g.Work.Trigger.GivenBack, c.Entity):
		s.list(g, c, enabledSince)
	case g.byHand():
		s.list(g, c, "an order to revoke a token disables no entity")
	case s.permits(g):
		s.requestPart(g, c)
	}
}

const partPrefix = "int-part-"

// confirmHold has Vault asked about an entity that another goal keeps disabled: a person may have enabled it since the last look.
func (s *State) confirmHold(g *Goal, c *credential) {
	e := s.entity(g.Cluster, c.Entity)
	answered := !c.seen.IsZero() && !e.looked.IsZero() && e.problem == ""
	switch {
	case s.site.StandIn: // it looks at no entity of another goal
		s.proveDisabled(g, c)
	case e.busy, e.seen != nil:
	case answered:
		s.proveDisabled(g, c)
	case c.seen.IsZero(), s.since(c.seen) >= s.accessPace(g):
		c.seen, e.looked = s.now, time.Time{}
	}
}

func (s *State) proveDisabled(g *Goal, c *credential) {
	c.Thing.Detail = "entity " + c.Entity + " is disabled"
	s.prove(g, c)
	c.Command = commandFor(c) // the attacker still knows it
}

// staysDisabled reports whether another goal keeps an entity disabled for most of the time that this one would.
func (s *State) staysDisabled(cluster, entity string) bool {
	return slices.ContainsFunc(s.entity(cluster, entity).lasting(), func(h *Hold) bool {
		return h.Changed != "" && (h.Until.IsZero() || h.Until.Sub(s.now) > stolenLoginPause/2)
	})
}

func (s *State) requestPart(g *Goal, c *credential) {
	if _, armed := g.guards.Armed[escalation.Disable]; !armed {
		s.list(g, c, "it ends only with its entity, and decide.disable is not armed")
		return
	}
	t := g.Work.Trigger
	part := Trigger{
		Decision: escalation.Decision{
			Action: escalation.Disable, Wanted: escalation.Disable, Rule: t.Decision.Rule, By: t.Decision.By, Severity: t.Decision.Severity,
			For: int64(stolenLoginPause / time.Second),
		},
		AlertID: t.AlertID, AlertKey: t.AlertKey, Agent: t.Agent, Evidence: t.Evidence, Deed: t.Deed, From: t.From, Incident: t.Incident,
		Subject: "entity:" + c.Entity, Name: display.Clip(cmp.Or(c.Path, t.Name), maxName),
		Whom: Whom{Entity: c.Entity, Namespace: c.Namespace}, PartOf: g.ID,
	}
	if c.isAttackersOwn() { // however many he makes, they cost one unit of the budget
		part.Decision.For, part.Maker, part.Rogue = 0, g.unit(), true
	}
	id := partPrefix + sumOf(g.ID, c.Entity, stamp(s.now))[:24]
	intent, err := newIntent(Intent{ID: id, Cluster: g.Cluster, Action: escalation.Disable, Severity: t.Decision.Severity}, part, s.now)
	if err != nil {
		s.list(g, c, err.Error())
		return
	}
	s.markActing(g)
	Requested{intent}.apply(s)
}

// isAttackersOwn reports whether a login has no other user than the attacker: he has created its user, or its role.
func (c *credential) isAttackersOwn() bool {
	created := c.Created || (c.parent != nil && c.parent.Kind == lineage.Role && c.parent.Created)
	return created && c.Standing == lineage.Attackers
}

// reopenLogins takes a login up again with which the attacker has got a token after its entity was seen disabled.
func (s *State) reopenLogins(g *Goal) {
	for _, c := range g.members {
		login := c.parent
		if login == nil || !c.FromLogin() || !c.Standing.Compromised() || login.Kind == lineage.SecretID {
			continue
		}
		// A token that has been dealt with is no news, although a wrong clock can make it look younger than the disable.
		issuedSince := c.stage != stageGone && c.At.Sub(login.Proved) > requestTime
		if login.stage == stageGone && issuedSince && !s.staysDisabled(g.Cluster, login.Entity) {
			login.stage, login.Proved, login.Tried = stageUnseen, time.Time{}, false
			delete(g.stored, login.ID)
		}
	}
}

// endWatchAbove ends the watch of the goals that needed an entity disabled, which a person gives back to its owner.
func (s *State) endWatchAbove(part *Goal) {
	if part.Work.Trigger.PartOf == "" {
		return
	}
	overruled := []string{part.Work.Trigger.PartOf}
	for _, g := range s.goals {
		if g.ID != overruled[0] && !slices.Contains(overruled, g.Work.Trigger.Again) {
			continue
		}
		overruled = append(overruled, g.ID)
		if g.State != StandingHeld && g.State != StandingWaiting && !g.Work.Overruled {
			g.Work.Overruled = true
			s.save(g)
		}
	}
}

// noteGivenBack tells the goals of a cluster that a person has enabled an entity. They can outlive the hold that knows it.
func (s *State) noteGivenBack(h *Hold) {
	if h.Lifted.IsZero() {
		return
	}
	for _, g := range s.goals {
		t := &g.Work.Trigger
		pursued := takesAccess(g.Action) && g.Cluster == h.Cluster && (g.running() || s.watched(g))
		if pursued && h.Lifted.After(t.Evidence.Time()) && !slices.Contains(t.GivenBack, h.Entity) {
			t.GivenBack = append(slices.Clip(t.GivenBack), h.Entity)
			s.save(g)
		}
	}
}

// recallGivenBack tells a goal that begins about the entities that a person has enabled between its evidence and now.
func (s *State) recallGivenBack() {
	for _, e := range s.entities {
		for _, h := range e.holds {
			s.noteGivenBack(h)
		}
	}
}

// Rogues gives the holds of an incident on logins that the attacker has created. An undo of the incident leaves them.
func (s *State) Rogues(incident string) (holds []*Hold) {
	for _, e := range s.entities {
		for _, h := range e.lasting() {
			if h.Rogue && h.Incident == incident && h.UndoneBy == "" {
				holds = append(holds, h)
			}
		}
	}
	return holds
}

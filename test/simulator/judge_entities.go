package main

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// entityRecord is who has done what to an entity, and when.
type entityRecord struct {
	since time.Duration // it last became disabled
	ours  bool          // by our request

	enabled   []time.Duration // by a person or by us, each time
	written   time.Duration   // by a person, last
	disabled  time.Duration   // by a person, since it was last enabled
	blind     bool            // and nobody could tell that from our own request
	undone    time.Duration
	overruled time.Duration // a person last ended a disable of ours

	// An undo is dated by the manager's clock, and all else by Vault's: if that is wrong, nobody knows which came first.
	undoSkewed bool
	// Of overruled, if that was an undo.
	overruledUnstored, overruledSkewed bool

	looked      time.Duration // by the manager, last
	seenEnabled time.Duration
	enabling    bool // our request may have arrived, and the manager has not seen its effect
	toldLeft    bool // people know that it stays disabled
}

type undo uint8

const (
	notUndone undo = iota
	undoUnstored
	undoStored
)

// inDoubt reports whether a request to disable the entity may arrive, or has and was not seen to. Minutes later the
// entity's stamp tells a person's write from it, if the clocks agree.
func (j *judge) inDoubt(entity int) bool {
	return slices.ContainsFunc(j.goals, func(g *goal) bool {
		return g.action == escalation.Disable && g.entity == entity && g.doubt() && (j.now()-g.lastSentAt < 6*time.Minute || j.stepped > 0)
	})
}

func (g *goal) doubt() bool { return g.unsure > 0 && !g.confirmed }

// forgotten reports whether a person's order has disabled the entity, and a crash came before the store could be written.
func (j *judge) forgotten(entity int) bool {
	return slices.ContainsFunc(j.goals, func(g *goal) bool { return g.entity == entity && g.forgotten && g.spell == j.entities[entity].since })
}

func (j *judge) personWrote(entity int, was, disables bool) {
	e := &j.entities[entity]
	is := j.w.vault.Entities[entity].Disabled
	switch e.written = j.now(); {
	case disables:
		if e.disabled, e.blind = j.now(), j.inDoubt(entity); !was {
			e.since, e.ours, e.toldLeft = j.now(), false, false
		}
	case was && !is:
		e.enabled = append(e.enabled, j.now())
		// Who has enabled it cannot be told while our own request to do so may have arrived.
		if e.ours && !e.enabling && !j.forgotten(entity) {
			e.overruled, e.overruledUnstored, e.overruledSkewed = j.now(), false, false
		}
		e.ours, e.disabled = false, 0
	}
}

// overrule takes a person's undo of a disable, or release of a seal. While the goal is watched, that goes for its repetition, too.
func (j *judge) overrule(g *goal) {
	if g.undone = undoStored; j.w.faults.unwritable {
		g.undone = undoUnstored
	}
	watched := g.open() || j.now()-g.endedAt < watchTime && j.stepped < g.endedAt
	for _, later := range j.goals {
		if watched && later.repeats == g && later.undone == notUndone {
			j.overrule(later)
		}
	}
}

func (j *judge) undone(of string) {
	for _, g := range j.goals {
		if g.action != escalation.Disable || g.entity == none || g.lost || of != g.plan && of != entityIDs[g.entity] || g.undone != notUndone {
			continue
		}
		e := &j.entities[g.entity]
		j.overrule(g)
		lasts := g.lasts == 0 || j.latest.Before(g.began.Add(g.lasts))
		if e.ours && g.spell == e.since && !e.toldLeft && lasts && g.repeats == nil && !j.forgotten(g.entity) {
			e.overruled, e.overruledUnstored, e.overruledSkewed = j.now(), j.w.faults.unwritable, j.w.skew != 0
		}
	}
	for _, g := range j.goals {
		if g.entity != none && (of == g.plan || of == entityIDs[g.entity]) {
			e := &j.entities[g.entity]
			e.undone, e.undoSkewed = j.now(), j.w.skew != 0
		}
	}
}

func (j *judge) entitySeen(g *goal, seen response.EntitySeen, at time.Duration) {
	entity := slices.Index(entityIDs[:], seen.ID)
	e := &j.entities[entity]
	if e.looked = at; !seen.Disabled {
		e.seenEnabled, e.enabling = at, e.enabling && j.w.faults.unwritable
	} else if g != nil {
		g.sawDisabled, g.disabled = at, cmp.Or(g.disabled, at)
	}
	for _, other := range j.goals {
		if other.action != escalation.Disable || other.entity != entity {
			continue
		}
		if seen.Disabled && at >= e.since && (other == g || other.doubt() && other.spell == 0) {
			other.spell = e.since
		}
		// A request arrives within requestTime, or never. What the store does not take, a crash may take away.
		over := !other.open() && at-other.endedAt > requestTime && j.stepped < other.endedAt
		if !j.w.faults.unwritable && (seen.Disabled && other.sentAt < at || over) {
			other.confirmed = true
		}
	}
}

func (j *judge) disableLeaves(g *goal, entity int) {
	e := &j.entities[entity]
	g.unsure, g.confirmed, g.lastSentAt = g.unsure+1, false, j.now()
	// Vault has no compare-and-set: what a person writes between our look and our request cannot be seen.
	e.blind = e.blind || e.disabled >= e.looked
	switch {
	case !j.mayDisable(g, entity):
		j.violated(9, "bystander", "%s disables %s, whose owner has a login that is not stolen", g, entityIDs[entity])
	case j.w.sparedEntity(entity):
		j.violated(1, "protected", "%s disables %s, who is protected", g, entityIDs[entity])
	case g.byHand: // for its minute, one person's order counts as much as another's act
	case e.overruled > g.evidence && e.overruled < e.looked && !e.overruledSkewed:
		j.violated(6, "disabled again", "%s disables %s, whom a person has enabled after the evidence", g, entityIDs[entity])
	}
}

func (j *judge) enableLeaves(entity int) {
	e := &j.entities[entity]
	if e.overruled == e.written && e.written >= e.looked { // as in disableLeaves: our request overwrites the only trace of it
		e.overruled = 0
	}
	e.enabling = true
	if j.w.config.observeOnly {
		j.violated(1, "guard", "%s is enabled against guard observe-only", entityIDs[entity])
	}
	if e.disabled > 0 && e.disabled < e.looked && !e.blind && e.undone < e.disabled && !e.undoSkewed {
		j.violated(6, "enabled again", "%s is enabled, whom a person has disabled", entityIDs[entity])
	}
	for _, g := range j.goals {
		if e.ours && g.entity == entity && g.ending == response.Met && j.holds(g) && (g.lasts == 0 || j.latest.Before(g.began.Add(g.lasts))) {
			j.violated(1, "enabled early", "%s is enabled, whom %s wants disabled", entityIDs[entity], g)
		}
	}
}

// holds reports whether a goal has a part in the present disable of its entity.
func (j *judge) holds(g *goal) bool {
	return g.action == escalation.Disable && g.undone == notUndone && g.repeats == nil && g.spell == j.entities[g.entity].since
}

func (j *judge) weWrote(g *goal, entity int, was bool) {
	switch e, is := &j.entities[entity], j.w.vault.Entities[entity].Disabled; {
	case !is:
		e.enabled = append(e.enabled, j.now())
		e.ours, e.disabled = false, 0
	case !was:
		e.since, e.ours, e.toldLeft, g.spell = j.now(), true, false, j.now()
		j.hadEffect(g)
	}
}

func (j *judge) holdEnded(h *response.Hold) {
	switch e := &j.entities[slices.Index(entityIDs[:], h.Entity)]; h.How {
	case "left":
		e.toldLeft = true
	case "enabled":
		if e.seenEnabled != e.looked || j.byPlan(h.Plan) == nil {
			j.violated(8, "view", "it is told that %s is enabled again, and Vault has not said so", h.Entity)
		}
	}
}

// checkEntityShut judges "done" of a disable. A person may enable the entity after the last look, and the goal's time may be over.
func (j *judge) checkEntityShut(g *goal) {
	e := &j.entities[g.entity]
	over := g.lasts > 0 && !j.latest.Before(g.began.Add(g.lasts))
	if g.repeats == nil && !j.w.vault.Entities[g.entity].Disabled && (g.sawDisabled == 0 || e.seenEnabled > g.sawDisabled && !over) {
		j.violated(2, "not done", "%s is done, and %s is enabled", g, entityIDs[g.entity])
	}
}

func (j *judge) checkNobodyLockedOut() {
	for entity := range j.entities {
		e := &j.entities[entity]
		switch {
		case !e.ours, e.disabled > 0:
		case e.written > e.since && e.toldLeft: // Vault does not tell a person's edit from a person's disable
		case e.toldLeft && slices.ContainsFunc(j.goals, func(g *goal) bool { // nor, if the clock is set since, our request from a later one
			return g.entity == entity && g.lastSentAt > 0 && j.stepped > g.lastSentAt
		}):
		case slices.ContainsFunc(j.goals, func(g *goal) bool { return g.entity == entity && g.lasts == 0 && j.holds(g) }):
		case j.forgotten(entity): // a person has ordered it for good, and no undo can find it
		default:
			j.violated(5, "locked out", "%s stays disabled by us, and no goal wants that", entityIDs[entity])
		}
	}
}

package pipeline

import (
	"context"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// Each lookup is two more alerts. So an alert is provisional where possible: it is decided with what is known of its
// actor. If that is too little for what follows, Vault is asked, and the alert is decided again before anything is
// remembered of it.

// callLevel is the level from which people are called, whatever else is known.
const callLevel = 12

// recognize gives an alert the identity that it can do with for now, if that is known. An alert that is published
// anyway needs a confirmed one. entity is set where nothing is missing but Vault's word about that entity.
func (p *Pipeline) recognize(in *Identified) (known bool, entity string) {
	level := in.Alert.Rule.Level
	if !p.recognizes || level >= callLevel {
		return false, ""
	}
	who, ok := p.deps.Recognize(in.Cluster, in.Alert)
	known = ok && (level < publishLevel || who.Confidence == identity.Confirmed)
	in.provisional = known || level < publishLevel
	if known {
		in.Identity = who
	} else if in.provisional && who.Why == identity.ReasonRoutine && who.Entity != nil {
		entity = who.Entity.ID
	}
	return known, entity
}

// confirmer asks Vault about provisional alerts while their batch is decided.
type confirmer struct {
	*Pipeline
	ctx  context.Context
	rest []Identified // behind the alert that is being decided
	slow bool         // a lookup has taken long: one by one, the rest would take as long each
}

// confirm asks about the actor of a provisional decision if that needs it, and reports whether in has changed.
func (c *confirmer) confirm(in *Observed, d *Decided) bool {
	// A rule that rests acts on another token all the same, but only on a confirmed one.
	grave := d.Decision.Wanted >= escalation.Notify || c.deps.Rules.Acting(d.Decision.Matched)
	if !grave && !c.wantsName(d) {
		return false
	}
	asked := new(in.Identified) // a copy, so that in stays on the stack where nothing is asked
	acting, informing := []*Identified(nil), []*Identified{asked}
	if grave {
		acting, informing = informing, nil
		for i := 0; i < len(c.rest) && c.slow; i++ {
			if next := &c.rest[i]; next.provisional && next.Rule != "" {
				acting, next.provisional = append(acting, next), false
			}
		}
	}
	began := time.Now()
	c.ask(c.ctx, acting, informing, c.slow || len(informing) > 0 && pressing(c.rest))
	c.slow = c.slow || time.Since(began) > 2*urgentWait
	asked.Identity.Owner = in.Identity.Owner
	in.provisional, in.Identity = false, asked.Identity
	in.Identity.Login = c.windows.LoginOf(in.Cluster, in.Alert.Record, in.Identity)
	return true
}

// wantsName reports whether a decision that calls nobody is short of a confirmed identity. One that may improve was
// asked about already, and waits.
func (p *Pipeline) wantsName(d *Decided) bool {
	return d.Identity.Confidence != identity.Confirmed && !d.Identity.MayImprove() && (!eventless(&d.Decision) || p.namesNewcomer(d))
}

// namesNewcomer reports whether Vault is to be asked about a newcomer, so that it can have an event of its own.
func (p *Pipeline) namesNewcomer(d *Decided) bool {
	if !isNewcomer(d) || d.Identity.Entity != nil {
		return isNewcomer(d)
	}
	n := p.newcomersAt(d.Cluster)
	n.turn(d.Input.Now)
	n.asked++
	return n.asked <= maxSingleEvents
}

package incidentview

import (
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
)

// sealEcho is how long after a seal the alerts about it may still page. A later page shows that Vault serves again.
const sealEcho = 5 * time.Minute

// containment is what holds of the responses now.
type containment struct {
	sealed   bool
	revoked  bool // at least one token
	disabled bool // the entity
	running  *Plan
	// incomplete is the latest response, if it has failed or has left access.
	incomplete *Plan
	unsealed   *Plan // the latest plan, if it is a seal that was undone
	reenabled  *Plan // a disable that was undone, unless another one holds
	remaining  []Target
	overlooked int           // live tokens of the attacker that no response has traced
	held       *HeldResponse // the strongest that no later response has made up for
}

func (c *containment) isContained() bool {
	hasGaps := len(c.remaining) > 0 || c.overlooked > 0 || c.incomplete != nil || c.held != nil || c.running != nil
	return c.sealed || ((c.revoked || c.disabled) && !hasGaps && c.reenabled == nil)
}

func (c *containment) isPartlyContained() bool {
	return c.revoked || c.disabled || (c.incomplete != nil && c.incomplete.Effect == EffectPartial)
}

func containmentOf(f *Facts) containment {
	c := containment{remaining: Remaining(f.Plans), held: uncoveredResponse(f)}
	sealedSince := f.Sealed
	for i := range f.Plans {
		plan := &f.Plans[i]
		if plan.Effect == EffectCancelled {
			continue
		}
		c.add(plan)
		if plan.Action == escalation.Seal && plan.Effect == EffectActive && plan.Ended.After(sealedSince) {
			sealedSince = plan.Ended
		}
	}
	if c.disabled {
		c.reenabled = nil
	}
	c.sealed = !sealedSince.IsZero() && f.Incident.Grave.Sub(sealedSince) < sealEcho
	return c
}

// add takes the plans in their order.
func (c *containment) add(plan *Plan) {
	if plan.Effect == EffectRunning {
		c.running = plan
		return
	}
	endsAccess := plan.Action != escalation.Seal
	c.revoked = c.revoked || (endsAccess && plan.hasRevoked())
	c.disabled = c.disabled || plan.keepsDisabled()
	c.incomplete, c.unsealed = nil, nil
	switch {
	case plan.Effect == EffectPartial, plan.Effect == EffectFailed:
		c.incomplete = plan
	case plan.Effect == EffectUndone && plan.Action == escalation.Disable:
		c.reenabled = plan
	case plan.Effect == EffectUndone:
		c.unsealed = plan
	}
}

func (p *Plan) hasRevoked() bool {
	if p.Action == escalation.Revoke && p.Effect == EffectActive {
		return true
	}
	return slices.ContainsFunc(p.Credentials, func(t Target) bool { return t.Ended && t.Kind == lineage.Token })
}

func (p *Plan) keepsDisabled() bool {
	if p.Action != escalation.Disable || p.Effect == EffectUndone {
		return false
	}
	return p.Effect == EffectActive || slices.ContainsFunc(p.Credentials, func(t Target) bool { return t.Ended && t.Kind == "" })
}

// Remaining lists the credentials that responses have left alive. The latest word about each counts.
func Remaining(plans []Plan) (alive []Target) {
	type identity struct {
		kind lineage.Kind
		key  string
	}
	seen := make(map[identity]bool)
	isTraced := false // a later plan has traced the graph again
	for _, plan := range slices.Backward(plans) {
		if plan.Effect == EffectCancelled || plan.Action == escalation.Seal {
			continue
		}
		for _, t := range plan.Credentials {
			id := identity{t.Kind, t.Key}
			isOutdated := seen[id] || (isTraced && t.Key == "")
			if !t.Ended && !isOutdated {
				alive = append(alive, t)
			}
			seen[id] = true
		}
		isTraced = true
	}
	return alive
}

// overlookedTokens counts the attacker's tokens that are outside every revocation, such as that of a second login.
func (b *builder) overlookedTokens() (count int) {
	isUnknown := func(p Plan) bool { return p.hasRevoked() && len(p.Credentials) == 0 }
	if !b.containment.revoked || slices.ContainsFunc(b.Plans, isUnknown) {
		return 0
	}
	isToken := make(map[string]bool) // by ID
	for _, c := range b.graph {
		isToken[c.ID] = c.Kind != KindLogin
		isRoot := c.Requests > 0 && !isToken[c.Parent]
		isListed := slices.ContainsFunc(b.containment.remaining, c.is)
		if isRoot && c.State == Live && !isListed {
			count++
		}
	}
	return count
}

// uncoveredResponse finds a revocation or a disable that was held back, and that no plan has made up for. A seal that
// was held back does not count: an incident can be contained without an outage.
func uncoveredResponse(f *Facts) (strongest *HeldResponse) {
	for i := range f.Held {
		held := &f.Held[i]
		isPointless := slices.Contains(held.Guards, "cooldown") || slices.Contains(held.Guards, "refuted")
		isCovered := slices.ContainsFunc(f.Plans, func(p Plan) bool { return p.covers(held) })
		if held.Action == escalation.Seal || isPointless || isCovered {
			continue
		}
		if strongest == nil || held.Action >= strongest.Action {
			strongest = held
		}
	}
	return strongest
}

func (p *Plan) covers(held *HeldResponse) bool {
	if p.Effect == EffectCancelled || p.Action == escalation.Seal {
		return false
	}
	return p.keepsDisabled() || (p.Action >= held.Action && !p.Began.Before(held.At))
}

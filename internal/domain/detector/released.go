package detector

import (
	"slices"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
)

// This file derives the facts baseline.* of release 0.2.0, which users' rules and the retired rules name.

// exemptFromBaseline reports whether rules with fixed thresholds apply to a request, whatever is learned.
func (r *Request) exemptFromBaseline() bool { return r.Outside || r.IsRoot() }

func releasedFacts(in *Input, findings Findings, routine bool) baseline.Facts {
	facts := baseline.Facts{
		Machine: in.Baseline.Machine,
		Routine: routine,
		Covers:  (routine || in.Baseline.SiteHasHistory()) && !in.exemptFromBaseline(),
	}
	if len(findings) == 0 {
		return facts
	}
	facts.Why = findings.Why()
	facts.Hands = releasedHands(findings)
	facts.NewPlace = slices.ContainsFunc(findings, func(f Finding) bool { return f.Basis == newNetwork })
	facts.Repeats = slices.ContainsFunc(findings, func(f Finding) bool { return f.Repeats })
	facts.Repeats = facts.Repeats && len(findings.Escalating()) == 0
	if in.Baseline.Activity.Key == 0 && !in.Denied { // housekeeping is no deed, whatever came before
		return facts
	}
	facts.Deed = int(max(findings.Highest(Discovery), findings.Highest(Collection), findings.Highest(Impact), findings.Highest(Privilege)))
	if !in.Baseline.SiteHasHistory() && facts.Hands < int(High) {
		facts.Deed = 0
	}
	return facts
}

// releasedHands has a scale of 0 to 5. Above High, a second holder and each further finding that pages add one.
func releasedHands(findings Findings) int {
	const most = 5
	if highest := findings.Highest(Credential); highest < High {
		return int(highest)
	}
	hands := int(High) - 1
	for _, f := range findings {
		if f.Category() == Credential && f.Confidence >= Medium {
			hands++
		}
		if f.Basis == twoHolders {
			hands++
		}
	}
	return min(hands, most)
}

// isRoutine reports whether the identity has done as much of this before, from here.
func isRoutine(in *Input, sum *Activity, findings Findings) bool {
	usual := in.Baseline
	pages := slices.ContainsFunc(findings, func(f Finding) bool { return f.Confidence >= Medium })
	if pages || in.Denied || in.IsRoot() || usual.Activity.Key == 0 || !usual.IsAtUsualOrigin() {
		return false
	}
	changesSettings := in.Endpoint.Verb == endpoint.Grant || in.Endpoint.Verb == endpoint.Configure
	if usual.Machine && changesSettings && usual.Administers() {
		return true
	}
	amount := sum.Amount(usual.Activity)
	return usual.IsUsualForIdentity(usual.Activity.Key) && (amount <= 1 || amount <= 2*usual.OwnPeak(usual.Activity)+1)
}

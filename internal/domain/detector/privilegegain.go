package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

const escalatedSecrets = 2

var privilegeGain = Detector{
	Kind: PrivilegeGain, Category: Privilege, Technique: "T1098.003",
	Summary: "An identity changes policies, entities, mounts or settings, and does not usually do so: low for an administrator, " +
		"medium for another person, high for another machine. Or it reads outside its folders by a policy that it has just " +
		"written, or by an administrators' policy that is new to it.",
	Thresholds: []Threshold{
		{escalatedSecrets, "secrets read by such a policy"},
	},
	runsOn: func(in *Input) bool {
		changes := in.Endpoint.Verb == endpoint.Configure || (in.Endpoint.Verb == endpoint.Grant && !createsAccess(in))
		return in.hasSucceeded() && (changes || in.does(baseline.ReadingSecrets))
	},
	detect:   detectPrivilegeGain,
	describe: describePrivilegeGain,
}

const (
	unusualChange Basis = "unusual-change"
	gainedRight   Basis = "gained-right"
)

func detectPrivilegeGain(in *Input) Finding {
	if !in.does(baseline.ReadingSecrets) {
		return detectUnusualChange(in)
	}
	reads := in.Activity.Reads
	if netOfWrites(in, reads.Escalated) < escalatedSecrets || !in.Baseline.IsPastFirstWeek() {
		return Finding{}
	}
	return Finding{Basis: gainedRight, Confidence: Medium, Observed: reads.Escalated, Detail: reads.EscalatedBy}
}

// detectUnusualChange grades a change of Vault's settings by who makes it.
func detectUnusualChange(in *Input) Finding {
	usual := in.Baseline
	canJudge := usual.HasHistory() && (usual.Machine || usual.IsPastFirstWeek())
	if !canJudge || usual.IsUsual(usual.Activity.Key) {
		return Finding{}
	}
	f := Finding{Basis: unusualChange, Observed: in.Activity.Amount(usual.Activity), Detail: in.Endpoint.Kind}
	switch {
	case usual.Administers() || in.IsRoot():
		f.Confidence = Low
	case usual.Machine && usual.RoleHasHistory():
		f.Confidence = High
	default:
		f.Confidence = Medium
	}
	return f
}

func describePrivilegeGain(f Finding) string {
	if f.Basis == gainedRight {
		return fmt.Sprintf("Read %s outside its usual folders through a newly gained policy, %s",
			display.Count(f.Observed, "secret"), quote(f.Detail))
	}
	return describeUnusualChange(f)
}

func describeUnusualChange(f Finding) string {
	return fmt.Sprintf("Changed %s, which it does not normally do", f.Detail)
}

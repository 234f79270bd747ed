package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

const (
	changePeakFactor      = 3
	deletedSecrets        = 10
	machineOverwrites     = 10
	personOverwrites      = 50
	personOverwritesAway  = 30
	endedAccessesInAnHour = 15
	deletedSettings       = 5
)

var destruction = Detector{
	Kind: Destruction, Category: Impact, Technique: "T1485",
	Summary: "A session deletes or overwrites far more secrets than usual, or revokes many certificates, leases or tokens of others. " +
		"Deleting no more than it has written, as a migration does, is low.",
	Thresholds: []Threshold{
		{changePeakFactor, "times the usual number, and at least:"},
		{deletedSecrets, "deleted secrets, also without a history"},
		{machineOverwrites, "secrets overwritten by a machine"},
		{personOverwrites, "secrets overwritten by a person"},
		{personOverwritesAway, "secrets changed outside a person's folders"},
		{deletedSettings, "policies, roles, entities or mounts deleted, except by a machine that administers Vault"},
		{endedAccessesInAnHour, "revocations within an hour"},
	},
	runsOn: func(in *Input) bool {
		verb := in.Endpoint.Verb
		return !in.Denied && (verb == endpoint.Write || verb == endpoint.Destroy || deletesSetting(in))
	},
	detect:   detectDestruction,
	sums:     true,
	describe: describeDestruction,
}

const (
	manyDeleted     Basis = "many-deleted"
	manySettings    Basis = "many-settings"
	manyOverwritten Basis = "many-overwritten"
)

func detectDestruction(in *Input) Finding {
	switch {
	case deletesSetting(in):
		return detectDeletedSettings(in)
	case in.does(baseline.DeletingSecrets):
		return detectDeleting(in)
	case in.does(baseline.WritingSecrets):
		return detectOverwriting(in)
	}
	return detectHighRate(in, endedAccessesInAnHour)
}

func deletesSetting(in *Input) bool {
	return in.Record.Operation == "delete" && (in.Endpoint.Verb == endpoint.Grant || in.Endpoint.Verb == endpoint.Configure)
}

// detectDeletedSettings spares a machine: Terraform removes whole environments.
func detectDeletedSettings(in *Input) Finding {
	settings := in.Activity.Changes.DeletedSettings
	f := Finding{Basis: manySettings, Confidence: gradeAmount(settings, deletedSettings), Observed: settings}
	if in.Baseline.Machine && in.Baseline.Administers() {
		f.Confidence = min(f.Confidence, Low)
	}
	return f
}

func detectDeleting(in *Input) Finding {
	changes := in.Activity.Changes
	peak := in.Baseline.UsualPeak(baseline.DeletingSecrets)
	f := Finding{Basis: manyDeleted, Observed: changes.Deleted, Usual: peak}
	f.Confidence = gradeAmount(changes.Deleted, max(deletedSecrets, changePeakFactor*peak))
	if changes.Deleted <= changes.Created {
		f.Confidence = min(f.Confidence, Low)
	}
	return f
}

func detectOverwriting(in *Input) Finding {
	usual, changes := in.Baseline, in.Activity.Changes
	least := personOverwrites
	if usual.Machine {
		least = machineOverwrites
	}
	peak := usual.UsualPeak(baseline.WritingSecrets)
	f := Finding{Basis: manyOverwritten, Observed: changes.Overwritten, Usual: peak}
	f.Confidence = gradeAmount(changes.Overwritten, max(least, changePeakFactor*peak))
	if !usual.Machine && usual.IsPastFirstWeek() {
		f.Confidence = max(f.Confidence, gradeAmount(changes.OutOfScope, personOverwritesAway))
	}
	if !usual.HasHistory() && !usual.IsNewcomer() {
		f.Confidence = min(f.Confidence, Low)
	}
	return f
}

func describeDestruction(f Finding) string {
	switch f.Basis {
	case manyDeleted:
		return fmt.Sprintf("Deleted %s %s", display.Count(f.Observed, "secret"), usually(f))
	case manySettings:
		return fmt.Sprintf("Deleted %d policies, roles, entities or mounts", f.Observed)
	case manyOverwritten:
		return fmt.Sprintf("Overwrote %s %s", display.Count(f.Observed, "secret"), usually(f))
	default:
		return fmt.Sprintf("Revoked %d %s within an hour %s", f.Observed, f.Detail, usually(f))
	}
}

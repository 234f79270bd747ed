package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
)

const (
	machineListsFolders   = 5
	scriptListsFolders    = 5
	listPeakFactor        = 3
	machineDeniedPaths    = 10
	machineDeniedSettings = 3
	personDeniedPaths     = 30
	scriptDeniedSettings  = 3
)

var enumeration = Detector{
	Kind: Enumeration, Category: Discovery, Technique: "T1526",
	Summary: "A client walks through folders, or tries paths that it may not use. Medium for a machine with a history, " +
		"because a program knows its paths. A person's script is low.",
	Thresholds: []Threshold{
		{machineListsFolders, "folders listed by a machine"},
		{scriptListsFolders, "folders listed by any other client within a second of the one before"},
		{listPeakFactor, "times the usual number of folders"},
		{machineDeniedPaths, "paths denied to a machine"},
		{machineDeniedSettings, "of Vault's settings denied to a machine"},
		{personDeniedPaths, "paths denied to any other client"},
		{scriptDeniedSettings, "of Vault's settings denied to a script that lists folders are medium: an export has no need of them"},
	},
	runsOn:   func(in *Input) bool { return in.Denied || in.Endpoint.Verb == endpoint.List },
	detect:   detectEnumeration,
	describe: describeEnumeration,
}

const (
	listedFolders Basis = "listed-folders"
	deniedPaths   Basis = "denied-paths"
)

func detectEnumeration(in *Input) Finding { return strongest(detectListing(in), detectProbing(in)) }

func detectListing(in *Input) Finding {
	usual, search := in.Baseline, in.Activity.Search
	if search.Folders < min(machineListsFolders, scriptListsFolders) {
		return Finding{}
	}
	peak := usual.UsualPeak(baseline.ListingSecrets)
	listsUncounted := peak == 0 && usual.IsUsual(baseline.ListingSecrets.Key) // 0.2.0 kept no peak of lists
	if usual.Machine && (listsUncounted || search.Folders < listPeakFactor*peak) {
		return Finding{}
	}

	f := Finding{Basis: listedFolders, Observed: search.Folders, Usual: peak}
	switch {
	case usual.Machine && usual.HasHistory() && search.Folders >= machineListsFolders:
		f.Confidence = Medium
		f.AlertOnly = !usual.RoleHasHistory() // it has just been given other policies, and so perhaps a new task
	case search.Pace.Quick >= scriptListsFolders && search.Folders >= listPeakFactor*usual.OwnPeak(baseline.ListingSecrets):
		f.Confidence = Low
	}
	return f
}

func detectProbing(in *Input) Finding {
	search := in.Activity.Search
	f := Finding{Basis: deniedPaths, Observed: search.Denied}
	isScript := search.Pace.Quick >= scriptListsFolders
	switch {
	case !in.Baseline.Machine && isScript && search.DeniedSettings >= scriptDeniedSettings:
		f.Confidence = Medium
	case !in.Baseline.Machine:
		f.Confidence = gradeAmount(search.Denied, personDeniedPaths)
		f.AlertOnly = f.Confidence == Medium // an export tool runs into the folders of other teams
	case !in.Baseline.HasOwnHistory(): // a new service often lacks a policy
		f.Confidence = min(Low, gradeAmount(search.Denied, machineDeniedPaths))
	case search.DeniedSettings >= machineDeniedSettings:
		f.Confidence = Medium
	default:
		f.Confidence = gradeAmount(search.Denied, machineDeniedPaths)
	}
	return f
}

func describeEnumeration(f Finding) string {
	if f.Basis == deniedPaths {
		return fmt.Sprintf("Denied access to %d different paths", f.Observed)
	}
	return fmt.Sprintf("Listed %d folders %s", f.Observed, usually(f))
}

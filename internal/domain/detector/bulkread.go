package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
)

const (
	readPeakFactor      = 3
	machineSecrets      = 15
	spreadFolders       = 3
	oneFolderSecrets    = 40
	machineOutOfScope   = 10
	personSecrets       = 30
	personScriptSecrets = 15
	personOutOfScope    = 24
	personWeekly        = 24
	sweepSecrets        = 60
	unknownSecrets      = 20
	secretsAway         = 3
	unknownSecretsAway  = 5
)

var bulkRead = Detector{
	Kind: BulkRead, Category: Collection, Technique: "T1555.006",
	Summary: "A session reads far more secrets than usual, or many outside the identity's folders. Half of a threshold is low. " +
		"Each secret that it writes takes one off the count, so a rotation or a migration is no finding.",
	Thresholds: []Threshold{
		{readPeakFactor, "times the usual number of secrets, and at least:"},
		{machineSecrets, "secrets in three folders for a machine"},
		{oneFolderSecrets, "secrets in fewer folders for a machine"},
		{personSecrets, "secrets for a person"},
		{personScriptSecrets, "secrets for a person's script that lists folders"},
		{machineOutOfScope, "secrets outside a machine's folders"},
		{personOutOfScope, "secrets outside a person's folders"},
		{weightByReaders[0], "times is how much a secret counts there if no identity uses its folder"},
		{1, "secret in `declared.critical_paths` that the identity does not usually read"},
		{sweepSecrets, "secrets outside the identity's folders are high"},
		{personWeekly, "secrets outside a person's folders in a week, and 1.5 times the site's 98th percentile"},
		{unknownSecrets, "secrets without a history: medium for a root token, a newcomer, or outside the declared networks; otherwise low"},
		{secretsAway, "unusual secrets are low for a machine's token that has left your networks"},
		{unknownSecretsAway, "secrets are the same without a history"},
	},
	runsOn:   func(in *Input) bool { return !in.Denied && in.does(baseline.ReadingSecrets) },
	detect:   detectBulkRead,
	sums:     true,
	describe: describeBulkRead,
}

const (
	manySecrets     Basis = "many-secrets"
	outOfScope      Basis = "out-of-scope"
	weekOutOfScope  Basis = "week-out-of-scope"
	criticalSecrets Basis = "critical-secrets"
	noHistory       Basis = "no-history"
	unusualAway     Basis = "unusual-away"
)

func detectBulkRead(in *Input) Finding {
	if !in.Baseline.HasHistory() || in.IsRoot() {
		return strongest(readWithoutHistory(in), readCritical(in), readAway(in))
	}
	f := strongest(readOutOfScope(in), readMany(in), readOverWeek(in), readCritical(in), readAway(in))
	f.AlertOnly = mayHaveNewTask(in)
	return f
}

// mayHaveNewTask reports whether an operator has just given the identity other policies, or has widened a machine's.
func mayHaveNewTask(in *Input) bool {
	reads := in.Activity.Reads
	return !in.Baseline.RoleHasHistory() || (in.Baseline.Machine && 2*reads.NewlyGranted > reads.OutOfScope)
}

// netOfWrites takes what the activity has written off an amount that it has read.
func netOfWrites(in *Input, amount int) int { return amount - in.Activity.Changes.Written() }

func readMany(in *Input) Finding {
	usual, reads := in.Baseline, in.Activity.Reads
	amount := netOfWrites(in, reads.Secrets)
	least := personSecrets
	switch {
	case usual.Machine && reads.Folders >= spreadFolders:
		least = machineSecrets
	case usual.Machine:
		least = oneFolderSecrets
	case in.Activity.Search.Folders >= spreadFolders && reads.Pace.Quick >= personScriptSecrets:
		least = personScriptSecrets
	}
	if 2*amount < least {
		return Finding{}
	}
	peak := usual.UsualPeak(baseline.ReadingSecrets)
	if usual.Machine && !in.IsSum {
		peak = usual.UsualSessionReads()
	}
	threshold := max(least, readPeakFactor*peak)
	return Finding{Basis: manySecrets, Confidence: gradeAmount(amount, threshold), Observed: reads.Secrets, Usual: peak}
}

func readOutOfScope(in *Input) Finding {
	usual, reads := in.Baseline, in.Activity.Reads
	if reads.OutOfScope == 0 {
		return Finding{}
	}
	peak := usual.UsualPeak(baseline.ReadingSecrets)
	threshold := max(personOutOfScope, peak)
	if usual.Machine {
		threshold = max(machineOutOfScope, usual.UsualSessionReads()) // a backup finds new folders every night
	}
	f := Finding{Basis: outOfScope, Observed: reads.OutOfScope} // people get the count; the threshold applies to the weight
	f.Confidence = gradeAmount(netOfWrites(in, reads.Weight), threshold)
	if !usual.Machine && !usual.IsPastFirstWeek() { // people's folders are not known yet
		f.Confidence = min(f.Confidence, Low)
	}
	if netOfWrites(in, reads.OutOfScope) >= max(sweepSecrets, peak) && usual.HasOwnHistory() {
		f.Confidence = High
	}
	return f
}

// readOverWeek finds a person who collects a few secrets a day.
func readOverWeek(in *Input) Finding {
	usual := in.Baseline
	if in.Activity.Reads.ThisWeek == 0 || usual.OutOfScopeReads() < personWeekly || !usual.IsPastFirstWeek() {
		return Finding{}
	}
	site := usual.SiteOutOfScopeReads()
	if usual.OutOfScopeReads() < site*3/2 {
		return Finding{}
	}
	return Finding{Basis: weekOutOfScope, Confidence: Medium, Observed: usual.OutOfScopeReads(), Usual: site}
}

func readCritical(in *Input) Finding {
	critical := in.Activity.Reads.Critical
	if critical == 0 || !in.Baseline.SiteHasHistory() {
		return Finding{}
	}
	return Finding{Basis: criticalSecrets, Confidence: Medium, Observed: critical}
}

// readAway needs only a few secrets: an engineer who borrows a service's token reads what the service reads.
func readAway(in *Input) Finding {
	least := secretsAway
	if !in.Baseline.HasHistory() {
		least = unknownSecretsAway
	}
	unfamiliar := in.Activity.Reads.Unfamiliar
	if in.IsSum || unfamiliar < least || !in.hasMachineTokenLeftSite() {
		return Finding{}
	}
	return Finding{Basis: unusualAway, Confidence: Low, Observed: unfamiliar}
}

// readWithoutHistory judges root tokens and unknown identities against the site. In its first days, every nightly job is unknown.
func readWithoutHistory(in *Input) Finding {
	usual, reads := in.Baseline, in.Activity.Reads
	amount := netOfWrites(in, reads.Secrets)
	least := unknownSecrets
	if in.Outside {
		least = unknownSecrets / 2
	}
	if amount < least {
		return Finding{}
	}
	peak := usual.OwnPeak(baseline.ReadingSecrets)
	f := Finding{Basis: noHistory, Observed: reads.Secrets, Usual: peak}
	f.Confidence = gradeAmount(amount, max(unknownSecrets, readPeakFactor*peak))
	isSpread := reads.Folders > spreadFolders || amount >= oneFolderSecrets
	pages := in.exemptFromBaseline() || (usual.IsNewcomer() && isSpread)
	if !pages {
		f.Confidence = min(f.Confidence, Low)
	}
	return f
}

func describeBulkRead(f Finding) string {
	secrets := display.Count(f.Observed, "secret")
	switch f.Basis {
	case outOfScope:
		return fmt.Sprintf("Read %s outside its usual folders", secrets)
	case weekOutOfScope:
		return fmt.Sprintf("Read %s outside its usual folders within a week", secrets)
	case criticalSecrets:
		return fmt.Sprintf("Read %s that it does not usually read", display.Count(f.Observed, "critical secret"))
	case unusualAway:
		return fmt.Sprintf("Read %s that it does not usually read", secrets)
	case noHistory:
		return fmt.Sprintf("Read secrets on %d different paths, with no history of such reads", f.Observed)
	default:
		return fmt.Sprintf("Read %s %s", secrets, usually(f))
	}
}

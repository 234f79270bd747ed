package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
)

const (
	guessedNames     = 10
	guessedPasswords = 5
)

var passwordGuessing = Detector{
	Kind: PasswordGuessing, Category: Credential, Technique: "T1110",
	Summary: "Logins from one network with one client keep failing. A success that follows, for a user who does not usually " +
		"come from there or with that client, is high after many names and medium after one. " +
		"Failures from elsewhere never count against a user.",
	Thresholds: []Threshold{
		{guessedNames, "names that fail and do not then log in"},
		{guessedPasswords, "failures with one name"},
		{int(failuresWithin.Hours()), "hours in which failures add up"},
	},
	runsOn:   func(in *Input) bool { return in.Logins != nil },
	detect:   detectPasswordGuessing,
	describe: describePasswordGuessing,
}

const (
	sprayedNames   Basis = "sprayed-names"
	failedLogins   Basis = "failed-logins"
	spraySucceeded Basis = "spray-succeeded"
	guessSucceeded Basis = "guess-succeeded"
)

func detectPasswordGuessing(in *Input) Finding {
	name := loginName(in.Record)
	if name == "" {
		return Finding{}
	}
	names, failures := in.Logins.FailedAfter(in.Reset, name) // logins also fail while a response keeps the user disabled
	hasFailed := in.Baseline == nil
	switch {
	case names < guessedNames && failures < guessedPasswords:
		return Finding{}
	case hasFailed && names >= guessedNames:
		return Finding{Basis: sprayedNames, Confidence: Medium, Observed: names}
	case hasFailed:
		return Finding{Basis: failedLogins, Confidence: Low, Observed: failures}
	case isFamiliarOrigin(in.Baseline):
		return Finding{}
	case names >= guessedNames:
		return Finding{Basis: spraySucceeded, Confidence: High, Observed: names}
	}
	return Finding{Basis: guessSucceeded, Confidence: Medium, Observed: failures} // or the user mistypes in a hotel
}

// isFamiliarOrigin reports whether the user, or colleagues, use this client in this network. Many people mistype their
// passwords behind the address of an office or a load balancer.
func isFamiliarOrigin(usual *baseline.Reference) bool {
	isKnown := func(f baseline.Familiarity) bool { return f == baseline.Familiar || f == baseline.Shared }
	hasNoAddress := usual.Origin.Place().Key == 0
	return isKnown(usual.Client()) && (isKnown(usual.Place()) || hasNoAddress)
}

func describePasswordGuessing(f Finding) string {
	switch f.Basis {
	case sprayedNames:
		return fmt.Sprintf("Failed logins for %d or more usernames from one network and client", f.Observed)
	case failedLogins:
		return fmt.Sprintf("%d or more failed logins for one username from one network and client", f.Observed)
	case spraySucceeded:
		return fmt.Sprintf("Logins failed for %d usernames, then one succeeded from the same network and client", f.Observed)
	default:
		return fmt.Sprintf("%d failed logins, then one succeeded", f.Observed)
	}
}

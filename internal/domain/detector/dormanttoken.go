package detector

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

const dormantDays = 7

var dormantToken = Detector{
	Kind: DormantToken, Category: Credential, Technique: "T1078",
	Summary: "An old token is used, and its identity has no history. A rare job looks the same, so this is low, " +
		"unless the token comes with a client or from a public network that is new to the whole site.",
	Thresholds: []Threshold{
		{dormantDays, "days without a request, at least"},
	},
	runsOn:   func(in *Input) bool { return in.IsFirst },
	detect:   detectDormantToken,
	describe: describeDormantToken,
}

const unusedToken Basis = "unused-token"

func detectDormantToken(in *Input) Finding {
	usual, issued := in.Baseline, in.Record.Auth.IssueTime
	if !usual.IsFirstDay() || issued.IsZero() || in.Record.Actor().Acting != alert.ActingToken {
		return Finding{}
	}
	days := int(min(in.Record.Time.Sub(issued), usual.ObservedFor()) / (24 * time.Hour))
	if days < dormantDays && in.Token.Dormant == None {
		return Finding{}
	}

	f := Finding{Basis: unusedToken, Confidence: max(Low, in.Token.Dormant), Observed: days}
	isStranger := usual.IsClientNewToSite() || (in.isExposed() && usual.IsPlaceNewToSite())
	if isStranger {
		f.Confidence = Medium
	}
	return f
}

func describeDormantToken(f Finding) string {
	return fmt.Sprintf("The token had been unused for at least %s", display.Count(f.Observed, "day"))
}

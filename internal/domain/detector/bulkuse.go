package detector

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

const (
	ratePeakFactor    = 5
	keyUsesPerHour    = 100
	credentialsAnHour = 15
	newRoles          = 3
)

var bulkUse = Detector{
	Kind: BulkUse, Category: Collection, Technique: "T1552",
	Summary: "A session decrypts, signs or fetches dynamic credentials far more than usual, or for roles that it does not use. " +
		"One unusual request that hands out a key or all of Vault, such as a snapshot, is medium.",
	Thresholds: []Threshold{
		{ratePeakFactor, "times the usual number within an hour, and at least:"},
		{keyUsesPerHour, "decrypted items or signatures"},
		{credentialsAnHour, "credentials or certificates"},
		{newRoles, "roles that the identity does not use"},
		{1, "certificate or SSH key signed: for a machine that never asks for one, or for a person by a role that few use"},
	},
	runsOn: func(in *Input) bool {
		verb := in.Endpoint.Verb
		return !in.Denied && (verb == endpoint.Use || verb == endpoint.Mint || in.Endpoint.Grave)
	},
	detect:   detectBulkUse,
	sums:     true,
	describe: describeBulkUse,
}

const (
	highRate    Basis = "high-rate"
	unusedRoles Basis = "unused-roles"
	keyMaterial Basis = "key-material"
	unusualSign Basis = "unusual-signing"
)

// signedKinds are kinds of package endpoint.
var signedKinds = []string{"certificates", "SSH credentials"}

func detectBulkUse(in *Input) Finding {
	least := credentialsAnHour
	if in.Endpoint.Verb == endpoint.Use {
		least = keyUsesPerHour
	}
	return strongest(takeKeyMaterial(in), detectHighRate(in, least), useNewRoles(in), signUnusually(in))
}

func takeKeyMaterial(in *Input) Finding {
	usual := in.Baseline
	if !in.Endpoint.Grave || usual.IsUsual(usual.Activity.Key) {
		return Finding{}
	}
	f := Finding{Basis: keyMaterial, Confidence: Low, Observed: in.Activity.Amount(usual.Activity), Detail: in.Endpoint.Kind}
	if usual.SiteHasHistory() {
		f.Confidence = Medium
	}
	return f
}

// detectHighRate compares the request's activity within an hour with its usual peak. Without a history it is low at most.
func detectHighRate(in *Input, least int) Finding {
	usual := in.Baseline
	amount := in.Activity.Amount(usual.Activity)
	if 2*amount < least {
		return Finding{}
	}
	peak := usual.UsualPeak(usual.Activity)
	f := Finding{Basis: highRate, Observed: amount, Usual: peak, Detail: in.Endpoint.Kind}
	f.Confidence = gradeAmount(amount, max(least, ratePeakFactor*peak))
	if !usual.HasHistory() {
		f.Confidence = min(f.Confidence, Low)
	}
	return f
}

func useNewRoles(in *Input) Finding {
	roles := in.Activity.NewRoles
	if roles == 0 || in.Endpoint.Verb != endpoint.Mint || !in.Baseline.HasHistory() {
		return Finding{}
	}
	f := Finding{Basis: unusedRoles, Confidence: gradeAmount(roles, newRoles), Observed: roles}
	if in.Baseline.Machine {
		f.Confidence = max(f.Confidence, Low)
	}
	return f
}

// signUnusually finds the first use of a signing role. Revoking the token does not end what it has signed.
func signUnusually(in *Input) Finding {
	usual := in.Baseline
	canJudge := usual.HasOwnHistory() && usual.RoleHasHistory() && usual.IsPastFirstWeek()
	if !canJudge || !slices.Contains(signedKinds, in.Endpoint.Kind) || in.Endpoint.Verb != endpoint.Mint {
		return Finding{}
	}
	switch {
	case usual.IsUsual(usual.Folder.Key):
		return Finding{}
	case usual.Machine && usual.IsUsual(usual.Activity.Key): // a certificate manager gets new roles
		return Finding{}
	case !usual.Machine && usual.FolderReaders() >= baseline.ManyReaders:
		return Finding{}
	}
	return Finding{Basis: unusualSign, Confidence: Medium, Observed: in.Activity.NewRoles, Detail: in.Endpoint.Kind}
}

func describeBulkUse(f Finding) string {
	switch f.Basis {
	case unusualSign:
		return fmt.Sprintf("Obtained %s from a role that it does not normally use", f.Detail)
	case keyMaterial:
		return fmt.Sprintf("Requested %s, which it does not normally do", f.Detail)
	case unusedRoles:
		return fmt.Sprintf("Obtained credentials for %s that it does not normally use", display.Count(f.Observed, "role"))
	default:
		return describeHighRate(f)
	}
}

func describeHighRate(f Finding) string {
	return fmt.Sprintf("%d %s within an hour %s", f.Observed, f.Detail, usually(f))
}

package detector

import (
	"strings"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
)

const (
	quickRead = 3 * time.Second
	quickList = time.Second
	// travelTime is how soon after its use at home a token cannot have travelled with its owner.
	travelTime = 15 * time.Minute
)

// The weight of a secret outside the identity's folders, by the number of identities that use its folder.
var weightByReaders = [baseline.ManyReaders + 1]int{4, 1, 1, 1}

// count adds a request to in.Activity.
func count(in *Input) {
	a := in.Activity
	switch {
	case in.Denied:
		countDenied(in)
	case in.Baseline.Activity.Key == 0, in.Endpoint.Verb == endpoint.Survey:
	case in.does(baseline.ReadingSecrets):
		countRead(in)
	case in.does(baseline.ListingSecrets):
		if a.markSeen(in.Baseline.Asset, listed) {
			a.Search.Folders++
			a.Search.Pace.add(in.Record.Time, quickList)
		}
	case in.does(baseline.WritingSecrets), in.does(baseline.DeletingSecrets):
		countChange(in)
	case in.Endpoint.Verb == endpoint.Mint:
		countMint(in)
	default:
		a.addToRate(in.Baseline.Activity.Key, max(1, in.Record.Items), in.Record.Time)
	}
	if deletesSetting(in) && !in.Denied && a.markSeen(in.Baseline.Asset, deleted) {
		a.Changes.DeletedSettings++
	}
	if policy := writtenPolicy(in); policy != "" {
		a.markSeen(baseline.NameKey(policy), policyWritten)
	}
}

// countMovement notes how the use of a token away from home relates to its use at home.
func countMovement(in *Input) {
	a, atHome := in.Activity, in.Token.AtHome
	if !in.Token.IsAway(in.Origin) || in.Record.Time.Sub(atHome) >= travelTime {
		return
	}
	if in.IsFirst {
		a.Abrupt = true
	} else if atHome.After(a.Last) && atHome.Sub(a.Last) < travelTime {
		a.Alternations++
	}
}

func countDenied(in *Input) {
	if !in.Activity.markSeen(baseline.NameKey(in.Record.Path), denied) {
		return
	}
	in.Activity.Search.Denied++
	if in.Endpoint.Verb == endpoint.Survey {
		in.Activity.Search.DeniedSettings++
	}
}

func countRead(in *Input) {
	a, usual := in.Activity, in.Baseline
	if !a.markSeen(usual.Asset, read) {
		return
	}
	a.Reads.Secrets++
	a.Reads.Pace.add(in.Record.Time, quickRead)
	if a.markSeen(usual.Folder.Key, read) {
		a.Reads.Folders++
	}
	if in.IsSum && !usual.Machine && usual.AddOutOfScopeRead() {
		a.Reads.ThisWeek++
	}
	if in.Critical && !usual.IsUsualForIdentity(usual.Asset) {
		a.Reads.Critical++
	}
	if usual.IsUsual(usual.Asset) {
		return
	}
	a.Reads.Unfamiliar++
	if usual.SiteHasHistory() && !usual.IsInScope() { // without a history every folder is unknown
		countOutOfScopeRead(in)
	}
}

func countOutOfScopeRead(in *Input) {
	reads := &in.Activity.Reads
	reads.OutOfScope++
	reads.Weight += weightByReaders[in.Baseline.FolderReaders()]

	policies := in.Record.Auth.GrantingPolicies
	isEscalation := func(policy string) bool {
		return in.Activity.hasSeen(baseline.NameKey(policy), policyWritten) || in.Baseline.IsUnusedAdminPolicy(policy)
	}
	switch {
	case holdsForAll(policies, isEscalation):
		reads.Escalated++
		reads.EscalatedBy = clipDetail(policies[0])
	case holdsForAll(policies, in.Baseline.WasPolicyJustWritten):
		reads.NewlyGranted++
	}
}

// holdsForAll is false for no policies.
func holdsForAll(policies []string, holds func(policy string) bool) bool {
	for _, policy := range policies {
		if !holds(policy) {
			return false
		}
	}
	return len(policies) > 0
}

func countChange(in *Input) {
	a, asset := in.Activity, in.Baseline.Asset
	writes := in.does(baseline.WritingSecrets)
	if writes && a.Reads.ThisWeek > 0 {
		in.Baseline.DropOutOfScopeRead()
		a.Reads.ThisWeek--
	}
	wasWritten, wasDeleted := a.hasSeen(asset, written), a.hasSeen(asset, deleted)
	switch {
	case wasWritten, wasDeleted && !writes: // a rotation destroys the old versions of what it writes
		return
	case !writes:
		a.markSeen(asset, deleted)
		a.Changes.Deleted++
	case in.Record.Operation == "create" && !wasDeleted:
		a.markSeen(asset, written)
		a.Changes.Created++
		return
	default:
		a.markSeen(asset, written)
		a.Changes.Overwritten++
	}
	if wasDeleted {
		a.Changes.Deleted--
	} else if !in.Baseline.IsUsual(in.Baseline.Folder.Key) {
		a.Changes.OutOfScope++
	}
}

func countMint(in *Input) {
	a, usual := in.Activity, in.Baseline
	if a.markSeen(usual.Asset, minted) && !usual.IsUsual(usual.Folder.Key) {
		a.NewRoles++
	}
	if in.Token.HasMinted { // each token's first is free: a pod in a crash loop takes one at each start
		a.addToRate(usual.Activity.Key, 1, in.Record.Time)
	}
}

// writtenPolicy returns the name of the policy that a request has changed, or "".
func writtenPolicy(in *Input) string {
	if !in.does(baseline.WritingPolicies) || !in.hasSucceeded() {
		return ""
	}
	path := strings.TrimRight(in.Record.Path, "/")
	return strings.ToLower(path[strings.LastIndexByte(path, '/')+1:]) // Vault lowers the names of policies
}

package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
)

var tokenReplay = Detector{
	Kind: TokenReplay, Category: Credential, Technique: "T1550.001",
	Summary: "A token is used from an unfamiliar network, or by an unfamiliar client, other than the one that it was issued to. " +
		"High if two clients use it at once, one of them on the internet, or if a machine's token leaves your networks with another client.",
	Thresholds: []Threshold{
		{int(travelTime.Minutes()), "minutes between two networks are too few for a journey"},
	},
	runsOn:   func(in *Input) bool { return in.Token.IsAway(in.Origin) || in.Token.HasOtherClient(in.Origin) },
	detect:   detectTokenReplay,
	describe: describeTokenReplay,
}

const (
	twoHolders   Basis = "two-holders"
	otherNetwork Basis = "other-network"
	otherClient  Basis = "other-client"
)

func detectTokenReplay(in *Input) Finding {
	return strongest(replayFromOtherNetwork(in), replayByOtherClient(in))
}

func replayFromOtherNetwork(in *Input) Finding {
	if !in.Token.IsAway(in.Origin) {
		return Finding{}
	}
	place := in.Baseline.Place()
	isFamiliar := place == baseline.Familiar || (place == baseline.Shared && !in.Baseline.Machine)
	if isFamiliar {
		return Finding{}
	}

	f := Finding{Basis: otherNetwork, Detail: in.Origin.Place().Name}
	alternates := in.Activity.Alternations > 0
	clientDiffers := in.Token.HasOtherClient(in.Origin)
	hasLeftSite := in.hasMachineTokenLeftSite() && place != baseline.Shared
	switch {
	case alternates && (hasLeftSite || (clientDiffers && in.isExposed())):
		f.Basis = twoHolders
		f.Confidence = High
	case hasLeftSite && clientDiffers:
		f.Confidence = High
	case hasLeftSite:
		f.Confidence = Medium
	default:
		f.Confidence = gradeMove(in)
	}
	return f
}

// gradeMove grades a change of network that may be innocent: a gateway changes, or a laptop joins a VPN.
func gradeMove(in *Input) Confidence {
	usual := in.Baseline
	isSurprise := usual.IsPastFirstWeek() && usual.HasHistory() && !usual.TokensUsuallyMove()
	isAbrupt := in.Activity.Abrupt || in.Activity.Alternations > 0
	keepsClient := !in.Token.HasOtherClient(in.Origin)
	switch {
	case usual.Machine && keepsClient && usual.Place() == baseline.Shared: // a gateway of many services has failed over
		return None
	case isSurprise && (usual.Machine || isAbrupt):
		return Medium
	case usual.Machine && keepsClient:
		return None
	case usual.Machine || isAbrupt:
		return Low
	}
	return None
}

// replayByOtherClient needs no address. People hand their tokens to tools all the time, and programs do not.
func replayByOtherClient(in *Input) Finding {
	if !in.Token.HasOtherClient(in.Origin) || in.Baseline.Client() != baseline.Novel {
		return Finding{}
	}
	f := Finding{Basis: otherClient, Confidence: Low, Detail: in.Origin.Client.Name}
	if in.Baseline.Machine && in.Baseline.HasOwnHistory() {
		f.Confidence = Medium
	}
	return f
}

func describeTokenReplay(f Finding) string {
	switch f.Basis {
	case twoHolders:
		return fmt.Sprintf("The token is used from %s while its owner is still using it elsewhere", quote(f.Detail))
	case otherClient:
		return fmt.Sprintf("The token was issued to one client, and is now used by a new one, %s", quote(f.Detail))
	default:
		return fmt.Sprintf("The token was issued in one network, and is now used from another, %s", quote(f.Detail))
	}
}

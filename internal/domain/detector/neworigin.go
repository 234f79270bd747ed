package detector

import (
	"fmt"

	"custom-vault/internal/domain/baseline"
)

var newOrigin = Detector{
	Kind: NewOrigin, Category: Credential, Technique: "T1078",
	Summary: "A session starts from a network or with a client that is new to the identity. Both together are one finding. " +
		"A network that its peers use, or a new one of an identity that roams, says nothing. " +
		"Medium for a machine's network, and high for a root token outside the declared networks.",
	runsOn:   func(in *Input) bool { return in.IsFirst },
	detect:   detectNewOrigin,
	describe: describeNewOrigin,
}

const (
	newNetwork Basis = "new-network"
	newClient  Basis = "new-client"
)

func detectNewOrigin(in *Input) Finding {
	network := Finding{Basis: newNetwork, Confidence: gradeNetwork(in), Detail: in.Origin.Place().Name}
	if network.Confidence != None {
		return network
	}
	isReplay := in.Token.HasOtherClient(in.Origin) // token-replay reports it
	if !isReplay && in.Baseline.HasOwnHistory() && in.Baseline.Client() == baseline.Novel {
		return Finding{Basis: newClient, Confidence: Low, Detail: in.Origin.Client.Name}
	}
	return Finding{}
}

func gradeNetwork(in *Input) Confidence {
	usual := in.Baseline
	place := usual.Place()
	switch {
	case place == baseline.Familiar:
		return None
	case in.Outside && in.IsRoot():
		return High
	case in.Outside && usual.Machine && place != baseline.Shared:
		return Medium
	case place != baseline.Novel:
		return None
	case usual.Machine && (usual.HasOwnHistory() || in.Origin.IsPublic()):
		return Medium
	}
	return Low
}

func describeNewOrigin(f Finding) string {
	if f.Basis == newClient {
		return fmt.Sprintf("New client for this identity: %s", quote(f.Detail))
	}
	return fmt.Sprintf("New network for this identity: %s", quote(f.Detail))
}

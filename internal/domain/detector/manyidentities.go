package detector

import "fmt"

const impersonatedMachines = 4

var manyIdentities = Detector{
	Kind: ManyIdentities, Category: Credential, Technique: "T1528",
	Summary: "One client in one network logs in as several machines that have never used it, as after an escape from a container. " +
		"A quick roll-out of a new library looks the same, so this only alerts.",
	Thresholds: []Threshold{
		{impersonatedMachines, "machines"},
		{int(identitiesWithin.Minutes()), "minutes in which they add up"},
	},
	runsOn:   func(in *Input) bool { return in.Logins != nil },
	detect:   detectManyIdentities,
	describe: describeManyIdentities,
}

const oneClient Basis = "one-client"

func detectManyIdentities(in *Input) Finding {
	machines := len(in.Logins.Identities)
	if machines < impersonatedMachines {
		return Finding{}
	}
	return Finding{Basis: oneClient, Confidence: Medium, Observed: machines, Detail: in.Origin.Client.Name}
}

func describeManyIdentities(f Finding) string {
	return fmt.Sprintf("One client, %s, logged in as %d different services that had never used it", quote(f.Detail), f.Observed)
}

package detector

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/endpoint"
)

const newAccessesInAnHour = 15

var persistence = Detector{
	Kind: Persistence, Category: Privilege, Technique: "T1098.001",
	Summary: "An identity creates access that outlives its token, and does not usually do so: an orphan token, a secret id, " +
		"a user, a role or an auth method. It is graded as privilege-gain is.",
	Thresholds: []Threshold{
		{newAccessesInAnHour, "of them within an hour, and five times the usual number, by an identity that does not administer Vault"},
	},
	runsOn:   func(in *Input) bool { return createsAccess(in) && in.hasSucceeded() },
	detect:   detectPersistence,
	describe: describePersistence,
}

// accessKinds are kinds of package endpoint.
var accessKinds = []string{"orphan tokens", "secret ids", "logins", "auth methods"}

func createsAccess(in *Input) bool {
	return in.Endpoint.Verb == endpoint.Grant && slices.Contains(accessKinds, in.Endpoint.Kind)
}

func detectPersistence(in *Input) Finding {
	if in.Baseline.Administers() { // a large plan of Terraform
		return detectUnusualChange(in)
	}
	return strongest(detectUnusualChange(in), detectHighRate(in, newAccessesInAnHour))
}

func describePersistence(f Finding) string {
	if f.Basis == highRate {
		return describeHighRate(f)
	}
	return fmt.Sprintf("Created or changed %s, which it does not normally do", f.Detail)
}

package declared

import (
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

func person(name string) identity.Identity {
	return identity.Identity{Entity: &identity.Entity{
		ID: "e-" + name, Name: "entity_1", Confirmed: true, Aliases: []identity.Alias{{Name: name, Mount: "auth/userpass/", MountType: "userpass"}},
	}}
}

func TestAProtectedNameThatFitsNobodyHoldsBackWhomItCouldMean(t *testing.T) {
	t.Parallel()
	imitation := person("mallory")
	imitation.Token.DisplayName = "token-break-glass"
	a := &alert.Alert{Record: request("secret/data/x", "10.0.0.1", now)}
	for _, c := range []struct {
		typed Who
		who   identity.Identity
		held  bool
	}{
		{"breakglass", person("break-glass"), true}, {"braek-glass", person("break-glass"), true}, {"ldap/break-glass", person("break-glass"), true},
		{"carla", person("carla@example.com"), true}, {"break-glass", identity.Identity{Token: imitation.Token}, true},
		{"break-glass", imitation, false}, {"break-glass", person("mallory"), false}, {"bob", person("rob"), false},
	} {
		d := &Declared{Protected: []Who{c.typed}}
		if got := d.With(identity.Directory{c.typed: nil}).OfAlert(a, c.who, ""); (got.Misnamed != "") != c.held {
			t.Errorf("%s and %s: %+v", c.typed, c.who.Name(), got)
		}
		if got := d.With(identity.Directory{c.typed: {{Form: "another"}}}).OfAlert(a, c.who, ""); got.Misnamed != "" {
			t.Errorf("%s fits another identity, and still holds %s", c.typed, c.who.Name())
		}
	}
}

func TestVaultsAnswerAboutANameCoversWhatRecordsDoNotShow(t *testing.T) {
	t.Parallel()
	d := (&Declared{Protected: []Who{"break-glass"}, Jobs: []Job{{Name: "billing", Role: "aws/billing"}}}).With(identity.Directory{
		"break-glass": {{Keys: []Who{"e-1"}}}, "aws/billing": {{Role: true, Keys: []Who{"aws/29d6c5cd"}}},
	})
	a := &alert.Alert{Record: request("secret/data/x", "10.0.0.1", now)}
	if !d.OfAlert(a, identity.Identity{Entity: &identity.Entity{ID: "e-1"}}, "").Protected || !d.OfAlert(a, identity.Identity{Accessor: "orphan"}, "entity:e-1").Protected {
		t.Error("the entity, or a token that it made, is not protected")
	}
	iam := identity.NewLogin("", "auth/aws/", "aws", "aws-billing", map[string]string{"role_id": "29d6c5cd"})
	if got := d.Of(identity.Identity{Login: &iam}, a.Record); got.Job != "billing" {
		t.Errorf("an IAM login: %+v", got)
	}
}

func TestAJobsPathsMayBeWrittenAsIncidentsShowThem(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		declared        Path
		operation, path string
		fits            bool
	}{
		{"secret/shop/*", "read", "secret/data/shop/db", true}, {"secret/shop/*", "list", "secret/metadata/shop/", true},
		{"team1/secret/shop/db", "update", "secret/data/shop/db", true}, {"secret/shop/*", "read", "secret/data/bank/shop/db", false},
		{"secret/data/*", "update", "secret/destroy/data/x", false}, {"team2/secret/shop/*", "read", "secret/data/shop/db", false},
	} {
		record := &alert.Record{Namespace: "team1/", MountPoint: "secret/", MountType: "kv", Operation: c.operation, Path: c.path}
		if got := (Job{Paths: []Path{c.declared}}).fits(record); got != c.fits {
			t.Errorf("%s and %s %s: %t", c.declared, c.operation, c.path, got)
		}
	}
}

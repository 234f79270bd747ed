package vaultlookup

import (
	"context"
	"path"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// oneEntity is a Vault whose tokens all belong to the entity e, and may seal.
type oneEntity struct{}

func (oneEntity) Write(_ context.Context, _ string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	return vaultcluster.Fields{
		"accessor": body["accessor"], "entity_id": "e", "policies": []any{"ops"}, "sys/seal": []any{capUpdate, capSudo},
	}, vaultclient.None
}

func (oneEntity) ReadIn(_ context.Context, _, at string) (vaultcluster.Fields, vaultclient.Failure) {
	return vaultcluster.Fields{"id": path.Base(at), "name": "ann"}, vaultclient.None
}

func doneBy(accessor, policy, operation, path string) *alert.Alert {
	return &alert.Alert{Record: &alert.Record{
		Type: "response", Operation: operation, Path: path, HasAuth: true,
		Auth: alert.Auth{Accessor: accessor, EntityID: "e", Judged: true, Allowed: true, Policies: []string{policy}},
	}}
}

func TestAnEntityIsRecognizedUntilSomethingChangesIt(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		written string
		after   time.Duration
		want    bool
	}{
		{"secret/data/x", profileTTL - time.Second, true}, {"secret/data/x", profileTTL, false},
		{"auth/token/revoke-accessor", 0, true},
		{"sys/policies/acl/other", 0, true}, {"sys/policies/acl/Ops", 0, false},
		{"identity/entity/id/other", 0, true}, {"identity/entity/id/e", 0, false}, {"identity/entity/name/ann", 0, false},
		{"identity/group/id/g", 0, false}, {"identity/entity-alias", 0, false}, {"sys/auth/userpass", 0, false},
	} {
		now := time.Now()
		r, err := New(Options{Vault: oneEntity{}, Places: DefaultPlaces(), Deadline: time.Minute, Now: func() time.Time { return now }})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		r.Resolve(t.Context(), doneBy("first", "ops", "read", "secret/data/x"))
		r.InvalidateBy(doneBy("admin", "root", "update", c.written).Record)
		now = now.Add(c.after)
		who, ok := r.Recognize(doneBy("second", "ops", "read", "secret/data/x"))
		if ok != c.want || ok && (who.Rung != identity.RungEntity || who.Accessor != "second" || !who.Reach.Has(identity.PowerSeal)) {
			t.Errorf("%s after %s: %t, %+v", c.written, c.after, ok, who)
		}
		if who, _ := r.Recognize(doneBy("third", "reader", "read", "secret/data/x")); who.Reach != nil {
			t.Errorf("a token with other policies has the reach %v", who.Reach)
		}
	}
}

// inTeam is a Vault whose entity e is in the namespace team1, and logs in by the role backup.
type inTeam struct{}

func (inTeam) Write(_ context.Context, _ string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	return vaultcluster.Fields{
		"accessor": body["accessor"], "entity_id": "e", "namespace_path": "team1/", "path": "auth/approle/login",
		"display_name": "team1-auth-approle", "meta": map[string]any{"role_name": "backup"},
	}, vaultclient.None
}

func (inTeam) ReadIn(_ context.Context, namespace, _ string) (vaultcluster.Fields, vaultclient.Failure) {
	if namespace != "team1/" {
		return nil, vaultclient.NotFound
	}
	alias := map[string]any{"name": "role-id", "mount_path": "auth/approle/", "mount_type": "approle"}
	return vaultcluster.Fields{"id": "e", "aliases": []any{alias}}, vaultclient.None
}

// Else a declared job would be one only for the tokens that were looked up.
func TestARecognizedTokenHasTheNamesOfItsNamespace(t *testing.T) {
	t.Parallel()
	r, err := New(Options{Vault: inTeam{}, Namespaces: []string{"team1/"}, Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	a := doneBy("first", "ops", "read", "secret/data/x")
	a.Record.Namespace, a.Record.Auth.DisplayName = "team1/", "team1-auth-approle"
	a.Record.Auth.Metadata = map[string]string{"role_name": "backup"}
	asked := r.Resolve(t.Context(), a)
	a.Record.Auth.Accessor = "second"
	recognized, _ := r.Recognize(a)
	for _, who := range []identity.Identity{asked, recognized} {
		if !identity.Ref("team1/approle/backup").FitsRole(who) {
			t.Errorf("the role does not fit the token %s", who.Accessor)
		}
	}
}

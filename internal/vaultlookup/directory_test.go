package vaultlookup

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/vaultfake"
)

// The answers have the form of Vault 2.0.1.
func TestNamesAreFoundAmongAliasesAndRoles(t *testing.T) {
	t.Parallel()
	fake := start(t)
	for path, data := range map[string]string{
		vaultcluster.AuthMounts: `{"aws/":{"type":"aws"},"token/":{"type":"token"}}`,
		"auth/aws/role/billing": `{"auth_type":"iam","role_id":"29d6c5cd"}`,
		vaultcluster.Aliases: `{"key_info":{
			"1":{"canonical_id":"e-1","metadata":{"role_name":"pay"},"mount_path":"auth/approle/","mount_type":"approle","name":"the-role-id"},
			"2":{"canonical_id":"e-2","mount_path":"auth/ldap/","mount_type":"ldap","name":"bob"},
			"3":{"canonical_id":"e-2","mount_path":"auth/userpass/","mount_type":"userpass","name":"bob"},
			"4":{"canonical_id":"e-3","mount_path":"auth/github/","mount_type":"github","name":"Bob"}}}`,
	} {
		fake.Always(path, vaultfake.Raw(http.StatusOK, `{"data":`+data+`}`))
	}
	finder := Finder{Vault: clusterOf(t, 0, fake)}
	want := identity.Directory{
		"aws/billing": {{Form: "aws/billing", Role: true, Keys: []identity.Ref{"aws/29d6c5cd"}}},
		"pay":         {{Form: "approle/pay", Entity: "e-1", Role: true, Keys: []identity.Ref{"e-1"}, Logins: []string{"approle/pay"}}},
		"bob": {
			{Form: "github/Bob", Entity: "e-3", Keys: []identity.Ref{"e-3"}, Logins: []string{"github/Bob"}},
			{Form: "ldap/bob", Entity: "e-2", Keys: []identity.Ref{"e-2"}, Logins: []string{"ldap/bob", "userpass/bob"}},
		},
		"the-role-id": nil,
	}
	found := finder.Find(t.Context(), "aws/billing", "pay", "bob", "the-role-id")
	if diff := cmp.Diff(want, found.Directory); diff != "" || found.Failure != vaultclient.None {
		t.Errorf("%q, -want +got:\n%s", found.Failure, diff)
	}
}

func TestANameIsNotCalledUnknownWhenVaultRefusesToSay(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Deny(vaultcluster.AuthMounts, vaultcluster.EntityByName) // the policy of the last release
	found := Finder{Vault: clusterOf(t, 0, fake)}.Find(t.Context(), "bob")
	if found.Directory.FitsNobody("bob") || found.Failure != vaultclient.NotPermitted {
		t.Errorf("%+v", found)
	}
}

package revoke_test

import (
	"testing"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/respond/revoke"
)

func TestWhoIsSpared(t *testing.T) {
	t.Parallel()
	p := revoke.Protection{Declared: new(declared.Declared), Accessors: []string{"own", "hmac-own", ""}, EntityIDs: []string{"e-own"}, Peers: []string{"peer", "e-peer"}}
	policies := func(names ...string) identity.Identity {
		return identity.Identity{Policies: identity.Policies{All: names}}
	}
	for name, c := range map[string]struct {
		who    identity.Identity
		spared bool
	}{
		"our accessor":           {identity.Identity{Accessor: "own"}, true},
		"its hash":               {identity.Identity{AccessorHash: "hmac-own"}, true},
		"our entity":             {identity.Identity{Entity: &identity.Entity{ID: "e-own"}}, true},
		"a peer's accessor":      {identity.Identity{Accessor: "peer"}, true},
		"a peer's entity":        {identity.Identity{Entity: &identity.Entity{ID: "e-peer"}}, true},
		"vault-seal":             {policies("default", "wazuh-seal"), true},
		"who may seal, and more": {policies("wazuh-seal", "admin"), false},
		"a batch token":          {identity.Identity{Entity: &identity.Entity{ID: "e-1"}}, false},
	} {
		if why := p.Spares(c.who); (why != "") != c.spared {
			t.Errorf("%s: %q", name, why)
		}
	}
}

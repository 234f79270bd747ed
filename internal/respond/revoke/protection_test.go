package revoke_test

import (
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/respond/revoke"
)

func TestWhoIsSpared(t *testing.T) {
	t.Parallel()
	made := time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)
	p := revoke.Protection{
		Declared: new(declared.Declared), Accessors: []string{"own", "hmac-own", ""}, Sealers: []string{"sealer"},
		Peers:   []string{"peer", "e-peer"},
		Carried: []revoke.Carried{{Entity: "e-own"}, {Entity: "e-maker", ChildSince: made}, {}},
	}
	policies := func(names ...string) identity.Identity {
		return identity.Identity{Accessor: "other", Policies: identity.Policies{All: names}}
	}
	tokenOf := func(entity string, created time.Time) identity.Identity {
		return identity.Identity{Accessor: "other", Entity: &identity.Entity{ID: entity}, Token: identity.Token{Created: created}}
	}
	for name, c := range map[string]struct {
		who    identity.Identity
		spared bool
	}{
		"our accessor":                   {identity.Identity{Accessor: "own"}, true},
		"its hash":                       {identity.Identity{AccessorHash: "hmac-own"}, true},
		"our entity":                     {identity.Identity{Entity: &identity.Entity{ID: "e-own"}}, true},
		"a peer's accessor":              {identity.Identity{Accessor: "peer"}, true},
		"a peer's entity":                {identity.Identity{Entity: &identity.Entity{ID: "e-peer"}}, true},
		"another token of our entity":    {tokenOf("e-own", made), false},
		"what may be our token's parent": {tokenOf("e-maker", made), true},
		"a later token of its maker":     {tokenOf("e-maker", made.Add(time.Second)), false},
		"vault-seal":                     {identity.Identity{Accessor: "sealer"}, true},
		"the name of its policy":         {policies("default", "wazuh-seal"), false},
		"that in the article":            {policies("vault-sealer"), false},
		"a batch token":                  {identity.Identity{Entity: &identity.Entity{ID: "e-1"}}, false},
	} {
		if why := p.Spares(c.who); (why != "") != c.spared {
			t.Errorf("%s: %q", name, why)
		}
	}
}

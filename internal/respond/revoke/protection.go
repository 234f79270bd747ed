package revoke

import (
	"context"
	"fmt"
	"slices"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
)

// Protection is whose access custom-vault must never take away at one cluster.
type Protection struct {
	Accessors []string // of its own tokens, raw and hashed
	EntityIDs []string // of its own tokens
	Peers     []string // accessors and entities of the daemons on other managers
	Declared  *declared.Declared
}

// Spares says why somebody is protected; empty: nothing speaks against a response.
func (p Protection) Spares(who identity.Identity) string {
	entity := ""
	if who.Entity != nil {
		entity = who.Entity.ID
	}
	is := func(list []string, id string) bool { return id != "" && slices.Contains(list, id) }
	switch {
	case is(p.Accessors, who.Accessor), is(p.Accessors, who.AccessorHash), is(p.EntityIDs, entity):
		return "the token is custom-vault's own"
	case is(p.Peers, who.Accessor), is(p.Peers, entity):
		return "the token is that of custom-vault on another Wazuh manager (clusters[].peers)"
	case onlySeals(who.Policies.All):
		return "the token is that of vault-seal, which cannot seal Vault without it"
	case p.Declared.Protects(who):
		return "the actor is protected (declared.protected)"
	}
	return ""
}

// onlySeals recognises the token of vault-seal by its policies, as the Wazuh rules do.
func onlySeals(policies []string) bool {
	own := slices.DeleteFunc(slices.Clone(policies), func(name string) bool { return name == "default" })
	return len(own) == 1 && (own[0] == "wazuh-seal" || own[0] == "vault-sealer")
}

// Lookup asks Vault whose an accessor, a hashed accessor or an entity is.
type Lookup func(ctx context.Context, key string) (identity.Identity, error)

// Confirming makes a lookup fail where Vault does not confirm the entity and people are protected. They are named by
// their entities, so such a token may be theirs.
func Confirming(lookup Lookup, d declared.Declared) Lookup {
	return func(ctx context.Context, key string) (identity.Identity, error) {
		who, err := lookup(ctx, key)
		if n := who.Entity; err == nil && n != nil && !n.Confirmed && !n.Gone && len(d.Protected) > 0 {
			err = fmt.Errorf("vault does not say whose entity %s is, and declared.protected may name them (clusters[].namespaces)", n.ID)
		}
		return who, err
	}
}

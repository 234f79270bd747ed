package revoke

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
)

// Protection is whose access custom-vault must never take away at one cluster. It goes by recorded accessors, and never by
// what a token's maker can choose, such as the name of a policy.
type Protection struct {
	Accessors []string  // of its present tokens, raw and hashed
	Carried   []Carried // by those tokens
	Sealers   []string  // accessors that are recorded as vault-seal's
	Peers     []string  // accessors and entities of the daemons on other managers
	Declared  *declared.Declared
}

// Carried is the entity that one of our present tokens carries. It is not ours for that, but to disable it would stop our token.
type Carried struct {
	Entity string
	// ChildSince is when our token was made, unless it is an orphan. Vault does not name its parent, which is any token of the
	// entity that is no younger.
	ChildSince time.Time
}

// endsWith reports whether a response against somebody could end our token.
func (c Carried) endsWith(who identity.Identity) bool {
	if c.Entity == "" || who.Entity == nil || who.Entity.ID != c.Entity {
		return false
	}
	return who.Accessor+who.AccessorHash == "" || !c.ChildSince.IsZero() && !who.Token.Created.After(c.ChildSince)
}

// Spares says why somebody is protected; empty: nothing speaks against a response.
func (p Protection) Spares(who identity.Identity) string {
	entity := ""
	if who.Entity != nil {
		entity = who.Entity.ID
	}
	is := func(list []string, id string) bool { return id != "" && slices.Contains(list, id) }
	switch {
	case is(p.Accessors, who.Accessor), is(p.Accessors, who.AccessorHash):
		return "the token is custom-vault's own"
	case slices.ContainsFunc(p.Carried, func(c Carried) bool { return c.endsWith(who) }):
		return "custom-vault's own token has the same entity, and could end with it: give custom-vault an orphan without that entity"
	case is(p.Peers, who.Accessor), is(p.Peers, entity):
		return "the token is that of custom-vault on another Wazuh manager (clusters[].peers)"
	case is(p.Sealers, who.Accessor), is(p.Sealers, who.AccessorHash):
		return "the token is that of vault-seal, which cannot seal Vault without it"
	case p.Declared.Protects(who):
		return "the actor is protected (declared.protected)"
	}
	return ""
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

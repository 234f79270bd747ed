package vaultlookup

import (
	"context"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/test/golden"
)

// jwt is an alert about a caller that sends a JWT with each request, and an agent that acts for her.
func jwt(agent string) *alert.Alert {
	a := read("", bobEntity)
	a.Record.ClientTokenAccessor, a.Record.ClientToken = "", "hmac-sha256:bb"
	a.Record.Auth.TokenType, a.Record.Auth.DisplayName = "ent", "JWT Token with Unique Identifier: A055"
	a.Record.Auth.Metadata = map[string]string{"jwt_issuer": "https://idp.example", "jwt_unique_id": "A055", "actor_entity_name": agent, "actor_entity_id": "e-agent"}
	return a
}

func TestACallerWithAJWTIsKnownByHerEntity(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, nil, fake)
	for agent, name := range map[string]string{"finance-agent": "finance-agent for bob", "": "bob"} {
		id := r.Resolve(context.Background(), jwt(agent))
		if id.Name() != name || id.Rung != identity.RungEntity || id.Confidence != identity.Confirmed || id.Why != identity.ReasonJWT ||
			id.Token.State != identity.StateNone || id.JWT == nil || id.JWT.ID != "A055" || id.MayImprove() {
			t.Errorf("%q: %s, %+v", agent, id.Name(), id)
		}
	}
	if id := resolver(t, nil).Resolve(context.Background(), jwt("finance-agent")); id.Rung == identity.RungNobody || id.Name() != "finance-agent for "+bobEntity {
		t.Errorf("without a vault: %s, %+v", id.Name(), id)
	}
}

// What Vault still says of a token whose entity was deleted is no proof of who uses it.
func TestAnEntityThatIsGoneIsNotConfirmed(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	fake.Entity(bobEntity, nil)
	r := resolver(t, nil, fake)
	for about, accessor := range map[string]string{"the token lives": bob, "the token is gone": "gone", "a batch token": ""} {
		id := r.Resolve(context.Background(), read(accessor, bobEntity))
		if id.Confidence != identity.Unconfirmed || id.Why != identity.ReasonEntityGone || id.Name() != "entity "+bobEntity || !id.Entity.Gone || id.Entity.Confirmed || id.MayImprove() {
			t.Errorf("%s: %s, %+v, entity %+v", about, id.Name(), id, id.Entity)
		}
	}
}

// Batch tokens have no accessor. Each is an actor of its own all the same, and the same one at each use.
func TestBatchTokensAreToldApart(t *testing.T) {
	t.Parallel()
	r := resolver(t, nil)
	subject := func(token string) string {
		a := read("", "")
		a.Record.Auth.TokenType, a.Record.Auth.ClientToken = "batch", token
		return r.Resolve(context.Background(), a).Subject()
	}
	one, other := subject("hmac-sha256:aa"), subject("hvb.raw")
	if one == "" || one == other || subject("hmac-sha256:aa") != one || len(other) != len("batch:")+16 {
		t.Errorf("%q and %q", one, other)
	}
}

func TestMachinesHaveTheirNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		about, mount, want string
		metadata, token    map[string]any
	}{
		{"by the alias", "approle", "payments", map[string]any{"role_name": "payments"}, nil},
		{"by the token's login", "approle", "payments", nil, map[string]any{"path": "auth/ci/login", "display_name": "ci", "meta": map[string]any{"role_name": "payments"}}},
		{"not by what a child's maker says", "approle", "", nil, map[string]any{
			"path": "auth/token/create", "display_name": "token", "meta": map[string]any{"role_name": "root"},
		}},
		{"a service account", "kubernetes", "shop/api", map[string]any{"service_account_name": "api", "service_account_namespace": "shop"}, nil},
		{"a person", "userpass", "617b6033-3014-8b9c-d5b6-dadac943facf", nil, nil},
	} {
		fake := start(t)
		bobs(fake)
		if c.token != nil {
			c.token["entity_id"] = bobEntity
			fake.Token(bob, c.token)
		}
		fake.Entity(bobEntity, map[string]any{"name": "entity_1", "aliases": []any{
			map[string]any{"name": "617b6033-3014-8b9c-d5b6-dadac943facf", "mount_path": "auth/ci/", "mount_type": c.mount, "metadata": c.metadata},
		}})
		got := resolver(t, nil, fake).Resolve(context.Background(), read(bob, bobEntity)).Name()
		if c.want == "" { // it has no name, so it is described by its mount
			golden.CheckLines(t, c.about, got, "auth/ci/")
		} else if got != c.want {
			t.Errorf("%s: %q, want %q", c.about, got, c.want)
		}
	}
}

// That an entity is known to be gone tells nothing of its other tokens: Vault is asked about each.
func TestAGoneEntityKeepsNobodyFromAskingAboutItsTokens(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	fake.Entity(bobEntity, nil)
	r := resolver(t, nil, fake)
	for i, accessor := range []string{"first", "second"} {
		r.Resolve(context.Background(), read(accessor, bobEntity))
		if n := fake.Count("auth/token/lookup-accessor"); n != i+1 {
			t.Errorf("after %d tokens Vault was asked about %d", i+1, n)
		}
	}
}

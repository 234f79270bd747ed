package identity

import "testing"

const podID = "499f2601-2aad-4e64-b285-c463aab48f9b"

// bob is a person who logs in by name, with a token that he gave another one.
func bob() Identity {
	return Identity{
		Rung: RungAccessor, Accessor: "AbCd", Token: Token{DisplayName: "token-backup"},
		Entity: &Entity{ID: "e-1", Name: "entity_12ab34cd", Aliases: []Alias{{Name: "bob", Mount: "auth/userpass/"}}},
	}
}

func TestAnActorHasTheBestNameThatIsKnown(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Identity)
		want   string
	}{
		"the login name, whatever the token's maker called it": {func(*Identity) {}, "bob"},
		"the token's, where nobody logged in":                  {func(id *Identity) { id.Entity = nil }, "token-backup"},
		"the token's, where the login name is empty":           {func(id *Identity) { id.Entity.Aliases[0].Name = "" }, "token-backup"},
		"the service account, where the alias is its id": {func(id *Identity) {
			id.Entity.Aliases = []Alias{{Name: podID, Mount: "auth/kubernetes/", MountType: "kubernetes"}}
			id.Login = &Login{Mount: "kubernetes", Method: "kubernetes", Name: "billing/gateway"}
		}, "billing/gateway"},
		"the id, where the login is of another mount": {func(id *Identity) {
			id.Entity.Aliases = []Alias{{Name: podID, Mount: "auth/kubernetes/", MountType: "kubernetes"}}
			id.Login = &Login{Mount: "other", Method: "kubernetes", Name: "billing/gateway"}
		}, podID},
		"the entity's":                    {func(id *Identity) { id.Entity.Aliases, id.Token.DisplayName = nil, "" }, "entity_12ab34cd"},
		"the entity's id":                 {func(id *Identity) { *id = Identity{Entity: &Entity{ID: "e-1"}, Accessor: "AbCd"} }, "e-1"},
		"the accessor":                    {func(id *Identity) { *id = Identity{Accessor: "AbCd", AccessorHash: "hmac-sha256:12"} }, "AbCd"},
		"the hashed accessor":             {func(id *Identity) { *id = Identity{AccessorHash: "hmac-sha256:12"} }, "hmac-sha256:12"},
		"nobody, and in which way":        {func(id *Identity) { *id = Identity{Rung: RungNobody, Why: ReasonFailedLogin} }, "nobody (login was refused)"},
		"a refused token without a trace": {func(id *Identity) { *id = Identity{Rung: RungNobody, Why: ReasonNoAccessor} }, "unknown"},
		"a JWT of nobody that is known":   {func(id *Identity) { *id = Identity{Rung: RungRecord, Why: ReasonJWT, JWT: &JWT{ID: "j-1"}} }, "JWT j-1"},
		"unknown is not the same":         {func(id *Identity) { *id = Identity{Rung: RungRecord, Why: ReasonNoAccessor} }, "unknown"},
		"unknown, where nobody was asked": {func(id *Identity) { *id = Identity{} }, "unknown"},
	} {
		id := bob()
		c.change(&id)
		if got := id.Name(); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestWhoeverChangesTokensIsCountedAsOne(t *testing.T) {
	t.Parallel()
	first, second := bob(), bob()
	second.Accessor, second.Token.DisplayName = "EfGh", "token-other"
	if first.Subject() != second.Subject() {
		t.Errorf("two tokens of one person are %q and %q", first.Subject(), second.Subject())
	}
	first.Entity, second.Entity = nil, nil
	if first.Subject() == second.Subject() || first.Subject() == "" {
		t.Errorf("two tokens without a person are %q and %q", first.Subject(), second.Subject())
	}
	hashed := Identity{AccessorHash: "hmac-sha256:12"}
	if hashed.Subject() == "" {
		t.Error("a token of which only the accessor's hash is known is not counted")
	}
	// A caller without a token is nobody in particular: what such callers do must not add up to one actor's acts.
	if got := (Identity{Rung: RungNobody, Why: ReasonInvalidToken, Token: Token{DisplayName: "x"}}).Subject(); got != "" {
		t.Errorf("nobody is counted as %q", got)
	}
}

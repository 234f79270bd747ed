package identity

import "testing"

func loginOf(entity, mount, method, name string) Identity {
	login := NewLogin("", mount, method, mount+"-"+name, map[string]string{"username": name, "role": name})
	if method == "userpass" {
		login.Role = ""
	}
	id := Identity{Login: &login}
	if entity != "" {
		id.Entity = &Entity{ID: entity}
	}
	return id
}

func TestAPinnedNameFitsOnlyWhatItIsPinnedTo(t *testing.T) {
	t.Parallel()
	const accessor = "8609694a5c1d4e3f9b2a7c6d"
	user := Match{Form: "userpass/ops", Entity: "e-1", Logins: []string{"userpass/ops"}}
	role := Match{Form: "kubernetes/ops", Role: true}
	named := func(name string) Identity { return Identity{Entity: &Entity{ID: "e-2", Name: name}} }
	rootToken := Identity{Token: Token{DisplayName: Root}, Policies: Policies{All: []string{Root}}}
	for name, c := range map[string]struct {
		ref    Ref
		pinned Match
		who    Identity
		fits   bool
	}{
		"the entity":                    {"ops", user, Identity{Entity: &Entity{ID: "e-1"}}, true},
		"its orphan":                    {"ops", user, loginOf("", "userpass", "userpass", "ops"), true},
		"an orphan from another mount":  {"ops", user, loginOf("", "other", "userpass", "ops"), false},
		"a user at another mount":       {"ops", user, loginOf("e-2", "other", "userpass", "ops"), false},
		"the same login, a new entity":  {"ops", user, loginOf("e-2", "userpass", "userpass", "ops"), false},
		"any entity of a shared role":   {"ops", role, loginOf("e-3", "kubernetes", "kubernetes", "ops"), true},
		"a role at another mount":       {"ops", role, loginOf("e-3", "k8s", "kubernetes", "ops"), false},
		"an entity named like the role": {"kubernetes/ops", role, named("kubernetes/ops"), false},
		"a root token":                  {Root, Match{Form: RootTokens}, rootToken, true},
		"an entity named root":          {Root, Match{Form: RootTokens}, named(Root), false},
		"the token":                     {accessor, Match{Form: accessor}, Identity{Accessor: accessor}, true},
		"an entity named like it":       {accessor, Match{Form: accessor}, named(accessor), false},
	} {
		directory := Directory(nil).WithPins(map[Ref]Pin{c.ref: {c.pinned}})
		if got := directory.FitsPinned(c.ref, c.who); got != c.fits {
			t.Errorf("%s: fits is %t", name, got)
		}
	}
}

func TestAPinnedAccountIsBoundToTheEntityOfItsFirstLogin(t *testing.T) {
	t.Parallel()
	imitation := Match{Form: "userpass/ops", Entity: "e-2"} // an entity of that name
	first := Match{Form: "userpass/ops", Entity: "e-1", Logins: []string{"userpass/ops"}}
	later := Match{Form: "userpass/ops", Entity: "e-3", Logins: []string{"userpass/ops"}}
	pin := Pin{{Form: "userpass/ops"}}.Refine([]Match{imitation}).Refine([]Match{imitation, first}).Refine([]Match{later})
	if len(pin) != 1 || pin[0].Entity != "e-1" {
		t.Errorf("the pin is %+v", pin)
	}
}

func TestAnAnswerFromBeforeTheFirstLoginIsNoOtherIdentity(t *testing.T) {
	pins := map[Ref]Pin{"glass": {{Form: "userpass/glass", Entity: "e1", Logins: []string{"userpass/glass"}}}}
	pinned, others := Directory{"glass": {{Form: "userpass/glass"}}}.WithPins(pins).Split("glass")
	if len(pinned) != 1 || pinned[0].Stale || len(others) != 0 {
		t.Errorf("pinned %+v, others %+v", pinned, others)
	}
}

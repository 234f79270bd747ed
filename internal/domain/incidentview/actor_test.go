package incidentview_test

import (
	"slices"
	"testing"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/test/golden"
)

func loggedInWith(method string) mark {
	return func(a *incidentview.Alert) {
		a.Input.Identity.Entity = &identity.Entity{ID: "e-1", Aliases: []identity.Alias{{Name: "billing", MountType: method}}}
	}
}

func TestTheAdviceFitsTheAuthMethod(t *testing.T) {
	t.Parallel()
	wording := golden.New(t)
	for _, method := range []string{"userpass", "oidc", "approle", "kubernetes", "jwt"} {
		facts := factsOf(read("token", attacker, "db", pages, replayed, loggedInWith(method)))
		facts.Incident.Type, facts.Incident.Actor = incident.StolenToken, "billing"
		view := incidentview.Build(facts)
		if view.Actor.Method != method {
			t.Errorf("the method is %q, want %q", view.Actor.Method, method)
		}
		repair := slices.IndexFunc(view.Next, func(s event.Step) bool { return s.Action == event.StepRepair })
		if repair < 0 {
			t.Fatalf("%s: no step replaces the credential: %+v", method, view.Next)
		}
		wording.Add(method, view.Actor.Text, view.Next[repair].Text)
	}
}

func TestATokenWithoutANameIsCalledByItsAccessor(t *testing.T) {
	t.Parallel()
	facts := factsOf(read("9IVyyGhH5Ajr", attacker, "db", pages))
	in := &facts.Alerts[0].Input
	in.Identity.Rung, in.Identity.Token.DisplayName = identity.RungAccessor, "token"
	in.Identity.Policies.All = []string{"default", "read-all"}
	if got := incident.ActorOf(in); got != "9IVyyGhH5Ajr" {
		t.Errorf("the token is called %q", got)
	}
	golden.New(t).Add("who", incidentview.Build(facts).Actor.Text)
}

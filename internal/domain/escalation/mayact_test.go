package escalation

import (
	"testing"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

func exfiltration() *alert.Alert {
	return &alert.Alert{
		Kind: alert.KindAudit, Rule: alert.Rule{ID: "100617", Level: 14},
		Record: &alert.Record{Type: "response", Operation: "read", Path: "secret/data/x"},
	}
}

func TestWhichAlertsARuleCouldActOn(t *testing.T) {
	t.Parallel()
	for condition, may := range map[string]bool{
		`rule.id == "100617"`: true,
		`endpoint.verb == "take" and endpoint.kind == "secrets"`:                  true,
		`endpoint.asset == "secret/x" and not endpoint.grave`:                     true,
		`endpoint.verb == "grant" or endpoint.grave`:                              false,
		`rule.id == "100618"`:                                                     false,
		`rule.id == "100617" and actor.name == "bob"`:                             true,
		`rule.id == "100618" and actor.name == "bob"`:                             false,
		`rule.id == "100618" or last_1m.reads > 10`:                               true,
		`not (rule.id == "100617" and actor.name == "bob")`:                       true,
		`not (rule.id == "100617" or actor.name == "bob")`:                        false,
		`!(rule.id == "100617") && last_1m.reads > 10`:                            false,
		`any(actor.policies, # == "root")`:                                        true,
		`path startsWith "sys/" or any(actor.policies, {# in ["root"]})`:          true,
		`path startsWith "sys/"`:                                                  false,
		`path matches "^secret/\\w+/x$" and operation in ["read"]`:                true,
		`let n = last_1m.reads; n > 3 and rule.level > 20`:                        true, // more than it has to be
		`rule.level > 3 ? actor.name == "bob" : false`:                            true,
		`len(actor.policies) > 3 and not (kind == "audit") and path contains "x"`: false,
	} {
		set, err := Compile("test", []Rule{{Name: "it", When: condition, Action: Seal}, {Name: "tell", When: "true", Action: Notify}})
		if err != nil {
			t.Fatal(err)
		}
		if got := set.MayAct(exfiltration(), declared.Place{}); (got == "it") != may {
			t.Errorf("%s: MayAct = %q", condition, got)
		}
	}
}

func TestTheGravestRuleIsNamed(t *testing.T) {
	t.Parallel()
	set, err := Compile("test", []Rule{
		{Name: "revoke", When: "true", Action: Revoke}, {Name: "seal", When: `last_1m.reads > 3`, Action: Seal}, {Name: "disable", When: "true", Action: Disable},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := set.MayAct(exfiltration(), declared.Place{}); got != "seal" {
		t.Errorf("MayAct = %q", got)
	}
}

// Whatever is found out later: a rule asks for an act only on alerts of which that was said before.
func TestNoRuleActsOnAnAlertThatOnlyInforms(t *testing.T) {
	t.Parallel()
	atoms := []string{`rule.id == "100617"`, `rule.level > 9`, `actor.name == "bob"`, `last_1m.reads > 3`, `"root" in actor.policies`, `path contains "x"`, `kind == "audit"`}
	var condition *rapid.Generator[string]
	condition = rapid.Custom(func(t *rapid.T) string {
		switch rapid.IntRange(0, 5).Draw(t, "kind") {
		case 0:
			return "not (" + condition.Draw(t, "inner") + ")"
		case 1:
			return "(" + condition.Draw(t, "left") + ") and (" + condition.Draw(t, "right") + ")"
		case 2:
			return condition.Draw(t, "left") + " or " + condition.Draw(t, "right")
		}
		return rapid.SampledFrom(atoms).Draw(t, "atom")
	})
	rapid.Check(t, func(t *rapid.T) {
		set, err := Compile("test", []Rule{{Name: "it", When: condition.Draw(t, "condition"), Action: Seal}})
		if err != nil { // it is too long, and refused
			t.SkipNow()
		}
		a := exfiltration()
		a.Rule.ID = rapid.SampledFrom([]string{"100617", "100611"}).Draw(t, "rule")
		a.Rule.Level = rapid.IntRange(3, 15).Draw(t, "level")
		in := Input{Alert: a, Seen: observe.Observations{Last1m: observe.Span{Reads: rapid.IntRange(0, 9).Draw(t, "reads")}}, Identity: identity.Identity{
			Token: identity.Token{DisplayName: rapid.SampledFrom([]string{"bob", "eve"}).Draw(t, "name")}, Policies: identity.Policies{All: []string{"root"}},
		}}
		if asked := Decide(set, in).Wanted == Seal; asked && set.MayAct(a, declared.Place{}) == "" {
			t.Errorf("%s asks for a seal", set.rules[0].When)
		}
	})
}

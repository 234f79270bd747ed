package escalation

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/test/golden"
)

// told are rules that tell people, and one that goes by the level of Wazuh's rule.
var told = []Rule{
	{Name: "notable", When: `rule.level >= 8`, Action: Watch},
	{Name: "incident", When: `rule.level >= 12`, Action: Notify},
	{Name: "outside", When: `path contains "x"`, Action: Notify, Severity: 10},
}

// silenced decides about bob's alert while something is silenced.
func silenced(t *testing.T, s Silence, rules []Rule, change ...func(*Input)) Decision {
	t.Helper()
	in := armedInput()
	in.Identity.Entity = &identity.Entity{ID: "e-1", Name: "bob"}
	for _, c := range change {
		c(&in)
	}
	s.Until = now.Add(time.Hour)
	in.State.Silences = Silencing([]Silence{s}, in)
	return Decide(compiledRules(t, rules...), in)
}

func TestASilenceIsAboutWhatItNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		s    Silence
		want bool
	}{
		{Silence{Subject: "bob"}, true}, {Silence{Subject: "e-1"}, true}, {Silence{Subject: "entity:e-1"}, true}, {Silence{Subject: "abc"}, true},
		{Silence{Subject: "eve"}, false}, {Silence{Subject: "bob", Cluster: "prod"}, true}, {Silence{Subject: "bob", Cluster: "test"}, false},
		{Silence{Subject: "bob", Rule: "outside"}, false}, // rule incident asks, too
		{Silence{Rule: "100617"}, false},                  // rule outside has found something else
		{Silence{Rule: "100612"}, false}, {Silence{Subject: "bob", Rule: "nothing"}, false},
	} {
		if got := silenced(t, c.s, told).Silence != nil; got != c.want {
			t.Errorf("%+v: silenced %t", c.s, got)
		}
	}
	if silenced(t, Silence{Rule: "100617"}, told[:2]).Silence == nil || silenced(t, Silence{Rule: "outside"}, told[2:]).Silence == nil {
		t.Error("a rule that has found all there is cannot be silenced")
	}
	if d := silenced(t, Silence{Subject: "bob"}, told, func(in *Input) { in.Now = now.Add(time.Hour) }); d.Silence != nil {
		t.Error("a silence goes on when it is over")
	}
}

// Whatever somebody silences: an act is decided, held back and told as before.
func TestNoActIsSilenced(t *testing.T) {
	t.Parallel()
	for _, action := range []Action{Revoke, Disable, Seal} {
		for _, armed := range []bool{true, false} {
			rules := append([]Rule{{Name: "act", When: "true", Action: action, Alone: true}}, told...)
			arm := func(in *Input) {
				in.State.Armed = nil
				if armed {
					in.State.Armed = map[Action]struct{}{action: {}}
				}
			}
			for _, s := range []Silence{{Subject: "bob"}, {Rule: "100617"}, {Rule: "act"}} {
				with, without := silenced(t, s, rules, arm), silenced(t, Silence{Subject: "eve"}, rules, arm)
				if with.Silence != nil || with.Wanted != action || with.Action != without.Action || len(with.Held) != len(without.Held) {
					t.Errorf("%s, armed %t, %+v: %+v", action, armed, s, with)
				}
			}
		}
	}
}

func TestWhatCannotBeSilenced(t *testing.T) {
	t.Parallel()
	rules := append([]Rule{{Name: "act", Action: Seal, Severity: 14}}, told...)
	for _, c := range []struct {
		s       Silence
		refusal string // the label of the error; empty if the silence begins
	}{
		{Silence{Why: "x"}, "no scope"}, {Silence{Why: "x", Cluster: "prod"}, "no scope"},
		{Silence{Subject: "bob", Why: " "}, "no reason"}, {Silence{Subject: "bob", Why: "x", Until: now}, "ended"},
		{Silence{Subject: "bob", Why: "x", Until: now.Add(30*24*time.Hour + time.Second)}, "too long"},
		{Silence{Subject: strings.Repeat("b", 257), Why: "x"}, "long subject"},
		{Silence{Rule: "outsid", Why: "x"}, "unknown rule"}, {Silence{Rule: "act", Why: "x"}, "acting rule"},
		{Silence{Rule: "incident", Why: "x"}, "severe rule"},
		{Silence{Rule: "incident", Subject: "bob", Why: "x"}, ""}, {Silence{Rule: "outside", Why: "x"}, ""}, {Silence{Rule: "100617", Why: "x"}, ""},
		{Silence{Subject: "bob", Why: "x", Until: now.Add(30 * 24 * time.Hour)}, ""},
	} {
		got, err := c.s.Begun("greta", now, rules)
		switch {
		case c.refusal != "":
			golden.CheckError(t, c.refusal, err)
		case err != nil, got.ID == "", got.By != "greta", c.s.Until.IsZero() && !got.Until.Equal(now.Add(24*time.Hour)):
			t.Errorf("%+v: %+v, %v", c.s, got, err)
		}
	}
}

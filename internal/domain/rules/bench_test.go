package rules

import (
	"testing"
	"time"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/vm"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

// BenchmarkDecide compares a whole decision about an ordinary read, with all default rules and guards, with nothing but
// the evaluation of their conditions.
func BenchmarkDecide(b *testing.B) {
	set, err := Load(noFile, Default)
	if err != nil {
		b.Fatal(err)
	}
	now := time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)
	in := escalation.Input{
		Alert: &alert.Alert{
			Kind: alert.KindAudit, Timestamp: now, Agent: alert.Agent{ID: "001"}, Rule: alert.Rule{ID: "100611", Level: 3, Groups: []string{"vault"}},
			Record: &alert.Record{Type: "response", Time: now, Operation: "read", Path: "secret/data/app", MountPoint: "secret/", MountType: "kv", RemoteAddress: "10.20.0.7", UserAgent: "Go-http-client/2.0"},
		},
		Identity: identity.Identity{
			Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: "abc", Policies: identity.Policies{All: []string{"app", "default"}},
			Entity: &identity.Entity{ID: "e-1", Aliases: []identity.Alias{{Name: "app", MountType: "approle"}}},
		},
		Seen: observe.Observations{Subject: "entity:e-1"}, Now: now, Past: observe.NewFindings(),
	}
	b.Run("whole", func(b *testing.B) {
		for b.Loop() {
			if d := escalation.Decide(set.RuleSet, in); d.Action != escalation.Record {
				b.Fatal(d)
			}
		}
	})
	b.Run("expressions", func(b *testing.B) {
		var programs []*vm.Program
		for _, rule := range set.Rules {
			program, err := expr.Compile(rule.When, expr.Env(escalation.Facts{}), expr.AsBool())
			if err != nil {
				b.Fatal(err)
			}
			programs = append(programs, program)
		}
		facts := escalation.Facts{Operation: "read", Path: "secret/data/app", Kind: "audit", MountType: "kv"}
		for b.Loop() {
			for _, program := range programs {
				if _, err := expr.Run(program, &facts); err != nil {
					b.Fatal(err)
				}
			}
		}
	})
}

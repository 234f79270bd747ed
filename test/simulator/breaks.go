package main

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// plantedFault breaks one invariant, by changing what goes into the core or what comes out. It shows that the judge can see that.
type plantedFault struct {
	name      string
	invariant int
	in        func(response.Fact) response.Fact
	out       func(*response.Output)
}

var plantedFaults = []plantedFault{
	{name: "halt", invariant: 1, in: on(func(f *response.Tick) { // the halt file is not seen
		guards := f.Guards
		f.Guards = func(cluster string, evidence *alert.Alert) (escalation.State, error) {
			state, err := guards(cluster, evidence)
			state.Halted = false
			return state, err
		}
	})},
	{name: "batch", invariant: 2, in: on(func(f *response.OffspringListed) { // batch orphans are not noted
		f.All = slices.DeleteFunc(f.All, func(made response.Offspring) bool { return !made.Expires.IsZero() })
	})},
	{name: "give-up", invariant: 3, in: on(func(f *response.CredentialSeen) { // an outage ends a goal
		f.Problem.Lasts = response.ForGood
	})},
	{name: "budget", invariant: 4, in: on(func(f *response.Restored) { // a restart refills the budgets
		for i := range f.Plans {
			f.Plans[i].Effect = time.Time{}
		}
	})},
	{name: "timer", invariant: 5, in: on(func(f *response.Restored) { // a restart forgets whom to enable
		f.Holds = slices.DeleteFunc(f.Holds, func(h response.Hold) bool { return h.Changed != "" && h.Ended.IsZero() })
	})},
	{name: "overrule", invariant: 6, in: on(func(f *response.EntitySeen) { // nobody looks whether a person has written the entity
		if f.Disabled {
			f.Stamp = ""
		}
	})},
	{name: "name", invariant: 7, in: on(func(f *response.CredentialSeen) { // a token is spared for its name
		if f.Name == "vault-sealer" {
			f.Spared = isSpared
		}
	})},
	{name: "view", invariant: 8, out: func(out *response.Output) { // half a seal is told as none
		for _, g := range out.Goals {
			if g.Action == escalation.Seal && g.State == response.PlanPartly {
				g.State = response.PlanCancelled
			}
		}
	}},
}

// on changes the facts of one type.
func on[F response.Fact](change func(*F)) func(response.Fact) response.Fact {
	return func(fact response.Fact) response.Fact {
		if f, ok := fact.(F); ok {
			change(&f)
			return f
		}
		return fact
	}
}

func (p plantedFault) wrap(c core) core { return brokenCore{c, p} }

type brokenCore struct {
	core
	fault plantedFault
}

func (b brokenCore) Step(now time.Time, fact response.Fact) response.Output {
	if b.fault.in != nil {
		fact = b.fault.in(fact)
	}
	out := b.core.Step(now, fact)
	if b.fault.out != nil {
		b.fault.out(&out)
	}
	return out
}

package main

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
)

// plantedFault breaks one invariant, by changing what goes into the core or what comes out. It shows that the judge can see that.
type plantedFault struct {
	name      string
	invariant int
	in        func(response.Fact) response.Fact
	out       func(*response.Output)
	order     func(*order.Order)
	// core wraps the core, for a fault that needs a memory.
	core func(core) core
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
	{name: "batch", invariant: 2, in: on(func(f *response.Traced) { // batch tokens are not noted
		f.Part.Members = slices.DeleteFunc(f.Part.Members, func(m lineage.Member) bool { return m.Kind == lineage.Batch })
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
	{name: "name", invariant: 3, in: on(func(f *response.CredentialSeen) { // a token is spared for its name
		if strings.HasSuffix(f.Name, "vault-sealer") {
			f.Spared = "it is the sealer"
		}
	})},
	{name: "view", invariant: 8, out: func(out *response.Output) { // half a seal is told as none
		for _, g := range out.Goals {
			if g.Action == escalation.Seal && g.State == response.PlanPartly {
				g.State = response.PlanCancelled
			}
		}
	}},
	{name: "order", invariant: 1, order: func(o *order.Order) { // an order outlives its goal
		o.Expires = time.UnixMilli(o.Step).Add(time.Minute)
	}},
	{name: "old-look", invariant: 1, core: func(c core) core { return &oldLook{core: c, alive: map[response.Ref]response.CredentialSeen{}} }},
	{name: "late-orphan", invariant: 2, core: func(c core) core { return &lateOrphan{core: c, ended: map[string]bool{}} }},
	{name: "marker", invariant: 2, in: on(func(f *response.LogChecked) { // done is said before the log has caught up
		f.CaughtUp = true
	})},
	{name: "climb", invariant: 2, out: onTrace(func(s *lineage.Suspicion) { // the response stops at the token of the alert
		s.Scope = lineage.Everything
	})},
	{name: "pause", invariant: 3, in: func(fact response.Fact) response.Fact { // the clock runs on while Vault is sealed
		fact = on(func(f *response.CredentialSeen) { f.Problem.Sealed = false })(fact)
		return on(func(f *response.EntitySeen) { f.Problem.Sealed = false })(fact)
	}},
	{name: "ours", invariant: 7, in: func(fact response.Fact) response.Fact { // no token is spared
		fact = on(func(f *response.Traced) { f.Protected = nil })(fact)
		return on(func(f *response.CredentialSeen) { f.Spared = "" })(fact)
	}},
	{name: "owner", invariant: 9, out: onTrace(func(s *lineage.Suspicion) { // what the owner makes is taken for the attacker's
		s.Address = ""
	})},
}

// onTrace changes where traces start.
func onTrace(change func(*lineage.Suspicion)) func(*response.Output) {
	return func(out *response.Output) {
		for i, task := range out.Tasks {
			if trace, ok := task.(response.Trace); ok {
				change(&trace.Suspicion)
				out.Tasks[i] = trace
			}
		}
	}
}

// oldLook lets a revocation rest on an old look: a token that was seen alive is not asked about again until a revocation may
// have arrived.
type oldLook struct {
	core
	alive map[response.Ref]response.CredentialSeen
}

func (o *oldLook) Step(now time.Time, fact response.Fact) response.Output {
	switch f := fact.(type) {
	case response.CredentialSeen:
		if !f.Gone && f.Problem.Text == "" {
			o.alive[f.Ref] = f
		}
	case response.Revoked:
		if !f.Problem.NoEffect {
			delete(o.alive, f.Ref)
		}
	}
	out := o.core.Step(now, fact)
	out.Tasks = slices.DeleteFunc(out.Tasks, func(task response.Task) bool {
		seen, known := o.alive[task.About()]
		if _, looks := task.(response.InspectToken); !looks || !known {
			return false
		}
		o.answer(now, seen, &out)
		return true
	})
	return out
}

// answer gives the core an old answer, and adds what that changes to an output.
func (o *oldLook) answer(now time.Time, seen response.CredentialSeen, out *response.Output) {
	more := o.core.Step(now, seen)
	out.Goals = append(out.Goals, more.Goals...)
	out.Intents = append(out.Intents, more.Intents...)
	out.Notes = append(out.Notes, more.Notes...)
}

// lateOrphan forgets a token that the log has shown after its goal's end, if Vault does not answer the first question about it.
type lateOrphan struct {
	core
	ended map[string]bool // by plan
}

func (l *lateOrphan) Step(now time.Time, fact response.Fact) response.Output {
	if seen, ok := fact.(response.CredentialSeen); ok && l.ended[seen.Plan] && seen.Problem.Text != "" {
		fact = response.CredentialSeen{Ref: seen.Ref, Gone: true}
	}
	out := l.core.Step(now, fact)
	for _, note := range out.Notes {
		if note.Kind == response.NoteEnded {
			l.ended[note.Goal.ID] = true
		}
	}
	return out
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

func (p *plantedFault) wrap(c core) core {
	if p.core != nil {
		return p.core(c)
	}
	return brokenCore{c, p}
}

type brokenCore struct {
	core
	fault *plantedFault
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

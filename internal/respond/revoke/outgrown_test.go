package revoke_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/test/testbed"
)

const brokersAddress = "10.0.0.5"

// ask has people asked whether to revoke bob's token, and returns the desk at which they answer.
func (w *world) ask(terms approval.Terms) *approval.Desk {
	w.t.Helper()
	trigger := bobs("bobs", 0)
	trigger.Plan, trigger.Decision = "", escalation.Decision{Wanted: escalation.Revoke, Asks: escalation.Revoke, Rule: "theft"}
	asked := approval.New(w.site.Targets[0], trigger, terms, time.Now())
	w.must(w.store.Commit(w.t.Context(), store.Commit{At: time.Now(), Approvals: []approval.Approval{asked}}))
	return approval.NewDesk(approval.Config{
		Store: w.store, Targets: w.site.Targets, Trace: w.driver.Trace,
		Terms:        func(escalation.Action) approval.Terms { return terms },
		ClusterState: func(context.Context, string) (escalation.State, error) { return escalation.State{}, nil },
	})
}

func (w *world) question() approval.Approval {
	w.t.Helper()
	var waiting []approval.Approval
	testbed.Until(w.t, "one question waits", func() bool {
		var err error
		waiting, err = w.store.WaitingApprovals(w.t.Context())
		w.must(err)
		return len(waiting) == 1
	})
	return waiting[0]
}

func (w *world) approve(desk *approval.Desk, people ...string) {
	w.t.Helper()
	id := w.question().ID
	for _, name := range people {
		who := access.Principal{Name: name, Admin: true, Person: access.Person{Account: name, Known: true}}
		_, err := desk.Answer(w.t.Context(), who, id, true, "")
		w.must(err)
	}
}

func (w *world) serveCustomers(count int) {
	w.t.Helper()
	for i := range count {
		child := made{Child: fmt.Sprint("customer-", i), At: time.Now(), Address: brokersAddress}
		w.fake.Child("bobs", child.Child, map[string]any{"orphan": false})
		w.log(child)
	}
}

func TestPeopleAreAskedAgainIfTheRadiusGrowsAfterTheirLastAnswer(t *testing.T) {
	t.Parallel()
	const revoking = "auth/token/revoke-accessor"
	for name, c := range map[string]struct {
		people      []string
		deniedFirst bool
	}{
		"before the first request": {people: []string{"ann"}},
		"with two approvers":       {people: []string{"ann", "ben"}},
		"after a denied request":   {people: []string{"ann"}, deniedFirst: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.use("bobs", brokersAddress, -time.Minute)
			desk := w.ask(approval.Terms{Needed: len(c.people), Within: time.Hour})
			w.approve(desk, c.people...)
			if c.deniedFirst {
				w.fake.Always(revoking, denied)
				w.run()
				testbed.Until(t, "a request is denied", func() bool { return w.revocations() > 0 })
			}
			w.serveCustomers(3)
			w.run()

			again := w.question()
			sameTerms := again.Needed == len(c.people) && again.Deadline.Sub(again.Asked) == time.Hour
			if again.Proposal.Made != 3 || len(again.Answers) > 0 || !sameTerms || !w.alive("customer-0") {
				t.Fatalf("%+v", again)
			}
			w.fake.Always(revoking, nil)
			w.approve(desk, c.people...)
			w.run().Wake()
			testbed.Until(t, "the token is revoked", func() bool { return !w.alive("bobs") })
		})
	}
}

func TestTheAttackerCannotPutAnApprovedRevocationOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.use("bobs", brokersAddress, -time.Hour)
	w.approve(w.ask(approval.Terms{Needed: 1, Within: time.Hour}), "ann")
	w.orphan(made{Child: "thiefs"})
	w.run()
	testbed.Until(t, "both tokens are revoked", func() bool { return !w.alive("bobs") && !w.alive("thiefs") })
}

func TestAnOutgrownApprovalThatIsStoredTwiceIsAskedAboutOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	desk := w.ask(approval.Terms{Needed: 1, Within: time.Hour})
	outgrown := response.Outgrown{Approval: w.question().ID, At: time.Now()}
	outgrown.Radius.Tokens, outgrown.Radius.Shared = 2, 2
	change := response.Change{At: outgrown.At, Outgrown: []response.Outgrown{outgrown}}
	w.approve(desk, "ann")
	w.must(w.store.SaveGoals(t.Context(), change))
	w.approve(desk, "ann")
	w.must(w.store.SaveGoals(t.Context(), change))
	if waiting, err := desk.Waiting(t.Context()); err != nil || len(waiting) > 0 {
		t.Errorf("%+v, %v", waiting, err)
	}
}

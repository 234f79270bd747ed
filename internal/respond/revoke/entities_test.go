package revoke_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/test/golden"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// held has the store say what 0.1.0 has written of an entity that it had disabled until a time.
func (w *world) held(plan string, until time.Time) {
	changed := time.Now().Add(-72 * time.Hour)
	w.setEntity(true, changed.Truncate(time.Hour))
	hold := response.Hold{Plan: plan, Cluster: "prod", Entity: bobsEntity, Until: until, Changed: changed.Truncate(time.Hour).Format(time.RFC3339Nano)}
	w.must(w.store.SaveGoals(w.t.Context(), response.Change{At: changed, Holds: []response.Hold{hold}}))
}

func TestAnEntityIsDisabledForATime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	began := time.Now()
	s := w.order(escalation.Disable, bobs("bobs", 2*time.Second))
	if s.Ending != response.Met || s.Nodes[0].String() != "entity "+bobsEntity+": done, of bob" {
		t.Fatalf("%+v", s)
	}
	if how := w.holdEnd(s.Plan); how != "enabled" || w.fake.Disabled(bobsEntity) || time.Since(began) < 2*time.Second {
		t.Errorf("%s after %s", how, time.Since(began))
	}
}

// Whoever has changed the entity meanwhile knows why.
func TestATimerOverrulesNobody(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		change   func(*world)
		disabled bool
	}{
		"enabled":   {func(*world) {}, false},
		"left":      {func(w *world) { w.setEntity(true, time.Now()) }, true},
		"overtaken": {func(w *world) { w.setEntity(false, time.Now()) }, false},
		"prolonged": {func(w *world) { w.held("plan-2", time.Now().Add(time.Hour)) }, true},
		"given-up":  {func(w *world) { w.driver.Clusters = nil }, true},
	} {
		w := newWorld(t)
		w.held("plan-1", time.Now().Add(-25*time.Hour))
		c.change(w)
		w.run()
		if how := w.holdEnd("plan-1"); how != want || w.fake.Disabled(bobsEntity) != c.disabled {
			t.Errorf("%s: %s, disabled %t", want, how, w.fake.Disabled(bobsEntity))
		}
	}
}

func TestAHoldThatAnAdministratorHasLiftedKeepsNobodyDisabled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := bobs("bobs", 0)
	first := w.order(escalation.Disable, bobs("bobs", 0))
	w.setEntity(false, time.Now())
	if s := w.await(w.decide(escalation.Disable, old)); s.Ending != response.Withdrawn || w.fake.Disabled(bobsEntity) {
		t.Errorf("evidence from before that: %+v", s)
	}
	second := w.await(w.decide(escalation.Disable, bobs("bobs", time.Second)))
	if got := w.holdEnd(first.Plan) + " " + w.holdEnd(second.Plan); got != "overtaken enabled" || w.fake.Disabled(bobsEntity) {
		t.Errorf("the holds: %s", got)
	}
}

func TestOrphansDoNotOutliveADisableUnnamed(t *testing.T) {
	t.Parallel()
	for armed, left := range map[bool][]string{true: {"token older"}, false: {"token older", "token orphan"}} {
		w := newWorld(t)
		if !armed {
			delete(w.armed, escalation.Revoke)
		}
		w.fake.Child("bobs", "child", map[string]any{"entity_id": bobsEntity})
		w.log(made{Child: "child"})
		w.orphan(made{Parent: "his-other-token", ParentEntity: bobsEntity, Child: "orphan"})
		w.orphan(made{Child: "older", At: time.Now().Add(-48 * time.Hour)})
		s := w.await(w.decide(escalation.Disable, bobs("bobs", time.Hour)))
		if s.State != response.PlanPartly || !slices.Equal(names(s, false), left) || w.alive("orphan") == armed || !w.alive("child") {
			t.Errorf("revoking is armed %t: %+v", armed, s)
		}
	}
}

func TestWhatCannotBeDisabledSaysWhy(t *testing.T) {
	t.Parallel()
	bob := bobs("", 0).Whom
	for name, c := range map[string]struct {
		change func(*world)
		whom   response.Whom
		met    bool
	}{
		"nobody's":                        {nil, response.Whom{Accessor: "bobs"}, false},
		"protected":                       {func(w *world) { w.spares[bobsEntity] = "protected" }, bob, false},
		"deleted":                         {func(w *world) { w.fake.Entity(bobsEntity, nil) }, bobs("bobs", 0).Whom, true},
		"gone, and no token to ask about": {func(w *world) { w.fake.Entity(bobsEntity, nil) }, bob, false},
		"disabled already":                {func(w *world) { w.setEntity(true, time.Now()) }, bob, true},
		"no permission":                   {func(w *world) { w.fake.Next("identity/entity/id/"+bobsEntity, nil, nil, denied) }, bob, false},
		// Vault shows an entity in its own namespace only, so "not found" in the others proves nothing.
		"another namespace": {
			func(w *world) { w.fake.Entity(bobsEntity, nil) }, response.Whom{Entity: bobsEntity, Namespace: "team1/"}, false,
		},
	} {
		w := newWorld(t)
		if c.change != nil {
			c.change(w)
		}
		trigger := bobs("", time.Hour)
		trigger.Whom = c.whom
		s := w.order(escalation.Disable, trigger)
		golden.Check(t, name, golden.MaskTimes(s.Reason), golden.MaskTimes(s.Nodes[0].Detail))
		if (s.Ending == response.Met) != c.met {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestAnEntityThatCannotBeEnabledIsAFault(t *testing.T) {
	t.Parallel()
	for _, observeOnly := range []bool{false, true} {
		w := newWorld(t)
		w.held("plan-1", time.Now())
		if w.site.ObserveOnly = observeOnly; !observeOnly {
			w.ready = revoke.ErrNoToken
		}
		overdue := func() bool {
			r := new(catalog.Report)
			w.run().ReportFaults(r)
			return r.Has(catalog.EntityOverdue, "")
		}
		testbed.Until(t, "it is a fault", overdue)
		if !w.fake.Disabled(bobsEntity) {
			t.Errorf("observe_only %t: it was enabled", observeOnly)
		}
		w.setEntity(false, time.Now())
		if w.holdEnd("plan-1"); overdue() {
			t.Errorf("observe_only %t: it is a fault after a person has enabled it", observeOnly)
		}
	}
}

// A person may give access back before the time, but not what another response has taken.
func TestAPersonUndoesWhatAnIncidentHasLedTo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.order(escalation.Disable, bobs("bobs", time.Hour))
	other := bobs("bobs", 0)
	other.Incident = "inc-2"
	w.order(escalation.Disable, other)
	for _, c := range []struct {
		of                string
		answers, disabled bool
	}{
		{"inc-9", false, true}, {"inc-1", true, true}, {"inc-2", true, false}, {"inc-2", false, false},
	} {
		said, err := w.responder.Undo(t.Context(), c.of, "alice")
		if c.answers {
			golden.Check(t, c.of, golden.MaskTimes(strings.Join(said, "\n")))
		}
		if err != nil || c.answers != (len(said) > 0) || w.fake.Disabled(bobsEntity) != c.disabled {
			t.Errorf("%s: %q, %v", c.of, said, err)
		}
	}
}

func TestADisableNeedsNoRightToAskForCapabilities(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Always("sys/capabilities-accessor", denied)
	w.orphan(made{Child: "orphan"})
	if s := w.await(w.decide(escalation.Disable, bobs("bobs", time.Hour))); s.Ending != response.Met || w.alive("orphan") {
		t.Errorf("%+v", s)
	}
}

// Vault is sealed between the look and the request. People unseal it, and disable the entity themselves.
func TestADisableThatVaultTurnedAwayIsNotTakenForOurs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Next("identity/entity/id/"+bobsEntity, nil, nil, func(answer http.ResponseWriter, r *http.Request) {
		w.setEntity(true, time.Now())
		vaultfake.Status(http.StatusServiceUnavailable, "Vault is sealed")(answer, r)
	})
	if how := w.holdEnd(w.decide(escalation.Disable, bobs("", time.Second))); how != "not-needed" || !w.fake.Disabled(bobsEntity) {
		t.Errorf("the hold ends as %s", how)
	}
}

func TestAnEntityThatIsGoneIsNotDoneWhileItsTokenWorks(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Entity(bobsEntity, nil)
	w.fake.Always("sys/capabilities-accessor", func(answer http.ResponseWriter, _ *http.Request) { // as after a merge
		_, _ = answer.Write([]byte(`{"data":{"capabilities":["read"]}}`))
	})
	if s := w.await(w.decide(escalation.Disable, bobs("bobs", time.Hour))); s.Ending != response.Withdrawn {
		t.Errorf("the goal is %s: %v", s.Ending, s.Nodes)
	}
}

func TestAnUndoFailsForAnEntityThatWasLeftDisabled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.order(escalation.Disable, bobs("bobs", 2*time.Second))
	w.setEntity(true, time.Now().Add(time.Millisecond))
	how := w.holdEnd(s.Plan)
	if said, err := w.responder.Undo(t.Context(), "inc-1", "alice"); how != "left" || err == nil {
		t.Errorf("the hold is %s, and the undo says %q", how, said)
	}
}

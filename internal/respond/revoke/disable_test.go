package revoke

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/response"
	"custom-vault/test/vaultfake"
)

func (w *world) disable(plan string, trigger response.Trigger) response.Progress {
	w.t.Helper()
	now, err := w.does(Disable{w.desk()}, plan, trigger, response.Progress{})
	if err != nil {
		w.t.Fatal(err)
	}
	return now
}

// enableDue is what the daemon does each second.
func (w *world) enableDue(after time.Duration) error {
	w.now = w.now.Add(after)
	return w.desk().enableDue(w.t.Context())
}

func TestAnEntityIsDisabledForATime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	if now := w.disable("plan-1", bobs("bobs")); !done(now) || now.Things[0].Name != "entity "+bobsEntity || now.Things[0].Detail != "of bob" || !w.fake.Disabled(bobsEntity) {
		t.Fatalf("%+v", now)
	}
	if err := w.enableDue(59 * time.Minute); err != nil || !w.fake.Disabled(bobsEntity) {
		t.Errorf("too early: disabled %t, %v", w.fake.Disabled(bobsEntity), err)
	}
	w.closed = true
	if err := w.enableDue(time.Minute); err == nil || !w.fake.Disabled(bobsEntity) {
		t.Error("enabled although custom-vault only observes")
	}
	w.closed = false
	w.fake.Seal(true)
	if err := w.enableDue(time.Hour); err == nil {
		t.Error("enabled at a sealed Vault")
	}
	w.fake.Seal(false)
	if err := w.enableDue(24 * time.Hour); err != nil || w.fake.Disabled(bobsEntity) {
		t.Errorf("late: disabled %t, %v", w.fake.Disabled(bobsEntity), err)
	}
	if err := w.enableDue(time.Hour); err != nil || len(w.events) != 1 || len(w.entries) != 1 || !strings.Contains(w.events[0], `"state":"enabled"`) {
		t.Errorf("%v, events %q", err, w.events)
	}
}

// Whoever has changed the entity meanwhile knows why.
func TestATimerOverrulesNobody(t *testing.T) {
	t.Parallel()
	write := func(w *world, disabled bool) {
		w.fake.Entity(bobsEntity, map[string]any{"name": "bob", "disabled": disabled, "last_update_time": "2026-11-24T14:30:00Z"})
	}
	for how, c := range map[string]struct {
		change   func(*world)
		disabled bool
		events   int
	}{
		endEnabled: {func(*world) {}, false, 1},
		endLeft:    {func(w *world) { write(w, true) }, true, 1},
		endBefore:  {func(w *world) { write(w, false) }, false, 0},
		endLonger: {func(w *world) {
			longer := bobs("bobs")
			longer.Decision.For = 7200
			w.disable("plan-2", longer)
		}, true, 0},
	} {
		w := newWorld(t)
		w.bob()
		w.disable("plan-1", bobs("bobs"))
		c.change(w)
		if err := w.enableDue(time.Hour); err != nil || w.kept["plan-1"].How != how || w.fake.Disabled(bobsEntity) != c.disabled || len(w.events) != c.events {
			t.Errorf("%s: %+v, disabled %t, events %q, %v", how, w.kept["plan-1"], w.fake.Disabled(bobsEntity), w.events, err)
		}
		if err := w.enableDue(time.Hour); how == endLonger && (err != nil || w.fake.Disabled(bobsEntity)) {
			t.Errorf("the longer time is over: %v", err)
		}
	}
}

func TestWhatCannotBeDisabledSaysWhy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		whom   response.Whom
		says   string // why it is not done
		detail string
	}{
		"nobody's":         {nil, response.Whom{Accessor: "bobs"}, "has no entity", ""},
		"protected":        {func(w *world) { w.spares[bobsEntity] = "protected" }, bobs("").Whom, "protected", ""},
		"deleted":          {func(w *world) { w.fake.Entity(bobsEntity, nil) }, bobs("").Whom, "", "no such entity"},
		"disabled already": {func(w *world) { w.fake.Entity(bobsEntity, map[string]any{"disabled": true}) }, bobs("").Whom, "", "disabled already"},
		"no permission": {func(w *world) {
			w.fake.Next("identity/entity/id/"+bobsEntity, nil, nil, vaultfake.Status(403, "1 error occurred:\n\t* permission denied\n\n"))
		}, bobs("").Whom, "wazuh-respond.hcl", ""},
	} {
		w := newWorld(t)
		w.bob()
		if c.change != nil {
			c.change(w)
		}
		trigger := bobs("")
		trigger.Whom = c.whom
		now := w.disable("plan-1", trigger)
		if now.Final != (c.says != "") || !strings.Contains(now.Why, c.says) || c.detail != "" && (!done(now) || !strings.Contains(now.Things[0].Detail, c.detail)) {
			t.Errorf("%s: %+v", name, now)
		}
		if err := w.enableDue(2 * time.Hour); err != nil || len(w.events) > 0 {
			t.Errorf("%s, later: %v, %q", name, err, w.events)
		}
	}
}

// Whoever takes our token away enables by hand whom we have disabled. Nothing waits for us for ever.
func TestATimerWithoutAToken(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.disable("plan-1", bobs("bobs"))
	w.ready = ErrNoToken
	if err := w.enableDue(time.Hour); err == nil || !w.fake.Disabled(bobsEntity) {
		t.Errorf("enabled without a token: %v", err)
	}
	w.fake.Entity(bobsEntity, map[string]any{"name": "bob", "disabled": false, "last_update_time": "2026-11-24T14:30:00Z"})
	if err := w.enableDue(time.Minute); err != nil || w.kept["plan-1"].How != endBefore {
		t.Errorf("enabled by hand: %+v, %v", w.kept["plan-1"], err)
	}

	w.ready = nil
	w.disable("plan-2", bobs("bobs"))
	desk := w.desk()
	desk.Clusters = nil // it left the configuration
	w.now = w.now.Add(2 * time.Hour)
	if err := desk.enableDue(t.Context()); err == nil {
		t.Error("it is not told that the entity stays disabled")
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, end := context.WithTimeout(t.Context(), time.Second)
		defer end()
		r := new(catalog.Report)
		_ = desk.Run(ctx) // it asks no cluster
		if desk.ReportFaults(r); !r.Has(catalog.EntityOverdue, "") {
			t.Errorf("faults: %+v", r.Found)
		}
	})
	w.now = w.now.Add(givenUpAfter)
	if err := desk.enableDue(t.Context()); err != nil || w.kept["plan-2"].How != endLost || len(w.events) != 1 || !strings.Contains(w.events[0], `"state":"left"`) {
		t.Errorf("%+v, %v, events %q", w.kept["plan-2"], err, w.events)
	}
}

// A person may give access back before the time, but not what another response has taken.
func TestAPersonUndoesWhatAnIncidentHasLedTo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.disable("plan-1", bobs("bobs"))
	other := bobs("bobs")
	other.Incident, other.Decision.For = "inc-2", 0
	w.disable("plan-2", other)
	for _, c := range []struct {
		of       string
		says     string
		disabled bool
	}{
		{"inc-9", "", true}, {"inc-1", "Another response keeps", true}, {"inc-2", "by the order of alice", false}, {"inc-2", "", false},
	} {
		said, err := w.desk().Undo(t.Context(), c.of, "alice")
		if err != nil || !strings.Contains(strings.Join(said, ""), c.says) || (c.says == "") != (len(said) == 0) || w.fake.Disabled(bobsEntity) != c.disabled {
			t.Errorf("%s: %q, %v", c.of, said, err)
		}
	}
	if now := w.disable("plan-2", other); !now.Final || w.fake.Disabled(bobsEntity) {
		t.Errorf("a plan that was undone has begun anew: %+v", now)
	}
}

// Whenever the process dies, the entity is disabled in the end, and enabled when its time is over.
func TestADisabledEntityOutlivesTheProcess(t *testing.T) {
	t.Parallel()
	for _, dies := range []string{"disabling", "enabling"} {
		for life := 1; ; life++ {
			w := newWorld(t)
			w.bob()
			if w.life = life; dies == "enabling" {
				w.life = -1
			}
			_, _ = w.does(Disable{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
			survived := w.life != 0
			w.life = -1
			if now := w.disable("plan-1", bobs("bobs")); !done(now) || !w.fake.Disabled(bobsEntity) {
				t.Errorf("killed while %s after %d operations: %+v", dies, life, now)
			}
			if dies == "enabling" {
				w.life = life
				_ = w.enableDue(time.Hour)
				survived = w.life != 0
				w.life = -1
			}
			if err := w.enableDue(time.Hour); err != nil || w.fake.Disabled(bobsEntity) || w.kept["plan-1"].How != endEnabled || len(w.events) != 1 {
				t.Errorf("killed while %s after %d operations: %+v, events %q, %v", dies, life, w.kept["plan-1"], w.events, err)
			}
			if survived {
				break
			}
		}
	}
}

// Vault shows an entity in its own namespace only, so "not found" in the others proves nothing.
func TestAnEntityOfAnUnknownNamespaceIsNotTakenForDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	trigger := bobs("")
	trigger.Whom.Namespace = "team1/"
	if now := w.disable("plan-1", trigger); done(now) || !strings.Contains(now.Why, "clusters[].namespaces") {
		t.Errorf("%+v", now)
	}
}

package storetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func routineOf(id, subject, incident string, at time.Time) store.Routine {
	return store.Routine{Key: keyOf(id), AlertID: id, At: at, Cluster: "prod", Subject: subject, Incident: incident, Brief: []byte(id)}
}

func idsOf(t *testing.T, alerts []store.Alert, err error) (ids []string) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	for i := range alerts {
		ids = append(ids, alerts[i].AlertID)
	}
	return ids
}

func retain(t *testing.T, s DB, maxBytes int64, at time.Time) (over bool) {
	t.Helper()
	over, err := s.Retain(t.Context(), store.Retention{Keep: 30 * 24 * time.Hour, MaxBytes: maxBytes, Stepped: func(string, int) {}}, at)
	if err != nil {
		t.Fatal(err)
	}
	return over
}

func testAnIncidentTakesTheTrailOfItsActorAlong(t *testing.T, open Open) {
	s := open(t)
	c := store.Commit{At: now, Routine: []store.Routine{
		routineOf("too early", "bob", "", now.Add(-2*time.Hour)), routineOf("of ann", "ann", "", now),
		routineOf("within", "bob", "inc-1", now.Add(time.Second)),
	}}
	for i := range store.MaxBefore + 1 {
		c.Routine = append(c.Routine, routineOf(fmt.Sprint(i), "bob", "", now.Add(-time.Duration(i)*time.Second)))
	}
	commit(t, s, c)
	commit(t, s, c) // a commit in doubt is repeated
	commit(t, s, store.Commit{At: now, LeadUps: []store.LeadUp{{Cluster: "prod", Subject: "bob", Until: now.Add(time.Minute)}}})
	retain(t, s, 1, now.Add(7*24*time.Hour))

	n := incident.Incident{Cluster: "prod", Subject: "bob", Opened: now}
	before, err := s.Reader().AlertsBefore(t.Context(), n, 3*time.Hour, 1000)
	if ids := idsOf(t, before, err); len(ids) != store.MaxBefore || ids[len(ids)-1] != "0" || string(before[0].Grounds) != ids[0] {
		t.Errorf("before it: %v", ids)
	}
	within, err := s.Reader().AlertsOf(t.Context(), "inc-1", 10)
	if ids := idsOf(t, within, err); !slices.Equal(ids, []string{"within"}) || within[0].Outcome != store.OutcomeRoutine {
		t.Errorf("within it: %+v", within)
	}
	if _, found, err := s.Reader().Find(t.Context(), "of ann"); found || err != nil {
		t.Errorf("the request of somebody else is evidence: %v", err)
	}
}

func testRoutineIsForgottenAfterAnHourAndDedupedForTwoDays(t *testing.T, open Open) {
	s := open(t)
	commit(t, s, store.Commit{At: now, Routine: []store.Routine{routineOf("a", "bob", "", now)}})
	for _, step := range []struct {
		after time.Duration
		trail string
		known bool
	}{{time.Hour, "1", true}, {61 * time.Minute, "0", true}, {48 * time.Hour, "0", true}, {49 * time.Hour, "0", false}} {
		retain(t, s, 1<<30, now.Add(step.after))
		known, err := s.Known(t.Context(), dated(now, keyOf("a")))
		if trail := Ask(t, s.SQL, `SELECT COUNT(*) FROM trail`)[0]; err != nil || trail != step.trail || known[keyOf("a")] != step.known {
			t.Errorf("after %s: %s in the trail, known %v: %v", step.after, trail, known, err)
		}
	}
}

func testOnlySpareRowsMakeRoom(t *testing.T, open Open) {
	s := open(t)
	c := CommitOf("a")
	c.Alerts = append(c.Alerts,
		store.Alert{Key: keyOf("led"), AlertID: "led", At: now, Cluster: "prod", Subject: "entity:a"},
		store.Alert{Key: keyOf("spare"), AlertID: "spare", At: now, Cluster: "prod", Subject: "entity:b"})
	c.LeadUps = []store.LeadUp{{Cluster: "prod", Subject: "entity:a", Until: now}}
	commit(t, s, c)
	plan := planOf(c.Intents[0], "plan-a")
	begin(t, s, plan)
	end(t, s, plan, response.PlanPartly)
	if err := s.KeepCertificate(t.Context(), plan, "signed", now); err != nil {
		t.Fatal(err)
	}
	rows := func() (counts []string) {
		for _, table := range []string{"incidents", "memories", "plans", "intents", "approvals", "ledger"} {
			counts = append(counts, Ask(t, s.SQL, `SELECT COUNT(*) FROM `+table)...)
		}
		return counts
	}
	before, later := rows(), now.Add(29*24*time.Hour)
	const alerts = `SELECT alert_id FROM alerts ORDER BY alert_id`
	if over := retain(t, s, 1<<30, later); over || len(Ask(t, s.SQL, alerts)) != 3 {
		t.Errorf("with room enough: over %t, alerts %v", over, Ask(t, s.SQL, alerts))
	}
	if over := retain(t, s, 1, later); !over || !slices.Equal(Ask(t, s.SQL, alerts), []string{"a", "led"}) {
		t.Errorf("without room: over %t, alerts %v", over, Ask(t, s.SQL, alerts))
	}
	if after := rows(); !slices.Equal(before, after) || slices.Contains(after, "0") {
		t.Errorf("rows %v, before %v", after, before)
	}
}

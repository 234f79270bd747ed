package pipeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
)

// takeNow takes lines as if they were written now.
func (w *world) takeNow(t *testing.T, lines ...string) Result {
	t.Helper()
	now := w.clock.now()
	redate := strings.NewReplacer("2026-11-24T14:39:40.000+0000", now.Format(alert.TimeLayout), "2026-11-24T14:39:39Z", now.Format(time.RFC3339))
	for i := range lines {
		lines[i] = redate.Replace(lines[i])
	}
	result, err := w.Take(t.Context(), batchOf("alerts", "c", lines...))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// routineReads are responses, which no frequency rule counts.
func (w *world) routineReads(accessor string, n int) (lines []string) {
	for i := range n {
		lines = append(lines, lineOf(fmt.Sprintf("%s%d-%d", accessor, w.clock.now().Unix(), i), "100612", 3, accessor))
	}
	return lines
}

func (w *world) retain(t *testing.T, maxBytes int64) (over bool) {
	t.Helper()
	over, err := w.store.Retain(t.Context(), store.Retention{Keep: w.cfg.Store.Keep, MaxBytes: maxBytes, Stepped: func(string, int) {}}, w.clock.now())
	if err != nil {
		t.Fatal(err)
	}
	return over
}

// The limit is less than the routine records of one day took when each had a row.
func TestWeeksOfRoutineLeaveAnIncidentAndItsCertificate(t *testing.T) {
	t.Parallel()
	const limit = 640 << 10
	w := newWorld(t)
	w.takeNow(t, w.routineReads("bob", 5)...)
	w.clock.pass(10 * time.Minute)
	theft := w.takeNow(t, lineOf("theft", "100617", 14, "bob"))
	n, plan := *theft.Decided[0].Incident, response.Plan{ID: "plan-1", Cluster: "prod"}
	if err := w.store.KeepCertificate(t.Context(), plan, "signed", w.clock.now()); err != nil {
		t.Fatal(err)
	}
	for round := range 21 * 4 {
		w.clock.pass(6 * time.Hour)
		w.takeNow(t, w.routineReads("service", 120)...)
		if w.retain(t, limit) {
			t.Fatalf("over the limit on day %d", round/4)
		}
	}
	r := w.store.Reader()
	found, err1 := r.IncidentsLike(t.Context(), n.ID)
	certificate, err2 := r.Certificate(t.Context(), plan.ID)
	own, err3 := r.AlertsOf(t.Context(), n.ID, 10)
	before, err4 := r.AlertsBefore(t.Context(), n, store.LookBack, store.MaxBefore)
	if len(found) != 1 || certificate != "signed" || len(own) != 1 || len(before) != 5 {
		t.Fatalf("incidents %d, certificate %q, alerts %d, before %d: %v", len(found), certificate, len(own), len(before), []error{err1, err2, err3, err4})
	}
	for _, row := range before {
		if went, err := grounds.Read(row.Grounds, row.Key, theft.Decided[0].Identity); err != nil || went.Alert.Record.Path != "secret/data/x" {
			t.Errorf("alert %s: %+v, %v", row.AlertID, went.Alert, err)
		}
	}
}

// The incident of a service that never pauses stays open for ever.
func TestOrdinaryRequestsAreEvidenceOnlyAroundAGraveAlert(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.takeNow(t, lineOf("first", "100617", 14, "service")).Decided[0].Incident.ID
	wantKept := func(when string, want int) {
		t.Helper()
		if own, err := w.store.Reader().AlertsOf(t.Context(), id, 10_000); len(own) != want || err != nil {
			t.Errorf("%s %d alerts are kept, want %d: %v", when, len(own), want, err)
		}
	}
	const each = incident.KeptFirst + 50
	w.clock.pass(40 * time.Minute)
	w.takeNow(t, w.routineReads("service", each)...)
	wantKept("within the hour", 1+each)
	for range 3 {
		w.clock.pass(40 * time.Minute)
		w.takeNow(t, w.routineReads("service", each)...)
	}
	wantKept("later", 1+each)
	w.clock.pass(30 * time.Minute)
	w.takeNow(t, lineOf("second", "100617", 14, "service"))
	wantKept("with the hour before the next one", 2+2*each)
}

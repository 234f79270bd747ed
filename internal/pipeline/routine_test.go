package pipeline

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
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
	if err := w.store.FoldUsage(t.Context(), w.cfg.Store.UsageRows); err != nil {
		t.Fatal(err)
	}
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

// The records are those of a real Vault, at the pace of ten million a day. A third of the store is left for the rest.
func TestTenMillionRoutineRecordsADayFitTheDefaultSize(t *testing.T) {
	t.Parallel()
	const perDay, records = 10_000_000, 4096
	w := newWorld(t)
	var read string
	for _, line := range bobsLines(t) {
		if strings.Contains(line, `"id":"100611"`) && strings.Contains(line, `"operation":"read"`) {
			read = strings.Replace(line, `"id":"100611"`, `"id":"100612"`, 1) // which no frequency rule counts
		}
	}
	size := func(later time.Duration) float64 {
		t.Helper()
		w.clock.pass(later)
		w.retain(t, 1<<40)
		used, err := w.store.Size(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return float64(used) / records
	}
	for first := 0; first < records; first += 128 {
		batch := batchOf("alerts", "c", slices.Repeat([]string{read}, 128)...)
		for i, a := range batch.Alerts {
			w.clock.pass(24 * time.Hour / perDay)
			a.Key, a.Timestamp, a.Record.Time = alert.KeyOf(fmt.Append(nil, first+i)), w.clock.now(), w.clock.now()
			a.Record.RequestID = a.Key.String()[:36]
		}
		if result, err := w.Take(t.Context(), batch); err != nil || len(result.Decided) != 128 {
			t.Fatal(len(result.Decided), err)
		}
	}
	whole, deduped, rest := size(0), size(store.LookBack+time.Minute), size(store.DedupeWindow)
	brief, fingerprint := whole-deduped, deduped-rest
	const pruneEvery = 10 * time.Minute
	day := (brief*(store.LookBack+pruneEvery).Hours() + fingerprint*(store.DedupeWindow+pruneEvery).Hours()) * perDay / 24
	t.Logf("a brief takes %.0f bytes and a fingerprint %.0f, which makes %.0f MiB", brief, fingerprint, day/(1<<20))
	if limit := float64(config.Default().Store.MaxSize << 20); brief == 0 || fingerprint == 0 || day > limit*2/3 || rest*records > 512<<10 {
		t.Errorf("%.0f bytes of %.0f, and %.0f stay", day, limit, rest*records)
	}
}

// The rule rests while its first seal is under way, so at first nothing follows from the alert.
func TestTheDecisionIsKeptOfAnAlertThatSealsAfterAFailedSeal(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "rules.yml")
	const text = `rules: [{name: reader, when: 'rule.id == "100611"', severity: 15, action: seal, alone: true, cooldown: 1h}]`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, func(c *config.Config) { c.Decide.Rules = config.RuleSets{file} })
	w.handle(t, readAt("first", "bob", 39))
	plan := w.beginPlan(t)
	w.handle(t, w.routineReads("bob", incident.KeptFirst)...)
	left := w.handle(t, readAt("left", "bob", 40)).Decided[0]
	w.endPlan(t, plan, response.PlanFailed, w.clock.now())
	if w.decideLeft(t.Context()); len(w.intents(t)) != 1 {
		t.Fatalf("no seal follows: %+v", left.Decision)
	}
	if row, _, err := w.store.Reader().Find(t.Context(), left.Alert.ID); err != nil || row.Outcome != "decided" {
		t.Errorf("the alert is kept as %q: %v", row.Outcome, err)
	}
}

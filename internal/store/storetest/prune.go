package storetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

// ForgetAll takes steps until nothing older is left, and counts rows by their table.
func ForgetAll(t *testing.T, s DB, before time.Time) map[string]int {
	t.Helper()
	gone := make(map[string]int)
	for _, table := range store.Tables() {
		for n := store.PruneRows; n == store.PruneRows; {
			var err error
			if n, err = s.Prune(t.Context(), table, before); err != nil {
				t.Fatal(err)
			}
			gone[table] += n
		}
	}
	return gone
}

func testWhatIsDoneWithIsForgotten(t *testing.T, open Open) {
	s := open(t)
	old := CommitOf("old")
	if err := s.Commit(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	plan := planOf(old.Intents[0], "plan-old")
	begin(t, s, plan)
	end(t, s, plan, "closed")
	sent(t, s, now, "event-old", "event-plan-old", "event-plan-old-closed")
	seen(t, s, "event-old", "event-plan-old", "event-plan-old-closed")

	if err := s.Outbox("chat").KeepThread(t.Context(), "inc-old", "171.5", now); err != nil {
		t.Fatal(err)
	}

	nothing := map[string]int{
		"trail": 0, "handled": 0, "alerts": 0, "outbox": 0, "approvals": 0, "incidents": 0, "plans": 0, "intents": 0,
		"memories": 0, "told": 0, "offspring": 0, "uses": 0, "disabled": 0, "places": 0, "asks": 0, "tallies": 0,
		"usage": 0, "usage_identities": 0, "usage_spans": 0,
		"secret_histories": 0, "secret_fingerprints": 0, "token_fingerprints": 0, "rekeyings": 0,
	}
	if gone := ForgetAll(t, s, now); cmp.Diff(gone, nothing) != "" {
		t.Fatalf("what is no older than the time was forgotten: %v", gone)
	}
	want := map[string]int{
		"trail": 0, "handled": 1, "alerts": 1, "outbox": 3, "approvals": 1, "incidents": 1, "plans": 1, "intents": 1,
		"memories": 1, "told": 1, "offspring": 1, "uses": 1, "disabled": 0, "places": 0, "asks": 0, "tallies": 0,
		"usage": 0, "usage_identities": 0, "usage_spans": 0,
		"secret_histories": 0, "secret_fingerprints": 0, "token_fingerprints": 0, "rekeyings": 0,
	}
	if diff := cmp.Diff(want, ForgetAll(t, s, now.Add(time.Second))); diff != "" {
		t.Error(diff)
	}
	left := Kept(t, s, "old")
	slices.Sort(left)
	if !slices.Equal(left, []string{"bookmark", "suspect"}) { // a suspect waits until it is judged
		t.Errorf("left: %v", left)
	}
}

func testNothingThatIsPendingIsForgotten(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "pending", "sent")
	sent(t, s, now, "sent")
	keepIntent(t, s, "int-waiting", "prod", 14, now)
	running := planOf(keepIntent(t, s, "int-running", "staging", 14, now), "plan-running")
	begin(t, s, running)
	for table, n := range ForgetAll(t, s, now.Add(365*24*time.Hour)) {
		if n != 0 {
			t.Errorf("%d rows of %s were forgotten", n, table)
		}
	}
	for _, id := range []string{"pending", "sent"} {
		if state := stateOf(t, s, id); !strings.HasPrefix(state, id) {
			t.Errorf("event %s is %s", id, state)
		}
	}
	if _, ok := NextIntent(t, s.Store, "prod", escalation.Seal); !ok {
		t.Error("the waiting intent is gone")
	}
	if plans := RunningPlans(t, s.Store); len(plans) != 1 {
		t.Errorf("running plans: %v", plans)
	}
}

// An alert whose own time is long past, or cannot be read, may come a second time as soon as any other.
func testAgeIsWhenAnAlertWasHandled(t *testing.T, open Open) {
	s := open(t)
	err := s.Commit(t.Context(), store.Commit{At: now, Alerts: []store.Alert{
		{Key: keyOf("a year old"), At: now.Add(-365 * 24 * time.Hour)}, {Key: keyOf("without a time")},
	}})
	if err != nil {
		t.Fatal(err)
	}
	ForgetAll(t, s, now.Add(-48*time.Hour))
	both := append(dated(now.Add(-365*24*time.Hour), keyOf("a year old")), dated(time.Time{}, keyOf("without a time"))...)
	if known, err := s.Known(t.Context(), both); len(known) != 2 || err != nil {
		t.Errorf("known: %v, %v", known, err)
	}
}

func testForgettingGoesInSmallSteps(t *testing.T, open Open) {
	s := open(t)
	for i := range 2 {
		c := store.Commit{At: now.Add(time.Duration(i) * time.Second)}
		for j := range store.PruneRows {
			c.Alerts = append(c.Alerts, store.Alert{Key: keyOf(fmt.Sprint(i, j))})
		}
		if err := s.Commit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	later := now.Add(time.Hour)
	n, err := s.Prune(t.Context(), "handled", later)
	if n != store.PruneRows || err != nil {
		t.Fatalf("the first step took %d: %v", n, err)
	}
	first, second := keyOf(fmt.Sprint(0, 0)), keyOf(fmt.Sprint(1, 0))
	if known, err := s.Known(t.Context(), dated(time.Time{}, first, second)); known[first] || !known[second] || err != nil {
		t.Errorf("%v, %v: the oldest go first", known, err)
	}
	if gone := ForgetAll(t, s, later); gone["handled"] != store.PruneRows {
		t.Errorf("the rest: %v", gone)
	}
	if _, err := s.Prune(t.Context(), "bookmarks", later); err == nil {
		t.Error("bookmarks are not forgotten")
	}
}

func testBacklogCountsWhatWaits(t *testing.T, open Open) {
	s := open(t)
	empty, err := s.Backlog(t.Context())
	if err != nil || empty.Bytes <= 0 {
		t.Fatalf("%+v, %v", empty, err)
	}
	if diff := cmp.Diff(store.Backlog{Bytes: empty.Bytes}, empty); diff != "" {
		t.Error(diff)
	}
	KeepEvents(t, s, now, "p1")
	KeepEvents(t, s, now.Add(time.Second), "p2", "s1", "seen", "bad")
	sent(t, s, now.Add(time.Minute), "s1", "seen", "bad")
	seen(t, s, "seen")
	if err := s.Outbox(event.Analysisd).MarkLost(t.Context(), "bad", event.LossUnseen); err != nil {
		t.Fatal(err)
	}
	elsewhere := store.Commit{At: now.Add(time.Minute), Events: []event.Message{{Destination: "other", EventID: "p1", Body: []byte("{}")}}}
	if err := s.Commit(t.Context(), elsewhere); err != nil {
		t.Fatal(err)
	}
	keepIntent(t, s, "int-w", "a", 14, now)
	begin(t, s, planOf(keepIntent(t, s, "int-r", "b", 14, now), "plan-r"))
	got, err := s.Backlog(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := store.Backlog{
		Events: map[event.Destination]event.Queue{
			event.Analysisd: {Pending: 3, OldestPending: now, Sent: 1, OldestSent: now.Add(time.Second), Faults: 1, NewestFault: now.Add(time.Second)},
			"other":         {Pending: 1, OldestPending: now.Add(time.Minute)},
		},
		Waiting: 1, OldestWaiting: now, Running: 1, OldestRunning: now, Bytes: got.Bytes,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

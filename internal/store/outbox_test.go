package store

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
)

var _ publish.Outbox = Outbox{}

func keepEvents(t testing.TB, s *Store, at time.Time, ids ...string) {
	t.Helper()
	c := Commit{At: at}
	for _, id := range ids {
		c.Events = append(c.Events, event.Message{Destination: event.Analysisd, EventID: id, Body: []byte("{" + id + "}")})
	}
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func dueIDs(t *testing.T, s *Store, at time.Time, limit int) string {
	t.Helper()
	rows, err := s.Outbox(event.Analysisd).Due(t.Context(), at, limit)
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, row := range rows {
		ids = append(ids, row.EventID)
	}
	return strings.Join(ids, " ")
}

func sent(t *testing.T, s *Store, at time.Time, ids ...string) {
	t.Helper()
	if err := s.Outbox(event.Analysisd).MarkSent(t.Context(), ids, at, at.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
}

func seen(t *testing.T, s *Store, ids ...string) {
	t.Helper()
	if err := s.Commit(t.Context(), Commit{At: now, Seen: ids}); err != nil {
		t.Fatal(err)
	}
}

func stateOf(t *testing.T, s *Store, id string) string {
	t.Helper()
	var state, fault string
	var attempts int
	err := s.reader.QueryRowContext(t.Context(), `SELECT state, attempts, fault FROM outbox WHERE event_id=$1`, id).Scan(&state, &attempts, &fault)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(fmt.Sprintf("%s %d %s", state, attempts, fault))
}

func TestEventsAreDueInTheOrderInWhichTheyWereKept(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	keepEvents(t, s, now, "z", "y")
	keepEvents(t, s, now, "x")
	keepEvents(t, s, now.Add(-time.Hour), "w") // the clock was set back
	if got := dueIDs(t, s, now, 10); got != "z y x w" {
		t.Errorf("due: %s", got)
	}
	if got := dueIDs(t, s, now.Add(-2*time.Hour), 2); got != "z y" {
		t.Errorf("with the clock set back further, at most two: %s", got)
	}
	rows, err := s.Outbox(event.Analysisd).Due(t.Context(), now, 1)
	if err != nil {
		t.Fatal(err)
	}
	if r := rows[0]; r.EventID != "z" || string(r.Body) != "{z}" || r.Attempts != 0 {
		t.Errorf("row %+v", r)
	}
}

func TestTheOrderHoldsAcrossAReopening(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	keepEvents(t, s, now, "b", "a")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = openIn(t, dir)
	keepEvents(t, s, now.Add(-time.Hour), "0")
	if got := dueIDs(t, s, now, 10); got != "b a 0" {
		t.Errorf("due: %s", got)
	}
}

func TestASentEventWaitsForItsEchoAndIsDueAgain(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	keepEvents(t, s, now, "a", "b")
	sent(t, s, now, "a")
	if got := dueIDs(t, s, now.Add(59*time.Second), 10); got != "b" {
		t.Errorf("while a waits: %s", got)
	}
	if got := dueIDs(t, s, now.Add(time.Minute), 10); got != "b a" {
		t.Errorf("when a has waited: %s", got)
	}
	sent(t, s, now.Add(time.Minute), "a")
	if got := stateOf(t, s, "a"); got != "sent 2" {
		t.Errorf("a: %s", got)
	}
}

func TestAnEventThatSurelyDidNotLeaveKeepsItsPlace(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	keepEvents(t, s, now, "a", "b", "c")
	sent(t, s, now, "a", "b")
	if err := s.Outbox(event.Analysisd).MarkUnsent(t.Context(), []string{"a", "b"}); err != nil {
		t.Fatal(err)
	}
	if got := dueIDs(t, s, now, 10); got != "a b c" {
		t.Errorf("due: %s", got)
	}
	if got := stateOf(t, s, "a"); got != "pending 0" {
		t.Errorf("a: %s", got)
	}
}

func TestASeenEventStaysSeen(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	ctx := t.Context()
	keepEvents(t, s, now, "a")
	sent(t, s, now, "a")
	seen(t, s, "a", "not one of ours")
	// What the publisher, which did not know it yet, still says about the event:
	sent(t, s, now, "a")
	if err := s.Outbox(event.Analysisd).MarkUnsent(ctx, []string{"a"}); err != nil {
		t.Fatal(err)
	}
	if err := s.Outbox(event.Analysisd).MarkLost(ctx, "a", event.LossUnseen); err != nil {
		t.Fatal(err)
	}
	keepEvents(t, s, now, "a") // and its alert, handled again
	if got := stateOf(t, s, "a"); got != "seen 1" {
		t.Errorf("a: %s", got)
	}
	if got := dueIDs(t, s, now.Add(24*time.Hour), 10); got != "" {
		t.Errorf("due: %s", got)
	}
}

// Anybody may write a line with an event's id into a log; before the event left, that proves nothing.
func TestAnEventThatNeverLeftIsNotSeen(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	keepEvents(t, s, now, "a")
	seen(t, s, "a")
	if got := stateOf(t, s, "a"); got != "pending 0" {
		t.Errorf("a: %s", got)
	}
	if got := dueIDs(t, s, now, 10); got != "a" {
		t.Errorf("due: %s", got)
	}
}

func TestAFaultEndsAnEventUntilItIsSeenAfterAll(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	keepEvents(t, s, now, "a")
	sent(t, s, now, "a")
	if err := s.Outbox(event.Analysisd).MarkLost(t.Context(), "a", event.LossUnseen); err != nil {
		t.Fatal(err)
	}
	if got := dueIDs(t, s, now.Add(24*time.Hour), 10); got != "" {
		t.Errorf("due: %s", got)
	}
	if got := stateOf(t, s, "a"); got != "fault 1 never-seen" {
		t.Errorf("a: %s", got)
	}
	seen(t, s, "a")
	if got := stateOf(t, s, "a"); got != "seen 1 never-seen" {
		t.Errorf("a: %s", got)
	}
}

// However many events there are, those that wait are found without scanning the others, and the next ones without
// sorting.
func TestWhatWaitsIsFoundByTheIndex(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	for query, args := range map[string][]any{selectDue: {"analysisd", 1, 1}, countOnTheWay: nil} {
		plan, err := list(t.Context(), s, "the plan", func(detail *string) []any { return []any{new(int), new(int), new(int), detail} }, `EXPLAIN QUERY PLAN `+query, args...)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(plan, func(step string) bool { return strings.Contains(step, "outbox_due") }) ||
			slices.ContainsFunc(plan, func(step string) bool { return strings.Contains(step, "TEMP B-TREE") }) {
			t.Errorf("%s: plan %q", query, plan)
		}
	}
}

// What becomes of an event at one destination changes nothing for another.
func TestDestinationsDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	ctx := t.Context()
	const other event.Destination = "other"
	events := []event.Message{
		{Destination: event.Analysisd, EventID: "a", Body: []byte("for analysisd")},
		{Destination: other, EventID: "a", Body: []byte("for the other")},
	}
	if err := s.Commit(ctx, Commit{At: now, Events: events}); err != nil {
		t.Fatal(err)
	}
	sent(t, s, now, "a")
	if err := s.Outbox(event.Analysisd).MarkArrived(ctx, []string{"a"}, now); err != nil {
		t.Fatal(err)
	}
	if rows, err := s.Prune(ctx, "outbox", now.Add(time.Hour)); rows != 1 || err != nil {
		t.Errorf("forgotten: %d rows, %v", rows, err)
	}
	rows, err := s.Outbox(other).Due(ctx, now, 10)
	if diff := cmp.Diff([]event.Row{{EventID: "a", Body: []byte("for the other"), Created: now}}, rows); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
}

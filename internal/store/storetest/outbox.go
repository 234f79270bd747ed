package storetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

func KeepEvents(t testing.TB, s DB, at time.Time, ids ...string) {
	t.Helper()
	c := store.Commit{At: at}
	for _, id := range ids {
		c.Events = append(c.Events, event.Message{Destination: event.Analysisd, EventID: id, Body: []byte("{" + id + "}")})
	}
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func DueIDs(t *testing.T, s DB, at time.Time, limit int) string {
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

func sent(t *testing.T, s DB, at time.Time, ids ...string) {
	t.Helper()
	if err := s.Outbox(event.Analysisd).MarkSent(t.Context(), ids, at, at.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
}

func seen(t *testing.T, s DB, ids ...string) {
	t.Helper()
	if err := s.Commit(t.Context(), store.Commit{At: now, Seen: ids}); err != nil {
		t.Fatal(err)
	}
}

func stateOf(t *testing.T, s DB, id string) string {
	t.Helper()
	var state, fault string
	var attempts int
	err := s.SQL.QueryRowContext(t.Context(), `SELECT state, attempts, fault FROM outbox WHERE event_id=$1`, id).Scan(&state, &attempts, &fault)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(fmt.Sprintf("%s %d %s", state, attempts, fault))
}

func testEventsAreDueInTheOrderInWhichTheyWereKept(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "z", "y")
	KeepEvents(t, s, now, "x")
	KeepEvents(t, s, now.Add(-time.Hour), "w") // the clock was set back
	if got := DueIDs(t, s, now, 10); got != "z y x w" {
		t.Errorf("due: %s", got)
	}
	if got := DueIDs(t, s, now.Add(-2*time.Hour), 2); got != "z y" {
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

func testTheOrderHoldsAcrossAReopening(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "b", "a")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = s.Reopen(t)
	KeepEvents(t, s, now.Add(-time.Hour), "0")
	if got := DueIDs(t, s, now, 10); got != "b a 0" {
		t.Errorf("due: %s", got)
	}
}

func testASentEventWaitsForItsEchoAndIsDueAgain(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "a", "b")
	sent(t, s, now, "a")
	if got := DueIDs(t, s, now.Add(59*time.Second), 10); got != "b" {
		t.Errorf("while a waits: %s", got)
	}
	if got := DueIDs(t, s, now.Add(time.Minute), 10); got != "b a" {
		t.Errorf("when a has waited: %s", got)
	}
	sent(t, s, now.Add(time.Minute), "a")
	if got := stateOf(t, s, "a"); got != "sent 2" {
		t.Errorf("a: %s", got)
	}
}

func testAnEventThatSurelyDidNotLeaveKeepsItsPlace(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "a", "b", "c")
	sent(t, s, now, "a", "b")
	if err := s.Outbox(event.Analysisd).MarkUnsent(t.Context(), []string{"a", "b"}); err != nil {
		t.Fatal(err)
	}
	if got := DueIDs(t, s, now, 10); got != "a b c" {
		t.Errorf("due: %s", got)
	}
	if got := stateOf(t, s, "a"); got != "pending 0" {
		t.Errorf("a: %s", got)
	}
}

func testASeenEventStaysSeen(t *testing.T, open Open) {
	s := open(t)
	ctx := t.Context()
	KeepEvents(t, s, now, "a")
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
	KeepEvents(t, s, now, "a") // and its alert, handled again
	if got := stateOf(t, s, "a"); got != "seen 1" {
		t.Errorf("a: %s", got)
	}
	if got := DueIDs(t, s, now.Add(24*time.Hour), 10); got != "" {
		t.Errorf("due: %s", got)
	}
}

// Anybody may write a line with an event's id into a log; before the event left, that proves nothing.
func testAnEventThatNeverLeftIsNotSeen(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "a")
	seen(t, s, "a")
	if got := stateOf(t, s, "a"); got != "pending 0" {
		t.Errorf("a: %s", got)
	}
	if got := DueIDs(t, s, now, 10); got != "a" {
		t.Errorf("due: %s", got)
	}
}

func testAFaultEndsAnEventUntilItIsSeenAfterAll(t *testing.T, open Open) {
	s := open(t)
	KeepEvents(t, s, now, "a")
	sent(t, s, now, "a")
	if err := s.Outbox(event.Analysisd).MarkLost(t.Context(), "a", event.LossUnseen); err != nil {
		t.Fatal(err)
	}
	if got := DueIDs(t, s, now.Add(24*time.Hour), 10); got != "" {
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

// What becomes of an event at one destination changes nothing for another.
func testDestinationsDoNotWaitForEachOther(t *testing.T, open Open) {
	s := open(t)
	ctx := t.Context()
	const other event.Destination = "other"
	events := []event.Message{
		{Destination: event.Analysisd, EventID: "a", Body: []byte("for analysisd")},
		{Destination: other, EventID: "a", Body: []byte("for the other")},
	}
	if err := s.Commit(ctx, store.Commit{At: now, Events: events}); err != nil {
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

// People are told in the same transaction as Wazuh, and of what becomes of the incidents that they were told of.
func testEventsGoToOtherDestinationsToo(t *testing.T, open Open) {
	s := open(t)
	s.Route([]event.Route{{To: "chat", Level: 12}, {To: "siem"}})
	put := func(e event.Event) {
		t.Helper()
		m, err := event.MessageFor(event.Analysisd, e)
		if err := errors.Join(err, s.Commit(t.Context(), store.Commit{At: now, Events: []event.Message{m, m}})); err != nil {
			t.Fatal(err)
		}
	}
	put(event.Event{Kind: event.KindClosed, ID: "unknown to the chat", Incident: "inc-2"})
	put(event.Event{Kind: event.KindEnriched, ID: "grave", Level: 12, Incident: "inc-1"})
	put(event.Event{Kind: event.KindEnriched, ID: "small", Level: 5, Incident: "inc-1"})
	put(event.Event{Kind: event.KindClosed, ID: "verdict", Incident: "inc-1"})
	for to, want := range map[event.Destination][]string{
		event.Analysisd: {"unknown to the chat", "grave", "small", "verdict"}, "siem": {"unknown to the chat", "grave", "small", "verdict"}, "chat": {"grave", "verdict"},
	} {
		rows, err := s.Outbox(to).Due(t.Context(), now, 10)
		var ids []string
		for _, row := range rows {
			ids = append(ids, row.EventID)
		}
		if !slices.Equal(ids, want) || err != nil || !rows[0].Created.Equal(now) || len(rows[0].Body) == 0 {
			t.Errorf("%s gets %q, want %q (%v)", to, ids, want, err)
		}
	}
	chat := s.Outbox("chat")
	before, err := chat.Thread(t.Context(), "inc-1")
	if err := errors.Join(err, chat.KeepThread(t.Context(), "inc-1", "171.5", now)); err != nil || before != "" {
		t.Fatalf("%q, %v", before, err)
	}
	put(event.Event{Kind: event.KindEnriched, ID: "more", Level: 12, Incident: "inc-1"})
	if thread, err := chat.Thread(t.Context(), "inc-1"); thread != "171.5" || err != nil {
		t.Errorf("thread %q, %v", thread, err)
	}
}

func testADestinationKeepsTheNewestEventsOfABoundedTime(t *testing.T, open Open) {
	s := open(t)
	for i, id := range []string{"a", "b", "c", "d"} {
		c := store.Commit{At: now.Add(time.Duration(i) * time.Minute), Events: []event.Message{{Destination: "chat", EventID: id, Body: []byte("{}")}, {Destination: "siem", EventID: id, Body: []byte("{}")}}}
		if err := s.Commit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	chat := s.Outbox("chat")
	for _, c := range []struct {
		before     time.Time
		most       int
		late, over int
	}{{now, 4, 0, 0}, {now.Add(time.Minute), 2, 1, 1}, {now.Add(time.Hour), 2, 2, 0}, {now.Add(time.Hour), 2, 0, 0}} {
		if late, over, err := chat.GiveUp(t.Context(), c.before, c.most); late != c.late || over != c.over || err != nil {
			t.Errorf("%+v: %d late, %d over, %v", c, late, over, err)
		}
	}
	if b, err := s.Backlog(t.Context()); b.Events["chat"].Faults != 4 || b.Events["siem"].Pending != 4 || err != nil {
		t.Errorf("%+v, %v", b.Events, err)
	}
	if n, err := s.GiveUpOthers(t.Context(), []event.Destination{event.Analysisd, "chat"}); n != 4 || err != nil {
		t.Errorf("%d events of a destination that there is no more, %v", n, err)
	}
}

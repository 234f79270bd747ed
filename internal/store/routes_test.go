package store

import (
	"errors"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/event"
)

// People are told in the same transaction as Wazuh, and of what becomes of the incidents that they were told of.
func TestEventsGoToOtherDestinationsToo(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	s.Route([]event.Route{{To: "chat", Level: 12}, {To: "siem"}})
	put := func(e event.Event) {
		t.Helper()
		m, err := event.MessageFor(event.Analysisd, e)
		if err := errors.Join(err, s.Commit(t.Context(), Commit{At: now, Events: []event.Message{m, m}})); err != nil {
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

func TestADestinationKeepsTheNewestEventsOfABoundedTime(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	for i, id := range []string{"a", "b", "c", "d"} {
		c := Commit{At: now.Add(time.Duration(i) * time.Minute), Events: []event.Message{{Destination: "chat", EventID: id, Body: []byte("{}")}, {Destination: "siem", EventID: id, Body: []byte("{}")}}}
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

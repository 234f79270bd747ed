package storetest

import (
	"testing"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

func historyOf(t *testing.T, s DB) store.History {
	t.Helper()
	h, err := s.History(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// Each transaction counts, so that a copy that is put back is seen to be older.
func testTheStoreCountsItsWrites(t *testing.T, open Open) {
	s := open(t)
	if h := historyOf(t, s); h != (store.History{Writes: h.Writes}) {
		t.Errorf("a new store has the history %+v", h)
	}
	was := historyOf(t, s).Writes
	if err := s.Commit(t.Context(), CommitOf("a")); err != nil {
		t.Fatal(err)
	}
	sent(t, s, now, "event-a")
	h := historyOf(t, s)
	if h.Writes != was+2 || !h.Used || h.Place != "mark-a" {
		t.Errorf("after two more writes: %+v", h)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if again := historyOf(t, s.Reopen(t)); again != h {
		t.Errorf("after a restart: %+v, want %+v", again, h)
	}
}

func testAStoreBeginsAnew(t *testing.T, open Open) {
	for name, c := range map[string]struct {
		begin store.Beginning
		place string
		due   string // a second later
	}{
		"a copy":       {store.Beginning{ResetCursors: true, History: store.History{Store: "s", Writes: 100, Place: "new"}}, "new", "told"},
		"maybe a copy": {store.Beginning{MaybePublished: true, History: store.History{Store: "s", Writes: 100}}, "mark-b", "told event-b"},
		"no copy":      {store.Beginning{History: store.History{Store: "s", Writes: 100}}, "mark-b", "event-b told"},
	} {
		t.Run(name, func(t *testing.T) {
			s := open(t)
			if err := s.Commit(t.Context(), CommitOf("b")); err != nil {
				t.Fatal(err)
			}
			c.begin.At, c.begin.Began, c.begin.Forgotten = now, now, now
			c.begin.Events = []event.Message{{Destination: event.Analysisd, EventID: "told", Kind: "store", Body: []byte("{}")}}
			if err := s.Begin(t.Context(), c.begin); err != nil {
				t.Fatal(err)
			}
			h := historyOf(t, s)
			if h.Place != c.place || h.Store != "s" || h.Writes != 101 || !h.Began.Equal(now) || !h.Forgotten.Equal(now) {
				t.Errorf("the history is %+v", h)
			}
			if got := DueIDs(t, s, now.Add(time.Second), 9); got != c.due {
				t.Errorf("due: %s, want %s", got, c.due)
			}
		})
	}
}

// An event that an earlier process may have published is sent only if it is not met until then.
func testAnEventThatMayHaveBeenPublishedIsAwaited(t *testing.T, open Open) {
	s := open(t)
	events := []event.Message{{Destination: event.Analysisd, EventID: "met", Await: now, Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "not", Await: now, Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "new", Body: []byte("{}")}}
	if err := s.Commit(t.Context(), store.Commit{At: now, Events: events}); err != nil {
		t.Fatal(err)
	}
	seen(t, s, "met", "new") // nobody can have met the new one
	if got := DueIDs(t, s, now.Add(-time.Second), 9); got != "new" {
		t.Errorf("due before: %s", got)
	}
	if got := DueIDs(t, s, now, 9); got != "new not" {
		t.Errorf("due then: %s", got)
	}
}

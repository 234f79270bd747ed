package store

import (
	"testing"
	"time"

	"custom-vault/internal/domain/event"
)

func historyOf(t *testing.T, s *Store) History {
	t.Helper()
	h, err := s.History(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// Each transaction counts, so that a copy that is put back is seen to be older.
func TestTheStoreCountsItsWrites(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	if h := historyOf(t, s); h != (History{Writes: h.Writes}) {
		t.Errorf("a new store has the history %+v", h)
	}
	was, counted := historyOf(t, s).Writes, s.Writes()
	if err := s.Commit(t.Context(), commitOf("a")); err != nil {
		t.Fatal(err)
	}
	sent(t, s, now, "event-a")
	h := historyOf(t, s)
	if h.Writes != was+2 || s.Writes() != counted+2 || !h.Used || h.Place != "mark-a" {
		t.Errorf("after two more writes: %+v, %d", h, s.Writes())
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if again := historyOf(t, openIn(t, dir)); again != h {
		t.Errorf("after a restart: %+v, want %+v", again, h)
	}
}

func TestAStoreBeginsAnew(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		begin Beginning
		place string
		due   string // a second later
	}{
		"a copy":       {Beginning{Instead: true, History: History{Store: "s", Writes: 100, Place: "new"}}, "new", "told"},
		"maybe a copy": {Beginning{Doubt: true, History: History{Store: "s", Writes: 100}}, "mark-b", "told event-b"},
		"no copy":      {Beginning{History: History{Store: "s", Writes: 100}}, "mark-b", "event-b told"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := openIn(t, folder(t))
			if err := s.Commit(t.Context(), commitOf("b")); err != nil {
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
			if got := dueIDs(t, s, now.Add(time.Second), 9); got != c.due {
				t.Errorf("due: %s, want %s", got, c.due)
			}
		})
	}
}

// An event that an earlier process may have published is sent only if it is not met until then.
func TestAnEventThatMayHaveBeenPublishedIsAwaited(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	events := []event.Message{{Destination: event.Analysisd, EventID: "met", Await: now, Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "not", Await: now, Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "new", Body: []byte("{}")}}
	if err := s.Commit(t.Context(), Commit{At: now, Events: events}); err != nil {
		t.Fatal(err)
	}
	seen(t, s, "met", "new") // nobody can have met the new one
	if got := dueIDs(t, s, now.Add(-time.Second), 9); got != "new" {
		t.Errorf("due before: %s", got)
	}
	if got := dueIDs(t, s, now, 9); got != "new not" {
		t.Errorf("due then: %s", got)
	}
}

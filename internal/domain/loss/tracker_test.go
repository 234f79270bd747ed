package loss

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

var start = time.Date(2026, 12, 25, 22, 15, 0, 0, time.UTC)

func feed(t *Tracker, n int, record alert.Record) {
	for i := range n {
		r := record
		if !r.Cut {
			r.RequestID = strconv.Itoa(i)
		}
		t.Record("prod", &alert.Alert{Timestamp: start, Agent: alert.Agent{ID: "001"}, Record: &r}, start)
	}
}

func TestResponsesWithoutTheirRequestsAreALoss(t *testing.T) {
	t.Parallel()
	request, response := alert.Record{Type: "request"}, alert.Record{Type: "response"}
	for name, c := range map[string]struct {
		play func(*Tracker)
		lost int
	}{
		"pairs":                       {func(t *Tracker) { feed(t, 9, request); feed(t, 9, response) }, 0},
		"swapped by analysisd":        {func(t *Tracker) { feed(t, 9, response); feed(t, 9, request) }, 0},
		"two devices":                 {func(t *Tracker) { feed(t, 9, request); feed(t, 9, response); feed(t, 9, response) }, 0},
		"requests that were cut":      {func(t *Tracker) { feed(t, 9, alert.Record{Cut: true}); feed(t, 9, response) }, 0},
		"refused by a standby":        {func(t *Tracker) { feed(t, 9, alert.Record{Type: "response", Error: "please forward"}) }, 0},
		"requests before a restart":   {func(t *Tracker) { t.Resume(nil); feed(t, 9, response) }, 0},
		"dropped right after a start": {func(t *Tracker) { t.Resume(nil); feed(t, 1, request); feed(t, 9, response) }, 8},
		"dropped requests":            {func(t *Tracker) { feed(t, 4, request); feed(t, 9, response) }, 5},
	} {
		tracker := NewTracker()
		c.play(tracker)
		if early := tracker.Settle(start.Add(time.Second)); len(early) > 0 {
			t.Errorf("%s: before the requests could come: %v", name, early)
		}
		lost := 0
		for _, l := range tracker.Settle(start.Add(grace)) {
			lost += l.Responses
		}
		if known := tracker.Between("prod", start, start); lost != c.lost || len(known) != min(c.lost, 1) {
			t.Errorf("%s: %d lost, %v", name, lost, known)
		}
	}
}

// The line is one of a real Wazuh 4.14.7.
func TestAFullBufferIsALossUntilItIsNormalAgain(t *testing.T) {
	t.Parallel()
	line := []byte(`{"timestamp":"2026-12-25T22:15:28.590+0000","rule":{"level":9,"id":"203","groups":["wazuh","agent_flooding"]},"agent":{"id":"001","name":"n1"},` +
		`"full_log":"wazuh: Agent buffer: 'full'.","decoder":{"parent":"wazuh","name":"wazuh"},"data":{"level":"full"},"location":"wazuh-agent"}`)
	_, err := alert.Parse(line)
	full, ok := errors.AsType[alert.Buffer](err)
	if !ok || !alert.MayConcern(line) {
		t.Fatal(err)
	}
	tracker, normal := NewTracker(), full.At.Add(20*time.Minute)
	tracker.Buffer("prod", full)
	tracker.Buffer("prod", alert.Buffer{Agent: "001", At: normal})
	if got := tracker.Settle(normal); len(got) != 1 || !got[0].From.Equal(full.At) || !got[0].Until.Equal(normal) {
		t.Errorf("%v", got)
	}
	if got := tracker.Between("prod", normal.Add(2*margin), normal.Add(time.Hour)); len(got) > 0 {
		t.Errorf("afterwards: %v", got)
	}
}

func TestAResponseAloneIsNoLossWhereRequestsHaveNoAlerts(t *testing.T) {
	t.Parallel()
	for group, want := range map[string]int{alert.GroupVault: 1, alert.GroupBusy: 0} {
		tracker, at := NewTracker(), time.Now()
		for _, id := range []string{"a", "b", "c"} {
			record := &alert.Record{Type: "response", RequestID: id}
			tracker.Record("prod", &alert.Alert{Timestamp: at, Rule: alert.Rule{Groups: []string{group}}, Record: record}, at)
		}
		if found := tracker.Settle(at.Add(time.Minute)); len(found) != want {
			t.Errorf("%s: %v", group, found)
		}
	}
}

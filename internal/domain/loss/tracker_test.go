package loss

import (
	"errors"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

var start = time.Date(2026, 12, 25, 22, 15, 0, 0, time.UTC)

// site is ten minutes of an agent that reads its file every 2 s, and renews its statistics every minute. Trouble begins in second 200.
type site struct {
	perBatch                  int
	dropped, vanish, lateFor  int // lines, lines, seconds
	restart, resumes, rotates bool
	flood                     int
}

func (s site) play() (losses []Loss, reportedAt time.Time) {
	const trouble = 200
	tracker, stream := NewTracker(), Stream{"prod", "001", "/a.log"}
	tracker.Resume(nil, nil, start)
	live := Reading{Run: "first", Started: start, Resumes: s.resumes, QueueSize: 1024, Comparable: true}
	var published Reading
	due := make(map[int][]time.Time)
	for second := 1; second < 600; second++ {
		now := start.Add(time.Duration(second) * time.Second)
		lines := int64(s.perBatch * (1 - second%2))
		arrival := second
		if second >= trouble {
			arrival = max(second, trouble+s.lateFor)
		}
		if second == trouble {
			lines += int64(s.flood)
			live.Events += int64(s.dropped + s.vanish)
			live.Drops += int64(s.dropped)
		}
		for range lines {
			due[arrival] = append(due[arrival], now.Add(-time.Second))
		}
		live.Events += lines
		if second == trouble+1 && (s.restart || s.rotates) {
			live.Events, live.Drops = 0, 0
		}
		if second == trouble+1 && s.restart {
			live.Run, live.Started = "second", now
		}
		for _, written := range due[second] {
			a := &alert.Alert{Timestamp: now, Agent: alert.Agent{ID: "001"}, Location: "/a.log"}
			a.Record = &alert.Record{Type: "response", Time: written}
			tracker.Count("prod", a, now)
		}
		if second%60 == 0 {
			published, published.At = live, now
		}
		if second%20 == 10 && published.Run != "" {
			tracker.Observe(stream, published, now)
			tracker.Verify(stream, now, now, 20*time.Second)
		}
		if losses = tracker.Between("prod", start, now); len(losses) > 0 && reportedAt.IsZero() {
			reportedAt = now
		}
	}
	return losses, reportedAt
}

func TestGapsAreMeasured(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		site
		gap         bool
		least, most int64
	}{
		"responses alone":         {site: site{perBatch: 4}},
		"busy":                    {site: site{perBatch: 300}},
		"a backlog of 90 s":       {site: site{perBatch: 40, lateFor: 90}},
		"a restart that resumes":  {site: site{perBatch: 40, restart: true, resumes: true}},
		"a rotation":              {site: site{perBatch: 4, rotates: true}},
		"dropped on a busy site":  {site{perBatch: 300, dropped: 20}, true, 20, 20},
		"lost on the way":         {site{perBatch: 4, vanish: 20}, true, 5, 20},
		"lost before silence":     {site{vanish: 20}, true, 20, 20},
		"a restart that skips":    {site{perBatch: 4, restart: true}, true, 0, 0},
		"a restart in a flood":    {site{perBatch: 4, flood: 900, restart: true, resumes: true}, true, 0, 0},
		"drops before a rotation": {site{perBatch: 4, flood: 1024, dropped: 2220, rotates: true}, true, 0, 0},
	} {
		losses, reportedAt := c.play()
		if (len(losses) == 1) != c.gap || len(losses) > 1 {
			t.Errorf("%s: %v", name, losses)
		}
		at := start.Add(200 * time.Second)
		for _, l := range losses {
			covers := !l.From.After(at) && !l.Until.Before(at)
			if !covers || reportedAt.Sub(at) > 5*time.Minute || l.Records() < c.least || l.Records() > c.most {
				t.Errorf("%s: at %s: %v", name, reportedAt, l)
			}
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
	if got, _ := tracker.TakeChanges(); len(got) != 1 || !got[0].From.Equal(full.At) || !got[0].Until.Equal(normal) {
		t.Errorf("%v", got)
	}
	if got := tracker.Between("prod", normal.Add(2*margin), normal.Add(time.Hour)); len(got) > 0 {
		t.Errorf("afterwards: %v", got)
	}
}

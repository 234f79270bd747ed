package loss

import (
	"encoding/json"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

// traffic is an hour of a Vault whose agent renews its statistics every minute. Times are seconds since the start.
type traffic struct {
	perSecond      int  // requests
	busy           bool // the profile in which only responses make alerts
	ownRule        bool // every second response ends in a rule of the site's own
	slow           int  // requests that begin before the statistics of second 300, and take 30 s
	vanish         int  // requests of second 400 whose records are lost on the way
	stop, resume   int  // of the daemon
	killed, rotate bool // the daemon stores no counts; the file is rotated while the daemon is stopped
}

func (tr traffic) alertOf(kind string, number int, at time.Time) *alert.Alert {
	a := &alert.Alert{Timestamp: at, Agent: alert.Agent{ID: "001"}, Location: "/a.log", Record: &alert.Record{Type: kind, Time: at}}
	if tr.busy && (!tr.ownRule || number%2 == 0) {
		a.Rule.Groups = []string{alert.GroupBusy}
	}
	return a
}

// restarted is the tracker of the next process, which reads the meters from the store.
func restarted(t *testing.T, before *Tracker, withCounts bool, now time.Time) *Tracker {
	t.Helper()
	stored, err := json.Marshal(before.Meters(withCounts))
	if err != nil {
		t.Fatal(err)
	}
	var meters []Meter
	if err := json.Unmarshal(stored, &meters); err != nil {
		t.Fatal(err)
	}
	next := NewTracker()
	next.Resume(before.Between("prod", start, now), meters, now)
	return next
}

// recordsIn returns how many requests begin and end in a second.
func (tr traffic) recordsIn(second int) (requests, responses int) {
	switch second {
	case 295:
		return tr.perSecond + tr.slow, tr.perSecond
	case 325:
		return tr.perSecond, tr.perSecond + tr.slow
	case 1:
		return 1, 1
	}
	return tr.perSecond, tr.perSecond
}

func (tr traffic) play(t *testing.T) (tracker *Tracker, reportedAt int) {
	t.Helper()
	tracker, stream := NewTracker(), Stream{"prod", "001", "/a.log"}
	tracker.Resume(nil, nil, start)
	live := Reading{Run: "first", Started: start, Resumes: true, QueueSize: 220_000, Comparable: true}
	var published Reading
	var unread []*alert.Alert
	for second := 1; second <= 3600; second++ {
		now := start.Add(time.Duration(second) * time.Second)
		requests, responses := tr.recordsIn(second)
		live.Events += int64(requests + responses)
		for i := 0; i < requests && !tr.busy; i++ {
			unread = append(unread, tr.alertOf("request", i, now))
		}
		for i := range responses {
			unread = append(unread, tr.alertOf("response", i, now))
		}
		if second == 400 {
			live.Events += int64(2 * tr.vanish)
		}
		if tr.rotate && second == tr.stop+10 {
			live.Events = 0
		}
		if second%60 == 0 {
			published, published.At = live, now
		}
		if second >= tr.stop && second < tr.resume {
			continue
		}
		if second == tr.resume {
			tracker = restarted(t, tracker, !tr.killed, now)
		}
		for _, a := range unread {
			tracker.Count("prod", a, now)
		}
		unread = nil
		if second%20 == 10 && published.Run != "" {
			tracker.Observe(stream, published, now)
			tracker.Verify(stream, now, now, 20*time.Second)
		}
		if reportedAt == 0 && len(tracker.Between("prod", start, now)) > 0 {
			reportedAt = second
		}
	}
	return tracker, reportedAt
}

func TestOnlyLostRecordsAreAGap(t *testing.T) {
	t.Parallel()
	for name, tr := range map[string]traffic{
		"a clean restart":                   {perSecond: 5, stop: 350, resume: 360},
		"a stop of 40 minutes":              {perSecond: 5, stop: 350, resume: 2750},
		"a rotation during a stop":          {perSecond: 5, stop: 350, resume: 950, rotate: true},
		"a crash":                           {perSecond: 5, stop: 350, resume: 500, killed: true},
		"a loss during a clean stop":        {perSecond: 1, stop: 350, resume: 500, vanish: 10},
		"busy":                              {perSecond: 20, busy: true},
		"busy, and a clean restart":         {perSecond: 5, busy: true, stop: 350, resume: 500},
		"busy, and a rule of the site":      {perSecond: 2, busy: true, ownRule: true},
		"busy, and slow requests":           {perSecond: 1, busy: true, slow: 40},
		"busy, and a loss":                  {perSecond: 1, busy: true, vanish: 10},
		"busy, and a loss before a silence": {busy: true, vanish: 10},
	} {
		tracker, reportedAt := tr.play(t)
		end := start.Add(time.Hour)
		losses := tracker.Between("prod", start, end)
		if len(losses) != min(tr.vanish, 1) || reportedAt > 400+300 {
			t.Errorf("%s: in second %d: %v", name, reportedAt, losses)
		}
		if verified := tracker.Streams()[0].Verified; end.Sub(verified) > 3*time.Minute {
			t.Errorf("%s: verified only until %s", name, verified)
		}
	}
}

package incident

import (
	"slices"
	"testing"
	"time"
)

// An incident that goes on for two days, with something new each second, is told less than ten times.
func TestAnIncidentThatGrowsIsToldAtGrowingDistances(t *testing.T) {
	t.Parallel()
	var telling Reminder
	i := &Incident{ID: "a"}
	var told []time.Duration
	for after := time.Duration(0); after < 48*time.Hour; after += time.Second {
		i.Alerts++
		if telling.Due(i, now.Add(after)) {
			told = append(told, after)
		}
	}
	want := []time.Duration{0, time.Minute, 5 * time.Minute, 21 * time.Minute, 85 * time.Minute, 341 * time.Minute, 1365 * time.Minute, 2805 * time.Minute}
	if !slices.Equal(told, want) {
		t.Errorf("told after %v, want %v", told, want)
	}
}

func TestWhatHasNotGrownIsNotToldAgain(t *testing.T) {
	t.Parallel()
	var telling Reminder
	i := &Incident{ID: "a", Alerts: 1}
	for _, c := range []struct {
		alerts int
		after  time.Duration
		want   bool
	}{{1, 0, true}, {1, time.Hour, false}, {2, 2 * time.Hour, true}, {3, 2*time.Hour + time.Second, false}, {3, 3 * time.Hour, true}} {
		i.Alerts = c.alerts
		if got := telling.Due(i, now.Add(c.after)); got != c.want {
			t.Errorf("%d alerts after %s: %t", c.alerts, c.after, got)
		}
	}
	if !telling.Due(&Incident{ID: "b", Alerts: 3}, now.Add(3*time.Hour)) {
		t.Error("another incident is not told")
	}
}

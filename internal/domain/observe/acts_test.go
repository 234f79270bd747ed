package observe

import (
	"testing"
	"time"
)

func TestAVoidActGivesBackOnlyItsOwnPartOfTheBudget(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	for i, step := range []struct {
		subject     string
		fate        Fate
		open, after int
	}{{"bob", Void, 1, 0}, {"bob", Met, 1, 1}, {"bob", Void, 1, 1}, {"eve", Partly, 2, 2}} {
		f.Keep("prod", step.subject, start, nil, []Asked{{Rule: "r", At: start, Act: "revoke", Fate: Open, Goal: "g"}})
		open := f.Acts("prod", "revoke", start, time.Hour)
		f.Settle("g", step.fate)
		if after := f.Acts("prod", "revoke", start, time.Hour); open != step.open || after != step.after {
			t.Errorf("step %d: %d while it is open, then %d", i, open, after)
		}
	}
	f.Keep("prod", "joe", start, nil, []Asked{{Rule: "r", At: start, Act: "revoke", Fate: Open, Goal: "g"}})
	restarted := NewFindings()
	for _, kept := range f.TakeChanged() {
		restarted.Restore(kept)
	}
	if n := restarted.Acts("prod", "revoke", start, time.Hour); n != 3 || len(restarted.OpenGoals()) != 1 {
		t.Errorf("after a restart: %d, open %v", n, restarted.OpenGoals())
	}
	if n := f.Acts("prod", "revoke", start.AddDate(-1, 0, 0), time.Hour); n != 0 {
		t.Errorf("after the clock was set back by a year: %d", n)
	}
}

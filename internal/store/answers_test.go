package store

import (
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
)

func TestAnAnswerFromBeforeOrDuringAWriteIsNotUsedAfterIt(t *testing.T) {
	t.Parallel()
	var a answers
	reads := 0
	ask := func(when string, want int, meanwhile func()) {
		t.Helper()
		got, _ := remembered(&a, "question", now, func() (int, bool, error) { meanwhile(); reads++; return reads, true, nil })
		if got != want {
			t.Fatalf("%s: the answer is that of read %d, want %d", when, got, want)
		}
	}
	write, nothing := func() { a.suspend()() }, func() {}
	write()
	ask("a write overtakes the read", 1, write)
	ask("after that write", 2, nothing)
	ask("nothing has changed", 2, nothing)
	resume := a.suspend()
	write()
	ask("one of two writes has ended", 3, nothing)
	ask("the other one ends during the read", 4, resume)
	ask("after both", 5, nothing)
}

func TestGuardsSeeEachChangeOfPlansAndSilencesAtOnce(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	check := func(when string, at time.Time, waiting bool, used, silences int) {
		t.Helper()
		state, err := s.PlanState(t.Context(), "prod", escalation.Seal, at)
		if err != nil || state.Waiting != waiting || state.Used != used {
			t.Errorf("%s: %+v, %v", when, state, err)
		}
		if all, err := s.Silences(t.Context(), at); err != nil || len(all) != silences {
			t.Errorf("%s: %+v, %v", when, all, err)
		}
	}
	check("at first", now, false, 0, 0)
	intent := keepIntent(t, s, "i", "prod", 14, now)
	check("with an intent", now, true, 0, 0)
	begin(t, s, planOf(intent, "p"), 1)
	check("with its plan", now, false, 1, 0)
	if err := s.AddSilence(t.Context(), escalation.Silence{ID: "s", Begin: now, Until: now.Add(time.Hour)}, ledger.Entry{Kind: ledger.Silenced, At: now}); err != nil {
		t.Fatal(err)
	}
	check("with a silence", now, false, 1, 1)
	check("an hour later", now.Add(time.Hour), false, 0, 0)
	check("the clock is set back", now, false, 1, 1)
}

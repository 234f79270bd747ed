package observe

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func signal(rule string, severity int) []Signal {
	return []Signal{{Rule: rule, Row: "A1", Family: "A", Severity: severity}}
}

func TestWhatWasFoundIsRememberedForADay(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	f.Keep("prod", "bob", start, signal("x", 12), []Asked{{Rule: "x", At: start}})
	f.Keep("prod", "eve", start, signal("y", 9), nil)
	f.Keep("prod", "eve", start, signal("slight", grave-1), nil)
	f.Keep("other", "bob", start, signal("z", 15), nil)
	past := f.Of("prod", "bob", start.Add(time.Hour))
	if len(past.Signals) != 1 || past.Signals[0].Rule != "x" || past.Signals[0].Age != time.Hour || !past.Signals[0].Same || len(past.Asked) != 1 {
		t.Errorf("%+v", past)
	}
	if len(past.Around) != 2 || past.Around[0].Rule != "x" || past.Around[1].Rule != "y" || past.Around[1].Same {
		t.Errorf("around: %+v", past.Around)
	}
	if past := f.Of("prod", "bob", start.Add(Memory)); len(past.Signals)+len(past.Around)+len(past.Asked) != 0 {
		t.Errorf("a day later: %+v", past)
	}
	if past := f.Of("prod", "bob", start.Add(-time.Minute)); len(past.Signals) != 1 || past.Signals[0].Age != 0 {
		t.Errorf("to a record that came late: %+v", past)
	}
}

func TestWhatIsFoundAgainIsOneSignal(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	for i := range 100 {
		f.Keep("prod", "bob", start.Add(time.Duration(i)*time.Minute), signal("x", 12), nil)
	}
	if past := f.Of("prod", "bob", start.Add(100*time.Minute)); len(past.Signals) != 1 || past.Signals[0].Age != time.Minute || len(past.Around) != 1 {
		t.Errorf("%+v", past)
	}
}

func TestAnExcusedLineIsExcusedAfterARestart(t *testing.T) {
	t.Parallel()
	work := []Signal{{Rule: "record", Row: "A1", Severity: 14, Done: true, Excused: true}}
	f, restarted := NewFindings(), NewFindings()
	f.Keep("prod", "", start, []Signal{{Rule: "line", Row: "A1", Severity: 14, Done: true}}, nil)
	f.TakeChanged()
	f.Keep("prod", "job", start, work, nil)
	f.Keep("prod", "job", start.Add(2*echoWithin), work, nil)
	for _, kept := range f.TakeChanged() {
		restarted.Restore(kept)
	}
	if around := restarted.Of("prod", "bob", start.Add(3*echoWithin)).Around; len(around) != 2 || !around[0].Excused || !around[1].Excused {
		t.Errorf("%+v", around)
	}
}

func TestAnAttemptHidesNothingThatWasDone(t *testing.T) {
	t.Parallel()
	done := signal("x", 14)
	done[0].Done = true
	f := NewFindings()
	f.Keep("prod", "eve", start, done, nil)
	f.Keep("prod", "eve", start.Add(time.Second), signal("x", 14), nil)
	for i := range 100 {
		f.Keep("prod", fmt.Sprint("helper", i), start.Add(time.Minute), signal("x", 14), nil)
	}
	past := f.Of("prod", "eve", start.Add(2*time.Minute))
	if len(past.Signals) != 1 || !past.Signals[0].Done {
		t.Errorf("of eve: %+v", past.Signals)
	}
	if !slices.ContainsFunc(past.Around, func(s Signal) bool { return s.Done && s.Same }) || len(past.Around) > maxEach {
		t.Errorf("around: %+v", past.Around)
	}
	for i := range maxEach {
		f.Keep("prod", fmt.Sprint("other", i), start.Add(time.Minute), done, nil)
	}
	if past := f.Of("prod", "other0", start.Add(2*time.Minute)); !past.Around[0].Done || !past.Around[maxEach-1].Done {
		t.Errorf("attempts stay before what was done: %+v", past.Around)
	}
}

// A line of the server's log has no subject. Nobody may be accused because of it, and it counts for the cluster.
func TestWhatNobodyStandsBehindIsKnownToTheClusterOnly(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	f.Keep("prod", "", start, signal("x", 12), nil)
	if past := f.Of("prod", "", start); len(past.Signals) != 0 || len(past.Around) != 1 || past.Around[0].Same {
		t.Errorf("%+v", past)
	}
}

// Thousands of subjects drive out neither the one that goes on, nor what other rules have found at the cluster.
func TestAFloodOfSubjectsIsBounded(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	f.Keep("prod", "real", start, signal("real", 12), nil)
	for i := range maxAllKept + 1000 {
		f.Keep("prod", fmt.Sprint("flood", i), start, signal("flood", 15), nil)
		if i%50_000 == 0 {
			f.Keep("prod", "real", start, signal("real", 12), nil)
		}
	}
	past := f.Of("prod", "real", start)
	if len(past.Signals) != 1 || len(past.Around) != maxEach+1 || f.kept > maxAllKept || len(f.subjects) > maxAllKept {
		t.Errorf("%d signals, %d around, %d kept of %d subjects", len(past.Signals), len(past.Around), f.kept, len(f.subjects))
	}
}

func TestATokenInheritsWhatWasFoundOfItsMaker(t *testing.T) {
	t.Parallel()
	f := NewFindings()
	f.Keep("prod", "parent", start, signal("x", 12), nil)
	f.Inherit("prod", "child", "parent", start)
	f.Inherit("prod", "child", "nobody", start)
	if past := f.Of("prod", "child", start); len(past.Signals) != 1 || !past.Signals[0].Same {
		t.Errorf("%+v", past)
	}
}

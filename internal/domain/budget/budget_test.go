package budget

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

func callOf(actor, finding string) Call {
	return Call{Cluster: "prod", Incident: "inc-" + actor, Actor: actor, Finding: finding}
}

func TestOneActorTakesAQuarterWhateverItTries(t *testing.T) {
	var d Day
	for i := range 100 {
		d.Allow(callOf("eve", fmt.Sprint("rule ", i%30)), 20, noon)
	}
	if got, want := d.Status(20, noon), (Status{PerDay: 20, Used: 5, Held: 70}); got != want || d.Digests(noon.Add(time.Hour)) != nil {
		t.Errorf("%+v, want %+v and no digest about an incident that has called", got, want)
	}
	if !d.Allow(callOf("bob", "rule 1"), 20, noon) {
		t.Error("another actor's call is held back")
	}
	if tomorrow := noon.Add(12 * time.Hour); d.Status(20, tomorrow).Used != 0 || !d.Allow(callOf("eve", "rule 1"), 20, tomorrow) {
		t.Error("the next day has no budget of its own")
	}
}

func TestEachIncidentCallsOrIsInADigestWithinAnHour(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var d Day
		perDay, now := rapid.IntRange(1, 20).Draw(t, "budget"), noon
		untold, told := make(map[string]time.Time), make(map[string]bool)
		for range rapid.IntRange(1, 300).Draw(t, "steps") {
			c := callOf(fmt.Sprint(rapid.IntRange(0, 200).Draw(t, "actor")), fmt.Sprint(rapid.IntRange(0, 3).Draw(t, "finding")))
			if d.Allow(c, perDay, now) {
				told[c.Incident] = true
			} else if _, waits := untold[c.Incident]; !waits {
				untold[c.Incident] = now
			}
			now = now.Add(time.Duration(rapid.IntRange(0, 600).Draw(t, "seconds")) * time.Second)
			for _, digest := range d.Digests(now) {
				for _, c := range digest {
					told[c.Incident] = true
				}
			}
			for incident, since := range untold {
				if !told[incident] && now.Sub(since) >= time.Hour {
					t.Fatalf("%s is untold since %s", incident, now.Sub(since))
				}
			}
			if d.Used > perDay || len(d.Waiting) >= MaxDigest {
				t.Fatalf("%d of %d are used, and %d wait", d.Used, perDay, len(d.Waiting))
			}
		}
	})
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"v":1,"date":"2026-11-24","used":3,"waiting":[{"cluster":"prod"}]}`))
	f.Add([]byte(`{"v":2}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		d, _ := Read(text)
		d.Allow(callOf("bob", "rule"), 20, noon)
		if d.Digests(noon); d.V != version || d.Digests(noon) != nil {
			t.Errorf("%+v", d)
		}
	})
}

// A destination that takes only level 13 has not heard of an incident by a call of level 12.
func TestAHeldCallIsInADigestIfItIsGraverThanThoseAboutItsIncident(t *testing.T) {
	for _, c := range []struct{ first, second, digests int }{{12, 13, 1}, {13, 13, 0}, {13, 12, 0}} {
		var d Day
		call := callOf("eve", "rule")
		call.Level = c.first
		d.Allow(call, 1, noon)
		call.Level = c.second
		if allowed := d.Allow(call, 1, noon); allowed || len(d.Digests(noon.Add(time.Hour))) != c.digests {
			t.Errorf("level %d, then %d: allowed %t, or not %d digests", c.first, c.second, allowed, c.digests)
		}
	}
}

func TestAWorseStageOfAKnownIncidentPassesASpentBudget(t *testing.T) {
	var d Day
	call := callOf("eve", "rule")
	d.Allow(call, 1, noon)
	if d.Allow(call, 1, noon) {
		t.Fatal("the budget is not spent")
	}
	call.Escalates = true
	if !d.Allow(call, 1, noon) {
		t.Error("the worse stage is held back")
	}
}

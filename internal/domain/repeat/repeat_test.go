package repeat

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

var start = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

func try(actor string) Sighting {
	return Sighting{Key: Key{"prod", actor, "100613", "read secrets"}, Alert: "first", Level: 7, Marks: []string{"rule notable"}}
}

func TestNewsIsNeverARepeat(t *testing.T) {
	for name, change := range map[string]func(*Sighting){
		"a higher level":   func(s *Sighting) { s.Level++ },
		"another rule":     func(s *Sighting) { s.Marks = []string{"rule sweep"} },
		"an act":           func(s *Sighting) { s.Urgent = true },
		"another incident": func(s *Sighting) { s.Incident = "inc-2" },
		"another actor":    func(s *Sighting) { s.Actor = "eve" },
		"another deed":     func(s *Sighting) { s.Deed = "delete secrets" },
	} {
		f, next := NewFolder(), try("bob")
		change(&next)
		got := []bool{f.Fold(try("bob"), start), f.Fold(try("bob"), start), f.Fold(next, start)}
		if diff := cmp.Diff([]bool{false, true, false}, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestWhatGoesOnIsToldEverMoreSeldomAndWholeOnceADay(t *testing.T) {
	f := NewFolder()
	var events, summaries []int
	for minute := range 25 * 60 {
		now := start.Add(time.Duration(minute) * time.Minute)
		if !f.Fold(try("bob"), now) {
			events = append(events, minute)
		}
		for range f.Due(now) {
			summaries = append(summaries, minute)
		}
	}
	if diff := cmp.Diff([][]int{{0, 24 * 60}, {1, 5, 21, 85, 341, 1365}}, [][]int{events, summaries}); diff != "" {
		t.Error(diff)
	}
	if last := f.Due(start.Add(26 * time.Hour)); len(last) != 1 || last[0].Alerts != 25*60 || last[0].Folded != 25*60-2 {
		t.Errorf("the last summary is %+v", last)
	}
}

func TestASeriesThatMakesRoomLeavesItsCount(t *testing.T) {
	f := NewFolder()
	f.Fold(try("bob"), start)
	f.Fold(try("bob"), start)
	for i := range MaxSeries {
		f.Fold(try(fmt.Sprint(i)), start)
	}
	if due := f.Due(start); len(f.open) != MaxSeries || len(due) != 1 || due[0].Actor != "bob" || due[0].Folded != 1 {
		t.Errorf("%d series are open, and due is %+v", len(f.open), due)
	}
}

// Whatever the clock does, and however often the daemon starts again.
func TestEachAlertHasAnEventOrIsInASummary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, now, rows := NewFolder(), start, make(map[string][]byte)
		alerts, events, folded := 0, 0, make(map[string]int) // by the first alert of a series
		commit := func() {
			for _, s := range f.Due(now) {
				folded[s.First] = s.Folded
			}
			for _, row := range f.TakeChanged() {
				if rows[row.ID] = row.Series; row.Series == nil {
					delete(rows, row.ID)
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"alert": func(t *rapid.T) {
				in := try(rapid.SampledFrom([]string{"bob", "eve"}).Draw(t, "actor"))
				in.Alert, in.Level = fmt.Sprint(alerts), rapid.IntRange(7, 8).Draw(t, "level")
				if alerts++; !f.Fold(in, now) {
					events++
				}
			},
			"time": func(t *rapid.T) {
				now = now.Add(time.Duration(rapid.IntRange(-30, 90).Draw(t, "minutes")) * time.Minute)
			},
			"restart": func(t *rapid.T) {
				f = NewFolder()
				for _, row := range rows {
					if err := f.Restore(row); err != nil {
						t.Fatal(err)
					}
				}
			},
			"": func(*rapid.T) { commit() },
		})
		now = now.Add(1000 * time.Hour)
		commit()
		for _, n := range folded {
			events += n
		}
		if events != alerts || len(rows) > 0 {
			t.Errorf("%d of %d alerts were told, and %d rows are left", events, alerts, len(rows))
		}
	})
}

func FuzzRestore(f *testing.F) {
	f.Add([]byte(`{"v":1,"actor":"bob","folded":3,"wait_ns":-1,"last":"2026-11-24T14:00:00Z"}`))
	f.Add([]byte(`{"v":2}`))
	f.Fuzz(func(t *testing.T, row []byte) {
		folder := NewFolder()
		if err := folder.Restore(row); (err == nil) != (len(folder.open) == 1) {
			t.Errorf("%d series after %v", len(folder.open), err)
		}
		if folder.Due(start); len(folder.Due(start)) > 0 {
			t.Error("a summary is due twice")
		}
	})
}

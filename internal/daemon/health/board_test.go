package health

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/catalog"
)

var now = time.Date(2026, 11, 24, 3, 0, 0, 0, time.UTC)

func sure(catalog.Code, string) bool { return false }

func TestAFaultKeepsItsTimeUntilItIsOver(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	halted := []catalog.Finding{{Code: catalog.Halted, Text: "first"}}
	got := board.Update(now, halted, sure)
	entry := catalog.Of(string(catalog.Halted))
	text := entry[slices.IndexFunc(entry, func(t catalog.Text) bool { return t.Kind == catalog.KindFault })]
	want := []Fault{{
		Code: catalog.Halted, Severity: catalog.Warning, Text: "first", Since: now, Why: text.Why,
		Do: text.Do, Run: "enrich resume", Read: "/usr/share/doc/custom-vault/faults.md#halted",
	}}
	if diff := cmp.Diff(Changes{Faults: want, Raised: want, Differ: true}, got); diff != "" {
		t.Fatal(diff)
	}
	halted[0].Text = "second"
	if got = board.Update(now.Add(time.Hour), halted, sure); len(got.Raised)+len(got.Cleared) > 0 {
		t.Errorf("told again: %+v", got)
	}
	if faults := board.Faults(); len(faults) != 1 || faults[0].Text != "second" || !faults[0].Since.Equal(now) {
		t.Errorf("%+v", faults)
	}
	if got = board.Update(now.Add(2*time.Hour), nil, sure); len(got.Faults)+len(got.Raised) > 0 || len(got.Cleared) != 1 || got.Cleared[0].Code != catalog.Halted {
		t.Errorf("it is over: %+v", got)
	}
	if faults := board.Faults(); len(faults) > 0 {
		t.Errorf("left: %v", faults)
	}
}

// What passes by itself is wrong at this moment, and whoever asks hears of it. Nobody is woken for it.
func TestWhatPassesByItselfIsToldToThoseWhoAskOnly(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	away := []catalog.Finding{{Code: catalog.VaultUnreachable, Of: "prod"}}
	for _, after := range []time.Duration{0, 9 * time.Second} {
		got := board.Update(now.Add(after), away, sure)
		if len(got.Faults) != 1 || len(got.Raised)+len(board.Faults()) > 0 {
			t.Errorf("after %s: %+v", after, got)
		}
	}
	if got := board.Update(now.Add(9500*time.Millisecond), nil, sure); len(got.Cleared) > 0 {
		t.Error("what was never told is told to be over")
	}
	board.Update(now.Add(11*time.Second), away, sure)
	if got := board.Update(now.Add(21*time.Second), away, sure); len(got.Raised) != 1 {
		t.Error("what stays is not told")
	}
}

// A restart forgets nothing that is not over, however young it is. It is told as if there had been no restart.
func TestAYoungFaultOutlivesARestart(t *testing.T) {
	t.Parallel()
	before, after := NewBoard(), NewBoard()
	away := []catalog.Finding{{Code: catalog.VaultUnreachable, Of: "prod", Text: "away"}}
	if got := before.Update(now, away, sure); !got.Differ || len(got.Raised) > 0 {
		t.Fatalf("%+v", got)
	}
	after.Restore(before.Save())
	unsure := func(catalog.Code, string) bool { return true } // Vault was not asked yet
	if got := after.Update(now.Add(2*time.Second), nil, unsure); len(got.Faults) != 1 || !got.Faults[0].Since.Equal(now) || got.Differ {
		t.Errorf("after the restart: %+v", got)
	}
	if got := after.Update(now.Add(10*time.Second), away, sure); len(got.Raised) != 1 || !got.Differ {
		t.Errorf("it stays: %+v", got)
	}
}

func TestFaultsAreListedByGravity(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	board.Update(now, []catalog.Finding{{Code: catalog.PlanRunning}, {Code: catalog.WorkerStuck, Of: "publisher"}, {Code: catalog.WorkerStuck, Of: "line"}}, sure)
	var got []string
	for _, f := range board.Faults() {
		got = append(got, string(f.Code)+" "+f.Of)
	}
	if diff := cmp.Diff([]string{"worker-stuck line", "worker-stuck publisher", "plan-running "}, got); diff != "" {
		t.Error(diff)
	}
	if Healthy(board.Faults()) || !Healthy([]Fault{{Severity: catalog.Info}}) {
		t.Error("only errors and warnings make unhealthy")
	}
}

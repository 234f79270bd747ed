package pipeline

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/respond/ledger"
)

func observing(cfg *config.Config) { cfg.Decide.Seal = config.ModeObserve }

// recorded is what the ledger gets because of alerts, beside what intents bring along.
func (w *world) recorded(t *testing.T, lines ...string) []ledger.Entry {
	t.Helper()
	j := w.jobOf("b", lines...)
	if err := w.process(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	return j.commit.Entries
}

// An act that guards hold back is in the ledger once for each incident a day, and with the reason.
func TestWhatGuardsHoldBackIsInTheLedgerOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, observing)
	if got := w.recorded(t, lineOf("0", "100611", 3, "bob")); len(got) != 0 {
		t.Errorf("an ordinary read: %+v", got)
	}
	got := w.recorded(t, lineOf("1", "100617", 14, "bob"), lineOf("2", "100617", 14, "bob"))
	if len(got) != 1 || got[0].Action != "seal" || !slices.Equal(got[0].Held, []string{"mode"}) || got[0].Incident == "" || got[0].AlertID != "1.1" {
		t.Fatalf("a burst of reads: %+v", got)
	}
	if got := w.recorded(t, lineOf("3", "100617", 14, "bob")); len(got) != 0 {
		t.Errorf("once more: %+v", got)
	}
	if got := w.recorded(t, lineOf("4", "100617", 14, "eve")); len(got) != 1 {
		t.Errorf("somebody else: %+v", got)
	}
}

// What is carried out comes into the ledger with its intent, and what comes from elsewhere than Vault not at all.
func TestWhatTheLedgerDoesNotGetAsHeld(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*config.Config){
		"armed":   func(*config.Config) {},
		"foreign": func(cfg *config.Config) { cfg.Clusters[0].Sources[0].Location = "/var/log/vault/audit.log" },
	} {
		if got := newWorld(t, change).recorded(t, lineOf("1", "100617", 14, "bob")); len(got) != 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAFloodDoesNotFillTheLedger(t *testing.T) {
	t.Parallel()
	var h held
	now := recordedAt.Truncate(time.Hour)
	count := func(at time.Time) (written, last int) {
		for i := range 2 * maxHeld {
			fresh, end := h.add(fmt.Sprint(i), at)
			if fresh {
				written++
			}
			if end {
				last++
			}
		}
		return written, last
	}
	for hour := range 2 {
		if written, last := count(now.Add(time.Duration(hour) * time.Hour)); written != maxHeld || last != 1 {
			t.Errorf("hour %d: %d entries, and %d times it is said that there are more", hour, written, last)
		}
	}
}

package pipeline

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/wazuh/source"
)

// witness counts what is reported to it.
type witness struct {
	mu    sync.Mutex
	times map[string]int
}

func (w *witness) report(what any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.times == nil {
		w.times = make(map[string]int)
	}
	w.times[words(what)]++
}

func words(what any) string {
	switch what := what.(type) {
	case source.Rejected:
		return fmt.Sprintf("%s refused %s", what.Source, what.Reason)
	case Unrelated:
		return what.Source + " passed"
	case Foreign:
		return what.Source + " foreign"
	case Arrived:
		return fmt.Sprintf("%s arrived first=%t", what.Source, what.First)
	case Screened:
		return fmt.Sprintf("judged %s", what.Verdict)
	case Seen:
		return "seen"
	case source.Gap:
		return "lost " + what.Reason
	case Dropped:
		return fmt.Sprintf("dropped %d", what.Alerts)
	case *Decided:
		return fmt.Sprintf("decided %s %s", what.Identity.Rung, what.Decision.Action)
	case Published:
		return fmt.Sprintf("published %s about=%t", what.Kind, !what.AlertTime.IsZero())
	case CommitResult:
		return fmt.Sprintf("kept err=%t", what.Err != nil)
	}
	return fmt.Sprintf("%T", what)
}

// A batch whose commit fails twice is reported once.
func TestEachLineIsReportedOnce(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	told := new(witness)
	world.report = told.report
	world.store.commits = 2
	j := world.jobOf("m", lineOf("a", "100605", 12, "acc"), lineOf("a", "100605", 12, "acc"), `{`, `{"rule":{"groups":["web"]}}`, echoOf("e"))
	j.gaps = []source.Gap{{Gap: event.Gap{Source: "alerts", Reason: "gone"}}}
	j.join(world.newJob(batchOf("journal", "", lineOf("b", "100605", 3, "acc"))))
	for err := errors.New("not tried"); err != nil; {
		err = world.process(t.Context(), j)
	}
	want := map[string]int{
		"alerts arrived first=true": 2, "alerts arrived first=false": 1, "journal arrived first=true": 1,
		"alerts refused not-json": 1, "alerts passed": 1, "judged foreign": 2, "judged echo": 1, "seen": 1, "lost gone": 1,
		"decided accessor notify": 1, "decided accessor record": 1,
		"published enriched about=true": 1, "published gap about=false": 1, "kept err=true": 2, "kept err=false": 1,
	}
	if diff := cmp.Diff(want, told.times); diff != "" {
		t.Error(diff)
	}
}

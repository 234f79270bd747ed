package catalog

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/test/golden"
)

func codes(kind Kind) []string {
	var all []string
	for _, text := range All() {
		if text.Kind == kind {
			all = append(all, text.Code)
		}
	}
	return all
}

func TestEachTextSaysWhatWhyAndWhatToDo(t *testing.T) {
	t.Parallel()
	known := make(map[[2]string]bool)
	for _, text := range All() {
		if text.What == "" || text.Why == "" || text.Do == "" {
			t.Errorf("%+v says too little", text)
		}
		if at := [2]string{string(text.Kind), text.Code}; known[at] {
			t.Errorf("%s stands there twice", at)
		} else {
			known[at] = true
		}
	}
}

func TestEachKindOfEventHasAnEntry(t *testing.T) {
	t.Parallel()
	var want []string
	for _, kind := range event.Kinds() {
		if kind == event.KindResponse {
			for _, state := range []string{"dispatched", "sealed", "partly", "failed", "held", "proved", "enabled", "left"} {
				want = append(want, "response "+state)
			}
			continue
		}
		want = append(want, string(kind))
	}
	got := codes(KindEvent)
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the catalog has %q, there are %q", got, want)
	}
}

func TestAWarningAlwaysBeginsWithACode(t *testing.T) {
	t.Parallel()
	for _, code := range codes(KindLog) {
		if line := code + ": it failed"; WithLogCode(line) != line {
			t.Errorf("%q becomes %q", line, WithLogCode(line))
		}
	}
	if got := WithLogCode("logging: it failed"); got != "serve: logging: it failed" {
		t.Errorf("a line without a code becomes %q", got)
	}
}

// The row is all that the catalog needs of a guard.
func TestANewGuardHasItsTextAndItsReference(t *testing.T) {
	t.Parallel()
	guards := append(escalation.Guards(), escalation.Guard{Name: "friday", What: "it is Friday", Do: "wait for Monday"})
	if page := guardReference(guards); !strings.Contains(page, "\n| friday | it is Friday | wait for Monday |\n") {
		t.Error(page)
	}
}

// Whoever has the documentation at hand and whoever has the command alone are told the same.
func TestTheStepsBeforeUnsealingAreThoseOfTheDocumentation(t *testing.T) {
	t.Parallel()
	const page, begin, end = "../../../docs/respond.md", "<!-- steps: begin -->\n", "<!-- steps: end -->"
	var steps strings.Builder
	for i, step := range beforeUnsealing {
		fmt.Fprintf(&steps, "%d. %s\n", i+1, step)
	}
	text, err := os.ReadFile(page)
	before, rest, _ := strings.Cut(string(text), begin)
	shown, after, marked := strings.Cut(rest, end)
	switch {
	case !marked:
		t.Errorf("%s has no marks (%v)", page, err)
	case shown == steps.String():
	case golden.Updating():
		if err := os.WriteFile(page, []byte(before+begin+steps.String()+end+after), 0o644); err != nil {
			t.Error(err)
		}
	default:
		t.Errorf("%s is out of date: run make docs", page)
	}
}

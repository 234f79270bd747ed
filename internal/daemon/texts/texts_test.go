package texts

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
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

func TestNoTextIsMissing(t *testing.T) {
	t.Parallel()
	want := map[Kind][]string{Guard: {escalation.NoResponder, escalation.NotAsked}}
	for _, kind := range health.Table() {
		want[Fault] = append(want[Fault], string(kind.Code))
	}
	for _, g := range escalation.Guards() {
		want[Guard] = append(want[Guard], g.Name)
	}
	for _, kind := range event.Kinds() {
		if kind == event.KindResponse {
			for _, state := range []string{"dispatched", "sealed", "partly", "failed", "held", "proved", "enabled", "left"} {
				want[Event] = append(want[Event], "response "+state)
			}
			continue
		}
		want[Event] = append(want[Event], string(kind))
	}
	for kind, all := range want {
		got := codes(kind)
		slices.Sort(all)
		slices.Sort(got)
		if !slices.Equal(got, all) {
			t.Errorf("%s: the list has %q, there are %q", kind, got, all)
		}
	}
}

// logged finds the texts of log lines at warning and above.
var logged = regexp.MustCompile(`(?:report\.Failure\((?:fmt\.Sprintf\()?|Level: report\.(?:Warning|Error),\s*(?:Err: \w+, Fields: [^\n]*\n\s*)?Text: (?:fmt\.Sprintf\()?|\.(?:Warn|Error|Warnf|Errorf)\()"([^"]+)"`)

func TestEachLineOfTheLogBeginsWithACode(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../*/*/*.go")
	if err != nil {
		t.Fatal(err)
	}
	known, met := codes(Log), make(map[string]bool)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		for _, found := range logged.FindAllStringSubmatch(strings.ReplaceAll(string(text), "fmt.Errorf(", ""), -1) {
			code, _, _ := strings.Cut(found[1], ": ")
			if strings.Contains(code, "%") {
				code, _, _ = strings.Cut(found[1], " ")
			}
			if met[code] = true; !slices.Contains(known, code) {
				t.Errorf("%s: %q begins with no code that the list has", file, found[1])
			}
		}
	}
	for _, code := range known {
		if !met[code] && code != "log" {
			t.Errorf("no line of the log begins with %q", code)
		}
	}
}

// Whoever has the documentation at hand and whoever has the command alone are told the same.
func TestTheStepsBeforeUnsealingAreThoseOfTheDocumentation(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/respond.md")
	if err != nil {
		t.Fatal(err)
	}
	plain := strings.NewReplacer("`", "", "\n   ", " ").Replace(string(page))
	for _, step := range beforeUnsealing {
		if !strings.Contains(plain, step) {
			t.Errorf("docs/respond.md does not say: %s", step)
		}
	}
}

package watch

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"custom-vault/internal/pipeline/replay"
)

// The report is the one that enrich replay writes. It counts only for the very rules that it has tried.
func TestArmedRulesAreTriedOnceTheirReportIsThere(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "replay.json")
	rules := NewTrial(dir, "the armed set's")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	reportOn := func(hashes ...string) string {
		report := replay.Report{V: 1, Alerts: 1, Decided: 1}
		for _, hash := range hashes {
			report.Results = append(report.Results, replay.Result{Hash: hash})
		}
		text, err := json.Marshal(report)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	for _, step := range []struct {
		what  string
		do    func()
		tried bool
	}{
		{"no report", func() {}, false},
		{"a report about other rules", func() { write(reportOn("another")) }, false},
		{"a report about both", func() { write(reportOn("another", "the armed set's")) }, true},
		{"something else", func() { write("no report at all") }, false},
		{"a report about these", func() { write(reportOn("the armed set's")) }, true},
		{"only foreign lines", func() { write(`{"alerts":16,"decided":0,"results":[{"hash":"the armed set's"}]}`) }, false},
		{"no alerts", func() { write(`{"alerts":0,"results":[{"hash":"the armed set's"}]}`) }, false},
		{"an earlier version's report", func() { write(`{"alerts":16,"results":[{"hash":"the armed set's"}]}`) }, true},
		{"removed", func() { os.Remove(path) }, false},
	} {
		step.do()
		missing := rules.missing()
		if (missing == "") != step.tried || missing != "" && missing != path {
			t.Errorf("%s: missing in %q", step.what, missing)
		}
	}
}

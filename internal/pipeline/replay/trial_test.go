package replay

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/wazuh/recorded"
)

// stolen are the alerts of a story in which somebody steals an AppRole's token, and reads all that it may.
func stolen(t testing.TB) []string {
	t.Helper()
	file, err := os.Open("testdata/stolen-approle.json.gz")
	must(t, err)
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	must(t, err)
	text, err := io.ReadAll(unpacked)
	must(t, err)
	return slices.Collect(strings.Lines(string(text)))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func defaultRules(t testing.TB) *escalation.RuleSet { return rulesOf(t, rules.Default) }

func articleRules(t testing.TB) *escalation.RuleSet { return rulesOf(t, rules.Article) }

func rulesOf(t testing.TB, name string) *escalation.RuleSet {
	t.Helper()
	set, err := rules.Load(os.ReadFile, name)
	must(t, err)
	return set.RuleSet
}

// try runs a trial over lines, some in each file.
func try(t *testing.T, trial Trial, files ...[]string) Report {
	t.Helper()
	var paths []string
	for i, lines := range files {
		paths = append(paths, filepath.Join(t.TempDir(), string(rune('a'+i))+".json"))
		must(t, os.WriteFile(paths[i], []byte(strings.Join(lines, "")), 0o600))
	}
	lines, err := recorded.Open(t.Context(), paths, trial.Config.Decide.StaleAfter)
	must(t, err)
	defer lines.Close()
	report, err := trial.Run(t.Context(), lines)
	must(t, err)
	return report
}

func textOf(t *testing.T, report Report) string {
	t.Helper()
	text, err := json.MarshalIndent(report, "", " ")
	must(t, err)
	return string(text)
}

func TestTheReportTellsWhoWouldHaveBeenRevokedAndWhen(t *testing.T) {
	t.Parallel()
	report := try(t, Trial{Config: config.Default(), Rules: []*escalation.RuleSet{defaultRules(t)}}, stolen(t))
	if report.Alerts != 301 || len(report.Results[0].Done) == 0 {
		t.Fatalf("%+v", report)
	}
	got := report.Results[0].Done[0]
	if got.Action != escalation.Revoke || got.Name != "svc-fraud" || got.Rule != "stolen-token" ||
		got.First.Request == "" || got.First.At.IsZero() {
		t.Errorf("%+v", got)
	}
}

// Lines may stand in any order within the lateness, in one file or in two that are given the wrong way round, and any
// number of processors may work.
func TestSlowTheReportDoesNotDependOnTheOrderOfLinesNorOnProcessors(t *testing.T) {
	lines := stolen(t)
	trial := Trial{Config: config.Default(), Rules: []*escalation.RuleSet{defaultRules(t)}}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	want := textOf(t, try(t, trial, lines))
	rapid.Check(t, func(r *rapid.T) {
		runtime.GOMAXPROCS(rapid.IntRange(1, 2).Draw(r, "processors"))
		cut, seed := rapid.IntRange(0, len(lines)).Draw(r, "lines of the earlier file"), rapid.Uint64().Draw(r, "seed")
		earlier, later := shuffled(t, lines[:cut], trial.Config.Decide.StaleAfter, seed), shuffled(t, lines[cut:], trial.Config.Decide.StaleAfter, seed)
		if d := cmp.Diff(want, textOf(t, try(t, trial, later, earlier))); d != "" {
			r.Fatalf("(-in order +shuffled):\n%s", d)
		}
	})
}

// shuffled moves lines about, none behind one that is later by more than the lateness.
func shuffled(t *testing.T, lines []string, lateness time.Duration, seed uint64) []string {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	mixed := slices.Clone(lines)
	at := make(map[string]time.Time)
	for _, line := range lines {
		var a struct{ Timestamp string }
		must(t, json.Unmarshal([]byte(line), &a))
		when, err := time.Parse("2006-01-02T15:04:05.000-0700", a.Timestamp)
		must(t, err)
		at[line] = when.Add(time.Duration(random.Int64N(int64(lateness))))
	}
	slices.SortStableFunc(mixed, func(a, b string) int { return at[a].Compare(at[b]) })
	return mixed
}

func TestForeignPlacesAreBounded(t *testing.T) {
	t.Parallel()
	const source = "/var/log/vault/audit.log"
	cfg := config.Default()
	cfg.Clusters = []config.Cluster{{Name: "prod", Sources: []config.Source{{Agent: "001", Location: source, Kind: config.SourceAudit}}}}
	lines := slices.DeleteFunc(stolen(t), func(line string) bool { return !strings.Contains(line, source) })[:160]
	for i := range 150 {
		lines[i] = strings.ReplaceAll(lines[i], source, fmt.Sprintf(`/\u001b[2J%d%s`, i, strings.Repeat("x", 500)))
	}
	report := try(t, Trial{Config: cfg, Rules: []*escalation.RuleSet{defaultRules(t), articleRules(t)}}, lines)
	if report.Foreign != 150 || report.Decided != 10 || len(report.Places) != maxOrigins {
		t.Errorf("foreign: %d, decided: %d, places: %d", report.Foreign, report.Decided, len(report.Places))
	}
}

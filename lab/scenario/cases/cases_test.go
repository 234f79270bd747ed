package cases

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// atOnce is more than there are processors: most of the time a case waits.
const atOnce = 10

func playAll(t *testing.T, folders []string, patience time.Duration) []Result {
	t.Helper()
	repository, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	var results []Result
	Run(t.Context(), folders, Options{Repository: repository, AtOnce: atOnce, Patience: patience}, func(r Result) { results = append(results, r) })
	return results
}

// One case of each main kind, and the one that needs the lab's version of Vault. make cases plays all of them, and so
// does make test-all, on a complete Vault.
func TestWhatHappenedToOthersEndsAsItHasTo(t *testing.T) {
	t.Parallel()
	var folders []string
	for _, name := range []string{
		"burst-over-a-restart", "drill", "foreign-agent-with-our-accessor", "intruder-with-our-token", "moved-on-the-attack-goes-on",
		"path-around-a-policy", "protected-by-login-name", "store-restored",
		"agent-starts", "dead-token-in-a-loop", "own-leases-given-back", "plan-reads-policies", "raft-peers-sealed", "role-removed",
	} {
		folders = append(folders, filepath.Join("testdata", name))
	}
	for _, result := range playAll(t, folders, 20*time.Second) {
		t.Run(result.Name, func(t *testing.T) { wantOK(t, result) })
	}
}

func TestCasesThatDoNotEndRightYetCanBeRead(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("wanted"); errors.Is(err, fs.ErrNotExist) {
		t.Skip("all cases end right")
	}
	folders, err := Find("wanted", "*")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		c, err := Read(folder)
		if err == nil {
			err = c.checkWords("../../..")
		}
		if err != nil {
			t.Error(err)
		}
	}
}

func wantOK(t *testing.T, r Result) {
	t.Helper()
	if r.Skipped() {
		t.Logf("%s: %v", r.Name, r.Err)
	} else if !r.OK() {
		var out strings.Builder
		r.Print(&out)
		t.Error(out.String())
	}
}

// example is a heading of README.md and the blocks below it, each named by the line before it. Comments in lines begin
// with ##, too, but not with a capital.
var (
	example = regexp.MustCompile(`(?ms)^### Example: ([^\n]+)\n(.*?)(?:^## [A-Z]|\z)`)
	block   = regexp.MustCompile("(?ms)^`([^`\n]+)`:\n\n```[a-z]+\n(.*?)^```$")
)

func TestTheExamplesOfTheReadmeAreTrue(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	var folders []string
	for _, e := range example.FindAllStringSubmatch(string(text), -1) {
		folder := filepath.Join(dir, strings.ReplaceAll(e[1], " ", "-"))
		if err := os.Mkdir(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		for _, file := range block.FindAllStringSubmatch(e[2], -1) {
			if err := os.WriteFile(filepath.Join(folder, file[1]), []byte(file[2]), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		folders = append(folders, folder)
	}
	if len(folders) < 2 {
		t.Fatalf("README.md has %d examples", len(folders))
	}
	for _, result := range playAll(t, folders, 20*time.Second) {
		wantOK(t, result)
	}
}

func TestTheReadmeNamesEveryKey(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range allKeys() {
		if !strings.Contains(string(text), "`"+key+"`") && !strings.Contains(string(text), `"`+key+`"`) {
			t.Errorf("README.md does not name the key %s", key)
		}
	}
}

// What is not as it has to be must be told, whatever it is: a harness that sees nothing passes everything.
func TestEveryBrokenExpectationIsTold(t *testing.T) {
	t.Parallel()
	folder := threeReads(t, `{
  "people": {"carla": {"accessor": "AccessorOfCarla"}},
  "steps": [
    {"feed": "in.log"},
    {"run": "enrich config check", "exit": 5, "says": "no such word"},
    {"write": "halt", "text": ""}
  ],
  "lines": {"1": {"rule": 100612}, "2": {"enriched": {"who": "bob"}}, "3": {"rule": "none"}},
  "alerts": [{"event": "intruder"}, {"rule": 100611, "times": 2}],
  "never": [{"event": "enriched", "who": "carla"}],
  "nothing_else_from_level": 3,
  "orders": ["001"],
  "sealed": true,
  "faults": []
}`)
	result := playAll(t, []string{folder}, 0)[0]
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	told := strings.Join(result.Problems, "\n")
	for _, want := range []string{
		"expected exit code 5, got 0", "no such word",
		"in.log:1: expected {rule 100612}, got level 3, rule 100611", "in.log:2: expected an enriched event {who bob}, got level 3", "in.log:3: expected {rule none}",
		"alerts: expected {event intruder}, got 0 of them", "alerts: expected {rule 100611, times 2}, got 3 of them",
		"never: expected no {event enriched, who carla}", "nothing_else_from_level 3: got level 3",
		`orders: expected ["001"], got []`, "sealed: expected true, got false", `faults: expected [], got ["halted"]`,
	} {
		if !strings.Contains(told, want) {
			t.Errorf("it is not told that %s", want)
		}
	}
	if t.Failed() {
		t.Log(told)
	}
}

// threeReads makes a folder with three reads, and expectations.
func threeReads(t *testing.T, expect string) string {
	t.Helper()
	folder := t.TempDir()
	var lines strings.Builder
	for _, path := range []string{"a", "b", "c"} {
		lines.WriteString(`{"auth":{"accessor":"AccessorOfCarla","display_name":"userpass-carla","policies":["default"]},"request":{"id":"` + path +
			`","mount_type":"kv","operation":"read","path":"secret/data/` + path + `"},"time":"2026-11-30T23:20:00Z","type":"request"}` + "\n")
	}
	for name, text := range map[string]string{linesFile: lines.String(), expectFile: expect} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

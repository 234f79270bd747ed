package snippets

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var moreLogs = flag.String("logs", "", "folders with further audit logs, with commas between them, for the comparison of the table with analysisd")

const (
	repository = "../.."
	tableFile  = repository + "/internal/domain/detection/table.go"
)

func shippedPack(t *testing.T) *Pack {
	t.Helper()
	pack, err := ReadPack(os.DirFS(repository + "/ossec-snippets"))
	if err != nil {
		t.Fatal(err)
	}
	return pack
}

func TestTheProductsTableIsThePack(t *testing.T) {
	want, err := shippedPack(t).Table()
	if err == nil && *update {
		err = os.WriteFile(tableFile, want, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(tableFile); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is stale (%v): run make docs", tableFile, err)
	}
}

func TestPatternsAreRewrittenForTheProduct(t *testing.T) {
	for pattern, want := range map[string]string{
		`^a[$+]\$$`:              `^a[$+]\$\n?$`,
		`[^"]++x\++`:             `(?>[^"]+)x\++`,
		`a(?:b|(c)\\.)*+d*?`:     `a(?>(?:b|(c)\\.)*)d*?`,
		`(?:[^]\]]++|\x26?+)*+"`: `(?>(?:(?>[^]\]]+)|(?>\x26?))*)"`,
		`\{a{0,9}+`:              `\{(?>a{0,9})`,
	} {
		if got := portable(pattern); got != want {
			t.Errorf("%s became %s, want %s", pattern, got, want)
		}
	}
}

// The logs of the pack's own tests fire every rule, and miss each one narrowly.
func TestTheProductClassifiesTheCasesAsAnalysisd(t *testing.T) {
	t.Parallel()
	cases, err := shippedPack(t).Cases()
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, c := range cases {
		lines = append(lines, c.Log)
	}
	compareWithTable(t, lines)
}

func TestSlowTheProductClassifiesRecordingsAsAnalysisd(t *testing.T) {
	t.Parallel()
	var lines []string
	for _, top := range append([]string{repository + "/lab", repository + "/internal", repository + "/test"}, splitList(*moreLogs)...) {
		err := filepath.WalkDir(top, func(path string, _ fs.DirEntry, err error) error {
			if err == nil && strings.HasSuffix(strings.TrimSuffix(path, ".gz"), ".log") {
				lines = append(lines, linesOfLog(t, path)...)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	slices.Sort(lines)
	compareWithTable(t, slices.Compact(lines))
}

func linesOfLog(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil && strings.HasSuffix(path, ".gz") {
		var unpacked io.Reader
		if unpacked, err = gzip.NewReader(bytes.NewReader(text)); err == nil {
			text, err = io.ReadAll(unpacked)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' })
}

// classified asks the product for the rule and the level of each line.
func classified(t *testing.T, lines []string) []string {
	t.Helper()
	command := exec.Command("go", "run", "./test/classify")
	command.Dir, command.Stdin, command.Stderr = repository, strings.NewReader(strings.Join(lines, "\n")+"\n"), os.Stderr
	out, err := command.Output()
	answers := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
	if err != nil || len(answers) != len(lines) {
		t.Fatalf("%d answers about %d lines: %v", len(answers), len(lines), err)
	}
	return answers
}

// Wazuh reads only a part of some records, and the product all of them: of one that is longer than an event can be, of
// one with more fields than analysisd has room for, and of one that stands as a text inside another.
const maxEvent = 65_000

var quotedRecord = regexp.MustCompile(`^[^{]*\{.*"(?:log|message)":"[^{"]*\{\\"`)

func compareWithTable(t *testing.T, lines []string) {
	t.Helper()
	manager, err := NewManager(shippedPack(t).Files)
	if err != nil {
		t.Fatal(err)
	}
	session, compared, partly, differ := manager.Session(), 0, 0, 0
	for i, got := range classified(t, lines) {
		result, err := session.process(auditFile, lines[i], noon.Add(time.Duration(i)*time.Hour)) // so far apart that no rule counts
		audit := err == nil && bytes.Contains(result.Archive, []byte(`"name":"vault-audit"`))
		want := "none"
		if audit {
			want = fmt.Sprint(result.RuleID, result.Level)
		}
		switch {
		case got == want:
			if audit {
				compared++
			}
		case len(lines[i]) > maxEvent, strings.Contains(strings.Join(result.Log, ""), "Too many fields"), quotedRecord.MatchString(lines[i]):
			partly++
		default:
			if differ++; differ <= 20 {
				t.Errorf("the table says %s, and analysisd %s: %.1500s", got, want, lines[i])
			}
		}
	}
	t.Logf("%d records get the same rule, %d another one because Wazuh reads only a part, %d differ", compared, partly, differ)
	if compared < 500 {
		t.Errorf("only %d records were compared", compared)
	}
}

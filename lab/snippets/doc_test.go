package snippets

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	docFile    = "../../docs/detections.md"
	volumeFile = "README.md"
)

func readDoc(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// rowCounts are the rows of each family, in order. There is no K4: its rule became a part of K2.
var rowCounts = map[string]int{"A": 11, "B": 13, "C": 13, "D": 12, "E": 6, "F": 10, "G": 4, "H": 6, "I": 4, "J": 6, "K": 6, "L": 2}

// rowLine captures the row and the Wazuh rules of one line of the table in docs/detections.md.
var rowLine = regexp.MustCompile(`(?m)^\| ([A-L]\d+) \|[^|]+\|[^|]+\|([^|]+)\|[^|]+\|$`)

// docRows returns the Wazuh rules that the table gives for each row.
func docRows(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, m := range rowLine.FindAllStringSubmatch(readDoc(t, docFile), -1) {
		if _, twice := out[m[1]]; twice {
			t.Errorf("row %s stands in the table twice", m[1])
		}
		out[m[1]] = strings.TrimSpace(m[2])
	}
	return out
}

func TestTheTableOfDetectionsIsThePack(t *testing.T) {
	t.Parallel()
	p, rows := pack(t), docRows(t)
	all := -1 // K4
	for family, n := range rowCounts {
		all += n
		for i := range n {
			row := fmt.Sprint(family, i+1)
			if _, there := rows[row]; !there && row != "K4" {
				t.Errorf("row %s is not in the table", row)
			}
		}
	}
	if len(rows) != all {
		t.Errorf("the table has %d rows, want %d", len(rows), all)
	}
	for row, rules := range rows {
		if want := rulesOfRow(p, row); rules != want {
			t.Errorf("row %s: the table says %q, the pack has %q", row, rules, want)
		}
	}
	wantCasesInFamilyFile(t, p)
	wantOtherRules(t, p)
}

func rulesByID(p *Pack) []Rule {
	return slices.SortedFunc(slices.Values(p.Rules), func(a, b Rule) int { return a.ID - b.ID })
}

// rulesOfRow is how the table writes the rules of a row.
func rulesOfRow(p *Pack, row string) string {
	var out []string
	for _, r := range rulesByID(p) {
		if r.Row() == row {
			out = append(out, fmt.Sprintf("%d (%d)", r.ID, r.Level))
		}
	}
	return strings.Join(out, ", ")
}

// wantCasesInFamilyFile checks that each rule of a row has a case in its family's test file. G to L share the file of G.
func wantCasesInFamilyFile(t *testing.T, p *Pack) {
	t.Helper()
	cases, err := p.Cases()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range p.Rules {
		if r.Row() == "" || !oneLog(r) {
			continue
		}
		family := min(r.Row()[:1], "G")
		prefix := path.Join(testDir, "vault_"+strings.ToLower(family)+"_")
		if !slices.ContainsFunc(cases, func(c Case) bool { return strings.HasPrefix(c.File, prefix) && c.Rule == r.ID }) {
			t.Errorf("row %s: rule %d has no case in %s*.ini", r.Row(), r.ID, prefix)
		}
	}
}

// wantOtherRules checks the table of the rules without a row. With -update it writes the table.
func wantOtherRules(t *testing.T, p *Pack) {
	t.Helper()
	const begin, end = "<!-- rules: begin -->\n", "<!-- rules: end -->"
	before, rest, opened := strings.Cut(readDoc(t, docFile), begin)
	got, after, closed := strings.Cut(rest, end)
	if !opened || !closed {
		t.Fatalf("%s lacks the marks %q and %q", docFile, begin, end)
	}
	want := otherRulesTable(p)
	if *update {
		if err := os.WriteFile(docFile, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if got != want {
		t.Errorf("%s is stale: run make docs\n%s", docFile, cmp.Diff(want, got))
	}
}

func otherRulesTable(p *Pack) string {
	var table strings.Builder
	table.WriteString("| rule | level | description |\n|---|---|---|\n")
	for _, r := range rulesByID(p) {
		if r.Row() == "" {
			fmt.Fprintf(&table, "| %d | %d | %s |\n", r.ID, r.Level, strings.ReplaceAll(r.Description, "|", `\|`))
		}
	}
	return table.String()
}

package catalog

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/test/golden"
)

// reference is every kind of fault in Markdown, each below a heading that others can link to.
func reference() string {
	var out strings.Builder
	known := Causes()
	for _, severity := range Severities() {
		fmt.Fprintf(&out, "\n## Severity %s\n", severity)
		for _, kind := range Faults() {
			if kind.Severity != severity {
				continue
			}
			fmt.Fprintf(&out, "\n### %s\n\n%s. %s.\n\n**Do:** %s.\n", kind.Code, sentence(kind.What), sentence(kind.Why), sentence(kind.Do))
			fmt.Fprintf(&out, "\n    %s\n", kind.Run)
			if kind.Or != "" {
				fmt.Fprintf(&out, "\nWhere that command does not fit:\n\n    %s\n", kind.Or)
			}
			if kind.After > 0 {
				fmt.Fprintf(&out, "\nIt often passes by itself: the log and the metrics show it after %s.\n", kind.After)
			}
			if from := known[kind.Code]; len(from) > 0 {
				links := make([]string, len(from))
				for i, code := range from {
					links[i] = fmt.Sprintf("[%s](#%s)", code, code)
				}
				fmt.Fprintf(&out, "\nIt can follow from: %s.\n", strings.Join(links, ", "))
			}
		}
	}
	return out.String()
}

func sentence(text string) string {
	if strings.HasPrefix(text, "custom-vault") {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func guardReference(guards []escalation.Guard) string {
	var out strings.Builder
	out.WriteString("\n| guard | holds when | what to do |\n|---|---|---|\n")
	for _, text := range guardTexts(guards) {
		fmt.Fprintf(&out, "| %s | %s | %s |\n", text.Code, text.What, text.Do)
	}
	return out.String()
}

// Each page holds its generated part behind a mark.
func TestTheReferencePagesSayWhatTheCatalogSays(t *testing.T) {
	t.Parallel()
	const mark = "<!-- go test ./internal/domain/catalog -update writes what follows -->\n"
	for page, want := range map[string]string{"../../../docs/faults.md": reference(), "../../../docs/guards.md": guardReference(escalation.Guards())} {
		text, err := os.ReadFile(page)
		before, got, marked := strings.Cut(string(text), mark)
		switch {
		case err != nil || !marked:
			t.Errorf("%s has no mark (%v)", page, err)
		case golden.Updating():
			if err := os.WriteFile(page, []byte(before+mark+want), 0o644); err != nil {
				t.Error(err)
			}
		case got != want:
			t.Errorf("%s is out of date: go test ./internal/domain/catalog -update", page)
		}
	}
}

func TestEachFaultSaysWhatToDo(t *testing.T) {
	t.Parallel()
	seen := make(map[Code]bool)
	for _, kind := range Faults() {
		name := cmp.Or(kind.Code, "a fault without a code")
		for field, text := range map[string]string{"What": kind.What, "Why": kind.Why, "Do": kind.Do, "Run": kind.Run} {
			if text == "" {
				t.Errorf("%s lacks %s", name, field)
			}
		}
		if seen[kind.Code] || !slices.Contains(Severities(), kind.Severity) {
			t.Errorf("%s stands there twice, or has no known Severity", name)
		}
		seen[kind.Code] = true
	}
}

// Whoever reads a fault at night is on the manager, and has no checkout there.
func TestFaultsNameFilesThatAreInstalled(t *testing.T) {
	t.Parallel()
	installed := strings.NewReplacer("/usr/share/doc/custom-vault/", "../../../docs/", "/usr/share/custom-vault/", "../../../ossec-snippets/")
	for _, kind := range Faults() {
		for _, word := range strings.FieldsFunc(strings.ReplaceAll(kind.Do+" "+kind.Run, "{policy}", "wazuh-lookup-list"), func(r rune) bool { return strings.ContainsRune(" ;:,()", r) }) {
			if !strings.HasSuffix(word, ".md") && !strings.HasSuffix(word, ".hcl") && !strings.HasPrefix(word, "/usr/share/") {
				continue
			}
			if source := installed.Replace(word); source == word {
				t.Errorf("%s: %s is not installed", kind.Code, word)
			} else if _, err := os.Stat(source); err != nil {
				t.Errorf("%s: %v", kind.Code, err)
			}
		}
	}
}

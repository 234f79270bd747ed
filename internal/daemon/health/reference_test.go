package health

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the list of faults into docs/faults.md")

// reference is every kind of fault in Markdown, each below a heading that others can link to.
func reference() string {
	var out strings.Builder
	known := causes()
	for _, severity := range Severities() {
		fmt.Fprintf(&out, "\n## Severity %s\n", severity)
		for _, kind := range Table() {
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

// docs/faults.md holds the list behind a mark.
func TestTheDocumentationHoldsEveryFault(t *testing.T) {
	t.Parallel()
	const page, mark = "../../../docs/faults.md", "<!-- go test ./internal/daemon/health -update writes what follows -->\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, got, marked := strings.Cut(string(text), mark)
	if !marked {
		t.Fatalf("%s has no mark", page)
	}
	if *update {
		if err := os.WriteFile(page, []byte(before+mark+reference()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != reference() {
		t.Errorf("%s does not say what the table says: go test ./internal/daemon/health -update", page)
	}
}

func TestEachFaultSaysWhatToDo(t *testing.T) {
	t.Parallel()
	seen := make(map[Code]bool)
	for _, kind := range Table() {
		if kind.What == "" || kind.Why == "" || kind.Do == "" || kind.Run == "" || seen[kind.Code] || !slices.Contains(Severities(), kind.Severity) {
			t.Errorf("%s does not say enough, or stands there twice", cmp.Or(kind.Code, "a fault without a code"))
		}
		seen[kind.Code] = true
	}
}

// Whoever reads a fault at night is on the manager, and has no checkout there.
func TestFaultsNameFilesThatAreInstalled(t *testing.T) {
	t.Parallel()
	installed := strings.NewReplacer("/usr/share/doc/custom-vault/", "../../../docs/", "/usr/share/custom-vault/", "../../../ossec-snippets/")
	for _, kind := range Table() {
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

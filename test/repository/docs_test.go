package repository

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	link    = regexp.MustCompile(`\]\(([^)#\s]*)(?:#([^)\s]*))?\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
)

// anchors are those that GitHub gives the headings of a page.
func anchors(page string) map[string]bool {
	found := make(map[string]bool)
	for _, title := range heading.FindAllStringSubmatch(page, -1) {
		found[strings.ReplaceAll(regexp.MustCompile(`[^a-z0-9 _-]`).ReplaceAllString(strings.ToLower(title[1]), ""), " ", "-")] = true
	}
	return found
}

// A link that leads nowhere is met by somebody in a hurry.
func TestLinksInTheDocumentationLeadSomewhere(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	pages = append(pages, "../../README.md", "../../CONTRIBUTING.md", "../../SECURITY.md", "../../CHANGELOG.md", "../../ossec-snippets/README.md")
	known := make(map[string]map[string]bool) // the anchors of each page
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range link.FindAllStringSubmatch(string(text), -1) {
			if strings.Contains(found[1], ":") {
				continue
			}
			target := page
			if found[1] != "" {
				target = filepath.Join(filepath.Dir(page), found[1])
			}
			there, err := os.Stat(target)
			if err != nil {
				t.Errorf("%s: %v", page, err)
				continue
			}
			if found[2] == "" || there.IsDir() {
				continue
			}
			if known[target] == nil {
				text, _ := os.ReadFile(target) // then it has no headings
				known[target] = anchors(string(text))
			}
			if !known[target][found[2]] {
				t.Errorf("%s: %s has no heading %q", page, target, found[2])
			}
		}
	}
}

// Whoever has only the first page finds every other one.
func TestTheFirstPageOfTheDocumentationNamesAllOthers(t *testing.T) {
	t.Parallel()
	first, err := os.ReadFile("../../docs/README.md")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		if name := filepath.Base(page); name != "README.md" && !strings.Contains(string(first), "("+name) {
			t.Errorf("docs/README.md does not name %s", name)
		}
	}
}

package quickstart

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"custom-vault/lab/testbed/golden"
)

// transcript runs commands as the manual shows them, and keeps their output.
type transcript struct {
	t    *testing.T
	day  *day
	text strings.Builder
	// files maps the paths in the manual to those of this run.
	files map[string]string
}

// excerpt selects the part of an output that the manual shows.
type excerpt func(output string) string

const ellipsis = "…\n"

func whole(output string) string { return output }

func firstLines(count int) excerpt {
	return func(output string) string {
		lines := slices.Collect(strings.Lines(output))
		return strings.Join(lines[:min(count, len(lines))], "") + ellipsis
	}
}

// afterHeader skips the first paragraph, whose length can differ from run to run.
func afterHeader(shorten excerpt) excerpt {
	return func(output string) string {
		_, body, _ := strings.Cut(output, "\n\n")
		return ellipsis + shorten(body)
	}
}

func lastLine(output string) string {
	return ellipsis + output[strings.LastIndex(strings.TrimSuffix(output, "\n"), "\n")+1:]
}

// firstParagraphs selects the text before the empty line of that number.
func firstParagraphs(count int) excerpt {
	return func(output string) string {
		all := strings.Split(output, "\n\n")
		return strings.Join(all[:min(count, len(all))], "\n\n") + "\n" + ellipsis
	}
}

// run adds a command with an excerpt of its output. The command must succeed. With sudo it gets the configuration.
func (tr *transcript) run(command string, shorten excerpt) {
	tr.t.Helper()
	arguments := strings.Fields(strings.TrimPrefix(command, "sudo "))[1:]
	for i, argument := range arguments {
		if file, ok := tr.files[argument]; ok {
			arguments[i] = file
		}
	}
	program := []string{tr.day.path("manager/usr/bin/enrich")}
	if strings.HasPrefix(command, "sudo ") {
		program = tr.day.enrich()
	}
	output, err := tr.day.run(tr.t.Context(), append(program, arguments...)...)
	must(tr.t, err)
	tr.t.Logf("$ %s\n%s", command, output)
	for shown, file := range tr.files {
		output = strings.ReplaceAll(output, file, shown)
	}
	tr.text.WriteString("$ " + command + "\n" + shorten(output))
}

// varying matches what differs from run to run: ids, accessors, dates, times and durations.
var varying = regexp.MustCompile(strings.Join([]string{
	`\b[0-9a-f]{8}-[0-9a-f-]{27}\b`, `\b[a-z]+[-_][0-9a-f]{8,}\b`, `\b[0-9A-Za-z]{24}\b`, `\b\d{10}\.\d+`,
	`\d{4}-\d\d-\d\d(T[0-9:.]+Z)?`, `\d\d:\d\d(:\d\d)?`, `\b[\d.]+ ?(ms|s|seconds?|days?)\b`,
}, "|"))

// masked also ignores line breaks, which move with the length of what varies.
func masked(text string) string {
	return varying.ReplaceAllString(strings.Join(strings.Fields(text), " "), "*")
}

// compare holds the commands since the last call against the block of that name in a page.
func (tr *transcript) compare(page, name string) {
	tr.t.Helper()
	got := "```console\n" + tr.text.String() + "```\n"
	tr.text.Reset()
	path := filepath.Join(tr.day.Repository, "docs", page)
	text, err := os.ReadFile(path)
	must(tr.t, err)
	begin, end := "<!-- "+name+": begin -->\n", "<!-- "+name+": end -->"
	before, rest, _ := strings.Cut(string(text), begin)
	shown, after, found := strings.Cut(rest, end)
	switch {
	case !found:
		tr.t.Errorf("docs/%s has no marks %s", page, name)
	case masked(shown) == masked(got):
	case golden.Updating():
		must(tr.t, os.WriteFile(path, []byte(before+begin+got+end+after), 0o644))
	default:
		tr.t.Errorf("docs/%s is not up to date: run make docs. It has\n%s\nand the commands print\n%s", page, shown, got)
	}
}

// example returns the first block of a language in a page that begins with a text.
func (tr *transcript) example(page, language, first string) string {
	tr.t.Helper()
	text, err := os.ReadFile(filepath.Join(tr.day.Repository, "docs", page))
	must(tr.t, err)
	_, rest, found := strings.Cut(string(text), "```"+language+"\n"+first)
	if !found {
		tr.t.Fatalf("docs/%s has no example that begins with %s", page, first)
	}
	block, _, _ := strings.Cut(rest, "```")
	return first + block
}

func TestTheMaskHidesOnlyWhatVaries(t *testing.T) {
	const shown = "inc-1292b9868dc5 at 2026-12-27 11:46:14: 3 secrets in 2 s, contained"
	if masked(shown) != masked("inc-cbd76ce7f7ef at 2027-01-02 00:00:01: 3 secrets\n  in 0.4 s, contained") {
		t.Error("another run's ids and times are a difference")
	}
	for _, change := range [][2]string{{"3 secrets", "4 secrets"}, {"contained", "open"}} {
		if masked(shown) == masked(strings.Replace(shown, change[0], change[1], 1)) {
			t.Errorf("%q passes for %q", change[1], change[0])
		}
	}
}

package compat

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/scratch"
)

// contract is a set of lines, each a name that people's scripts, dashboards and files can depend on.
type contract map[string]bool

func (c contract) add(words ...string) { c[strings.Join(words, " ")] = true }

func (c contract) lines() []string { return slices.Sorted(maps.Keys(c)) }

// addFields adds the path and the type of each value. The items of a list share one path. Null and the empty string do not
// count, so a field that nobody fills any more is missing.
func (c contract) addFields(of, path string, value gjson.Result) {
	switch {
	case value.IsArray():
		c.add(of, path, "list")
		for _, item := range value.Array() {
			c.addFields(of, path+"[]", item)
		}
	case value.IsObject():
		for key, field := range value.Map() {
			c.addFields(of, path+"."+key, field)
		}
	case value.IsBool():
		c.add(of, path, "boolean")
	case value.String() != "":
		c.add(of, path, strings.ToLower(value.Type.String()))
	}
}

var (
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z]+) +[A-Z]`)
	helpFlag    = regexp.MustCompile(`(?m)^ +(?:(-[a-zA-Z]), )?(--[a-z-]+)`)
	tableRow    = regexp.MustCompile("(?m)^\\| `([^`]+)` \\| ([^|]+) \\|")
	ruleID      = regexp.MustCompile(`<rule id="(\d+)"`)
)

// addCommands adds a command with its flags, and all commands below it.
func (c contract) addCommands(t *testing.T, s installation, command ...string) {
	t.Helper()
	_, usage, _ := strings.Cut(s.must(t, append(slices.Clone(command), "--help")...), "\nUsage:\n")
	name := strings.Join(append([]string{"enrich"}, command...), " ")
	c.add("command", name)
	for _, flag := range helpFlag.FindAllStringSubmatch(usage, -1) {
		c.add("flag", name, flag[2])
		if flag[1] != "" {
			c.add("flag", name, flag[1])
		}
	}
	for _, below := range helpCommand.FindAllStringSubmatch(usage, -1) {
		c.addCommands(t, s, append(slices.Clone(command), below[1])...)
	}
}

func (c contract) addTable(kind, markdown string) {
	for _, row := range tableRow.FindAllStringSubmatch(markdown, -1) {
		c.add(kind, row[1], row[2])
	}
}

// addReference adds what the programs say of themselves, and what no single incident shows all of.
func (c contract) addReference(t *testing.T, s installation, checkout string) {
	t.Helper()
	c.addCommands(t, s)
	c.addTable("key", s.must(t, "config", "reference"))
	c.addTable("rule-file", s.must(t, "rules", "reference"))
	for _, code := range regexp.MustCompile(`(?m)^(fault|event|guard) .+`).FindAllString(s.must(t, "texts"), -1) {
		c.add("code", code)
	}
	_, fields, _ := strings.Cut(read(t, checkout, "docs/reference.md"), "\n## Fields of events\n")
	fields, _, _ = strings.Cut(fields, "\n## ")
	c.addTable("event-field", fields)
	files, err := filepath.Glob(filepath.Join(checkout, "ossec-snippets/rules/*.xml"))
	must(t, err)
	for _, file := range files {
		for _, id := range ruleID.FindAllStringSubmatch(read(t, file), -1) {
			c.add("rule-id", id[1])
		}
	}
}

// wantAll fails for each line of a release's contract that begins with the prefix and is missing.
func (c contract) wantAll(t *testing.T, release, prefix string) {
	t.Helper()
	for line := range strings.Lines(read(t, release, "contract.txt")) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, prefix) && !c[line] {
			t.Errorf("%s has, and today's programs lack: %s", filepath.Base(release), line)
		}
	}
}

func TestTheContractOfEachReleaseHolds(t *testing.T) {
	t.Parallel()
	s := install(t, today)
	console := s.serveConsole(t)
	must(t, s.Daemon.Start(t.Context()))
	found := playIncident(t, s)
	found.addAPI(t, console)
	found.addReference(t, s, today)
	for _, release := range releases(t) {
		found.wantAll(t, release, "")
	}
}

// The routes of the control socket: the released CLI gets the same answers from today's daemon.
func TestSlowTheReleasedCLICommandsTodaysDaemon(t *testing.T) {
	t.Parallel()
	for release, commit := range map[string]string{"0.1.0": testbed.Release010, "0.2.0": testbed.Release020} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			old := testbed.OldProgram(t, today, commit, "enrich")
			s := install(t, today)
			must(t, s.Daemon.Start(t.Context()))
			must(t, scratch.WriteProgram(s.Enrich()+".new", old, 0o750))
			must(t, os.Rename(s.Enrich()+".new", s.Enrich()))
			playIncident(t, s).wantAll(t, filepath.Join("testdata", release), "run ")
		})
	}
}

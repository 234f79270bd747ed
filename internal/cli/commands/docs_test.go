package commands

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"custom-vault/internal/domain/catalog"
)

// shown finds commands in running text and in indented blocks.
var shown = regexp.MustCompile("(?m)(?:`|^    )(?:sudo (?:-u custom-vault )?)?enrich ([^`\n]*)")

// told finds commands in texts, which set them off by nothing.
var told = regexp.MustCompile(`\benrich ([a-z]+(?: [a-z-]+)?)`)

// unknownIn says what of a command line there is not; empty: nothing.
func unknownIn(line string) string {
	line, _, _ = strings.Cut(line, " # ")
	words := strings.Fields(line)
	if words[0] == "--help" {
		return ""
	}
	if words[0] == "help" && len(words) > 1 {
		words = words[1:]
	}
	command, rest, err := NewRoot("test").Find(words)
	if err != nil || !command.HasParent() || command.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		return "enrich " + line
	}
	if command.Name() == "texts" && len(rest) > 0 && rest[0] == strings.ToLower(rest[0]) && len(catalog.Of(rest[0])) == 0 {
		return "the code " + rest[0]
	}
	for _, word := range rest {
		if name, _, _ := strings.Cut(strings.TrimPrefix(word, "--"), "="); strings.HasPrefix(word, "--") && command.Flag(name) == nil {
			return command.CommandPath() + " " + word
		}
	}
	return ""
}

// Whoever copies a command from a page, or from a fault, gets no complaint about its form.
func TestCommandsThatPeopleAreToldExist(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	met := 0
	for _, page := range append(pages, "../../../README.md", "../../../CONTRIBUTING.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range shown.FindAllStringSubmatch(string(text), -1) {
			if met++; unknownIn(found[1]) != "" {
				t.Errorf("%s: there is no %s", page, unknownIn(found[1]))
			}
		}
	}
	for _, text := range catalog.All() {
		for _, found := range told.FindAllStringSubmatch(text.Do, -1) {
			words := strings.Fields(found[1])
			if command, _, _ := NewRoot("test").Find(words[:1]); !command.HasSubCommands() && command.Name() != "texts" {
				words = words[:1] // what follows is the sentence
			}
			if met++; unknownIn(strings.Join(words, " ")) != "" {
				t.Errorf("%s: there is no %s", text.Code, unknownIn(strings.Join(words, " ")))
			}
		}
	}
	if met < 50 {
		t.Errorf("only %d commands were found", met)
	}
}

// docs/install.md says of each command who may run it.
func TestTheDocumentationSaysWhoMayRunWhat(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../docs/install.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "Who may run what:\n\n")
	table, _, _ = strings.Cut(table, "\n\n")
	says := func(command *cobra.Command) bool {
		name := strings.TrimPrefix(command.CommandPath(), "enrich ")
		return strings.Contains(table, "`"+name+"`") || strings.Contains(table, "`"+name+" ")
	}
	for _, command := range NewRoot("test").Commands() {
		if says(command) || !command.IsAvailableCommand() || command.Name() == "help" {
			continue
		}
		if !command.HasSubCommands() {
			t.Errorf("it says nothing of %s", command.CommandPath())
		}
		for _, below := range command.Commands() {
			if !says(below) {
				t.Errorf("it says nothing of %s", below.CommandPath())
			}
		}
	}
}

package commands

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestEachHelpBelongsToACommand(t *testing.T) {
	t.Parallel()
	files, err := helpTexts.ReadDir("help")
	must(t, err)
	var longs []string
	var walk func(*cobra.Command)
	walk = func(command *cobra.Command) {
		longs = append(longs, command.Long)
		for _, below := range command.Commands() {
			walk(below)
		}
	}
	walk(NewRoot("test"))
	for _, file := range files {
		text, err := helpTexts.ReadFile("help/" + file.Name())
		must(t, err)
		if !slices.Contains(longs, strings.TrimSuffix(string(text), "\n")) {
			t.Errorf("no command has the help of %s", file.Name())
		}
	}
}

// Whoever looks for help at night has a terminal of 80 columns. A command that is to be copied stays on one line.
func TestHelpFitsATerminal(t *testing.T) {
	t.Parallel()
	files, err := helpTexts.ReadDir("help")
	must(t, err)
	for _, file := range files {
		text, err := helpTexts.ReadFile("help/" + file.Name())
		must(t, err)
		for line := range strings.Lines(string(text)) {
			if len([]rune(strings.TrimSuffix(line, "\n"))) > 80 && !strings.HasPrefix(line, "  enrich ") {
				t.Errorf("%s: %s", file.Name(), line)
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

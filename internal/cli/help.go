package cli

import (
	"io/fs"
	"strings"

	"github.com/spf13/cobra"
)

// Describe gives a command, and all below it, the help that stands in help/NAME.txt. The name is that of the command
// without the program's, with a hyphen for each blank.
func Describe(command *cobra.Command, texts fs.FS) {
	_, name, _ := strings.Cut(command.CommandPath(), " ")
	if text, err := fs.ReadFile(texts, "help/"+strings.ReplaceAll(name, " ", "-")+".txt"); err == nil {
		command.Long = strings.TrimSuffix(string(text), "\n")
	}
	for _, below := range command.Commands() {
		Describe(below, texts)
	}
}

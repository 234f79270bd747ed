package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"custom-vault/test/golden"
)

// Whoever types a command wrongly is told its right form.
func TestWhoeverForgetsAnArgumentSeesWhatIsWanted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args  []string
		fails bool
	}{
		{[]string{"look"}, true},
		{[]string{"look", "a", "b"}, true},
		{[]string{"look", "a"}, false},
		{[]string{"serve", "now"}, true},
		{[]string{"serve"}, false},
		{[]string{"srve"}, true},
	} {
		run := func(*cobra.Command, []string) error { return nil }
		root := &cobra.Command{Use: "tool", RunE: run, SilenceErrors: true, SilenceUsage: true}
		root.AddCommand(&cobra.Command{Use: "look NAME", Args: cobra.ExactArgs(1), RunE: run}, &cobra.Command{Use: "serve", Args: cobra.NoArgs, RunE: run})
		Suggest(root)
		root.SetArgs(c.args)
		err := root.Execute()
		if c.fails {
			golden.CheckError(t, strings.Join(c.args, " "), err)
		} else if err != nil {
			t.Errorf("%q: %v", c.args, err)
		}
	}
}

package cli

import (
	"testing"

	"github.com/spf13/cobra"
)

// Whoever types a command wrongly is told its right form.
func TestWhoeverForgetsAnArgumentSeesWhatIsWanted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"look"}, "wrong number of arguments; usage: tool look NAME"},
		{[]string{"look", "a", "b"}, "wrong number of arguments; usage: tool look NAME"},
		{[]string{"look", "a"}, ""},
		{[]string{"serve", "now"}, `tool serve takes no arguments, and "now" is one`},
		{[]string{"serve"}, ""},
		{[]string{"srve"}, `unknown command "srve" for "tool"; did you mean "serve"?`},
	} {
		run := func(*cobra.Command, []string) error { return nil }
		root := &cobra.Command{Use: "tool", RunE: run, SilenceErrors: true, SilenceUsage: true}
		root.AddCommand(&cobra.Command{Use: "look NAME", Args: cobra.ExactArgs(1), RunE: run}, &cobra.Command{Use: "serve", Args: cobra.NoArgs, RunE: run})
		Suggest(root)
		root.SetArgs(c.args)
		said := ""
		if err := root.Execute(); err != nil {
			said = err.Error()
		}
		if said != c.want {
			t.Errorf("%q: %q, want %q", c.args, said, c.want)
		}
	}
}

package catalog

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// Of are the texts of one code, or all where it is empty.
func Of(code string) []Text {
	return slices.DeleteFunc(All(), func(t Text) bool {
		return code != "" && t.Code != code && string(t.Kind) != code && !strings.HasPrefix(t.Code, code+" ")
	})
}

// Write writes texts for a person.
func Write(w io.Writer, all []Text) error {
	var out strings.Builder
	for i, t := range all {
		if i > 0 {
			out.WriteByte('\n')
		}
		fmt.Fprintf(&out, "%s %s\n  what happened   %s\n  why it matters  %s\n  what to do      %s\n", t.Kind, t.Code, t.What, t.Why, t.Do)
		if t.Run != "" {
			fmt.Fprintf(&out, "  the command     %s\n", t.Run)
		}
		for n, step := range t.Steps {
			fmt.Fprintf(&out, "    %d. %s\n", n+1, step)
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

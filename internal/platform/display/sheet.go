package display

import (
	"fmt"
	"io"
	"strings"
)

// Sheet is what a person is told about one thing, a line for each matter: its name, and what there is to say.
type Sheet [][2]string

// Say adds a line.
func (s *Sheet) Say(name, text string) { *s = append(*s, [2]string{name, text}) }

// Write writes the lines, with the texts below one another.
func (s Sheet) Write(w io.Writer) error {
	var out strings.Builder
	for _, line := range s {
		fmt.Fprintf(&out, "%-12s %s\n", line[0], Visible(line[1]))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

package view

import (
	"fmt"
	"io"
	"strings"

	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

// Scan is what a scan has found.
type Scan struct{ scan.Report }

// WriteText tells a person what a scan has found.
func (s Scan) WriteText(w io.Writer) error {
	p := &page{colours: terminal.ColoursOf(w)}
	p.line("%s in %s", display.Count(len(s.Incidents), "incident"), display.Count(s.Records, "record"))
	for _, n := range s.Incidents {
		p.say(n.Action.String(), fmt.Sprintf("%s, %s: %s", n.From.Format(dayAndMinute), n.Actor, strings.Join(n.Findings[0].Reasons, "; ")))
	}
	_, err := io.WriteString(w, p.String())
	return err
}

package sealer

import (
	"fmt"
	"strings"
)

// Verdicts of a node in a drill's report.
const (
	wouldSeal    = "would have sealed this node"
	wouldNotSeal = "would not have sealed this node: "
)

// ReadinessReport turns what was found about a node and its host into the level and text of one line.
func ReadinessReport(node string, found []Finding) (Level, string) {
	var bad, doubtful []string
	for _, f := range found {
		switch {
		case f.Node != "" && f.Node != node:
		case f.Verdict == Bad:
			bad = append(bad, f.Text())
		case f.Verdict == Doubtful:
			doubtful = append(doubtful, f.Text())
		}
	}
	if !WouldSeal(node, found) {
		return Unready, wouldNotSeal + strings.Join(bad, "; ")
	}
	text := wouldSeal
	if len(doubtful) > 0 {
		text += fmt.Sprintf(" (%s)", strings.Join(doubtful, "; "))
	}
	return Drill, text
}

package readiness

import (
	"fmt"
	"strings"

	"custom-vault/internal/respond/sealer"
)

// Verdicts of a node in a drill's report.
const (
	wouldSeal    = "would have sealed this node"
	wouldNotSeal = "would not have sealed this node: "
)

// Report turns what was found about a node and its host into the level and text of one line.
func Report(node string, found []Finding) (sealer.Level, string) {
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
		return sealer.Unready, wouldNotSeal + strings.Join(bad, "; ")
	}
	text := wouldSeal
	if len(doubtful) > 0 {
		text += fmt.Sprintf(" (%s)", strings.Join(doubtful, "; "))
	}
	return sealer.Drill, text
}

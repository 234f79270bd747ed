package rules

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/internal/domain/detector"
)

func TestTheManualHasEveryDetectorWithItsThresholds(t *testing.T) {
	t.Parallel()
	var table strings.Builder
	table.WriteString("| detector | category | finds | thresholds |\n|---|---|---|---|\n")
	for _, d := range detector.All() {
		var thresholds []string
		for _, threshold := range d.Thresholds {
			thresholds = append(thresholds, fmt.Sprintf("%d %s", threshold.Value, threshold.Meaning))
		}
		fmt.Fprintf(&table, "| `%s` (%s) | %s | %s | %s |\n", d.Kind, d.Technique, d.Category, d.Summary, strings.Join(thresholds, "<br>"))
	}
	between(t, "../../../docs/learning.md", "detectors", table.String())
}

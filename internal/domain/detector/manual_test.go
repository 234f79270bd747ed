package detector

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"custom-vault/test/testbed"
)

var update = flag.Bool("update", false, "write the table of docs/learning.md")

func TestTheManualHasEveryDetectorWithItsThresholds(t *testing.T) {
	t.Parallel()
	var table strings.Builder
	table.WriteString("| detector | category | finds | thresholds |\n|---|---|---|---|\n")
	for _, d := range all {
		var thresholds []string
		for _, threshold := range d.Thresholds {
			thresholds = append(thresholds, fmt.Sprintf("%d %s", threshold.Value, threshold.Meaning))
		}
		fmt.Fprintf(&table, "| `%s` (%s) | %s | %s | %s |\n", d.Kind, d.Technique, d.Category, d.Summary, strings.Join(thresholds, "<br>"))
	}
	testbed.Between(t, "../../../docs/learning.md", "detectors", table.String(), *update)
}

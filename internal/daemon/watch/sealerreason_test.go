package watch

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/sealer"
)

func FuzzNoTextChangesTheReasonOfAReport(f *testing.F) {
	f.Add("x node=n1 reason=halted ms=1", "")
	f.Add("not sealed", "sJHx.n5p4")
	f.Fuzz(func(t *testing.T, text, accessor string) {
		for level, want := range map[sealer.Level]order.Reason{sealer.Error: order.ReasonNoQuorum, sealer.Success: ""} {
			line := sealer.Line{Level: level, Text: text, Reason: want, Plan: "plan-1", Node: "n1", Accessor: accessor}
			_, message, _ := strings.Cut(line.String(), " - ")
			if got := SealerReason(&alert.Report{Message: message}); got != want {
				t.Errorf("%s has the reason %q", line, got)
			}
		}
	})
}

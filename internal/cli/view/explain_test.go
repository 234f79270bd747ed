package view

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/test/golden"
)

// Where neither a condition nor a guard is the reason, --why-not has to name the one that is.
func TestWhyNotAlwaysGivesAReason(t *testing.T) {
	t.Parallel()
	set, err := escalation.Compile("", []escalation.Rule{{Name: "thief", When: "true", Action: escalation.Revoke}, {Name: "look",
		When: "true", Action: escalation.Notify}})
	must(t, err)
	why := replay.Why(set, escalation.Input{
		Alert:    &alert.Alert{Kind: alert.KindAudit, Timestamp: time.Unix(1, 0), Record: new(alert.Record)},
		Identity: identity.Identity{Entity: &identity.Entity{ID: "e-1", Confirmed: true}}, // a batch token has no accessor
	})
	why.Decided.Decision.Action = escalation.Disable
	for _, action := range []escalation.Action{escalation.Seal, escalation.Disable, escalation.Revoke, escalation.Notify} {
		var said strings.Builder
		must(t, Explanation(*why).WriteWhyNot(&said, action))
		golden.Check(t, action.String(), said.String())
	}
}

func TestForeignPlacesAreShownBoundedAndEscaped(t *testing.T) {
	t.Parallel()
	report := Replay{Alerts: 160, Foreign: 150, Decided: 10}
	for i := range 100 {
		report.Places = append(report.Places, replay.Origin{Location: fmt.Sprintf("/\x1b[2J%d%s", i, strings.Repeat("x", 500)), Alerts: 1})
	}
	var out strings.Builder
	must(t, report.WriteText(&out))
	text := out.String()
	golden.CheckLines(t, "the other places", text, " 140 ")
	if strings.Contains(text, "\x1b") || strings.Contains(text, strings.Repeat("x", maxLocation)) {
		t.Errorf("%q", text)
	}
}

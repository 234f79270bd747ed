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
	for action, want := range map[escalation.Action]string{
		escalation.Seal:    "no rule asks for seal, and none of the set can\n",
		escalation.Disable: "disable is what was decided\n  thief (disable)\n      a batch token cannot be revoked",
		escalation.Revoke:  "  thief (disable)\n      a batch token cannot be revoked",
		escalation.Notify:  "a rule asks for notify, and a higher action was decided: disable\n",
	} {
		var said strings.Builder
		must(t, Explanation(*why).WriteWhyNot(&said, action))
		if !strings.Contains(said.String(), want) {
			t.Errorf("%s: without %q:\n%s", action, want, &said)
		}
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
	if !strings.Contains(text, "other places: 140 alerts") || strings.Contains(text, "\x1b") ||
		strings.Contains(text, strings.Repeat("x", maxLocation)) {
		t.Errorf("%q", text)
	}
}

package replay

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// Where neither a condition nor a guard is the reason, --why-not has to name the one that is.
func TestWhyNotAlwaysGivesAReason(t *testing.T) {
	t.Parallel()
	set, err := escalation.Compile("", []escalation.Rule{{Name: "thief", When: "true", Action: escalation.Revoke}, {Name: "look", When: "true", Action: escalation.Notify}})
	must(t, err)
	why := Why(set, escalation.Input{
		Alert:    &alert.Alert{Kind: alert.KindAudit, Timestamp: time.Unix(1, 0), Record: new(alert.Record)},
		Identity: identity.Identity{Entity: &identity.Entity{ID: "e-1", Confirmed: true}}, // a batch token has no accessor
	})
	why.Decided.Decision.Action = escalation.Disable
	for action, want := range map[escalation.Action]string{
		escalation.Seal:    "no rule asks for seal, and none of the set can\n",
		escalation.Disable: "disable is what was decided\n  thief (disable)\n      a batch token cannot be revoked, so the entity is to be disabled\n",
		escalation.Revoke:  "  thief (disable)\n      a batch token cannot be revoked",
		escalation.Notify:  "a rule asks for notify, and a higher action was decided: disable\n",
	} {
		var said strings.Builder
		must(t, why.WriteWhyNot(&said, action))
		if !strings.Contains(said.String(), want) {
			t.Errorf("%s: without %q:\n%s", action, want, &said)
		}
	}
}

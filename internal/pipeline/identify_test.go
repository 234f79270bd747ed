package pipeline

import (
	"context"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
)

// The text of a policy stands hashed in the record. Somebody finds out what it is before the rules look, but not for a
// line that anybody could have written.
func TestWhatARecordHidesIsFoundOutBeforeRulesLook(t *testing.T) {
	t.Parallel()
	w := armedWith(t, "rules: [{name: mine, when: unreviewed, action: notify}]")
	asked := 0
	w.deps.Unhide = func(_ context.Context, cluster string, record *alert.Record) {
		asked++
		record.Unreviewed = cluster == "prod" && record.Policy == "hmac-sha256:other"
	}
	written := strings.NewReplacer(`\"read\"`, `\"update\"`, "secret/data/x", "sys/policies/acl/app", `\"path\"`, `\"data\":{\"policy\":\"hmac-sha256:other\"},\"path\"`).
		Replace(lineOf("1", "100760", 8, "bob"))
	result := w.handle(t, written, from(strings.Replace(written, "r-1", "r-2", 1), "001", "/srv/app/log.json"), lineOf("3", "100611", 3, "bob"))
	if d := result.Decided[0].Decision; d.Action != escalation.Notify || asked != 1 {
		t.Errorf("asked %d times, %+v", asked, d)
	}
}

package escalation

import (
	"testing"

	"custom-vault/internal/domain/observe"
)

func TestASignalBelongsToASessionOnlyIfItsOwnCountsCauseIt(t *testing.T) {
	t.Parallel()
	set := compiledRules(t,
		Rule{Name: "stop", When: `any(session.signals, .rule == "many")`, Action: Revoke},
		Rule{Name: "many", When: `last_5m.reads > 20`, Family: "D", Severity: 11, Action: Notify},
	)
	for reads, want := range map[int]Action{1: Notify, 21: Revoke} {
		in := everythingArmed()
		in.Seen.Last5m.Reads = 30
		in.Seen.Session = observe.Session{ID: 1, Last5m: observe.Span{Reads: reads}}
		if d := Decide(set, in); d.Action != want {
			t.Errorf("%d of 30 reads are the session's: %s, want %s", reads, d.Action, want)
		}
	}
}

func TestARuleForAnEarlierReleaseMayCallAVariableSession(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "own", When: `let session = last_5m; session.reads > 20`, Action: Revoke})
	in := everythingArmed()
	in.Alert.Rule.Level = 3 // no signal, so a rule that waits for one would not be asked
	in.Seen.Last5m.Reads = 21
	if d := Decide(set, in); d.Action != Revoke {
		t.Errorf("%+v", d)
	}
}

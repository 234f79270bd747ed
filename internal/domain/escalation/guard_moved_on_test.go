package escalation

import (
	"testing"
	"time"
)

func TestASealSinceTheEvidenceHoldsOnlyAnotherSeal(t *testing.T) {
	for _, open := range []bool{true, false} {
		for action, want := range map[Action]bool{Revoke: false, Disable: false, Seal: true} {
			in := armedInput()
			in.Asking = &Asking{Rule: "theft"}
			in.State.Closed = Closure{At: in.Alert.Record.Time.Add(time.Second), Open: open}
			if reason, held := holdMovedOn(in, action); held != want {
				t.Errorf("%s, unsealed %t: held %t: %s", action, open, held, reason)
			}
		}
	}
}

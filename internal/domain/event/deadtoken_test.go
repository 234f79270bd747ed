package event

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

func TestTheOwnerOfARevokedTokenIsNotBlocked(t *testing.T) {
	record := &alert.Record{RemoteAddress: "10.0.0.7", Path: "secret/data/a", ClientToken: "hmac-sha256:00", Error: "permission denied: invalid token"}
	if next := StopStep(identity.Identity{}, record); next.Action != StepInvestigate || !strings.Contains(next.Text, "10.0.0.7") {
		t.Error(next)
	}
}

package event

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

func TestTheOwnerOfARevokedTokenIsNotBlocked(t *testing.T) {
	record := &alert.Record{RemoteAddress: "10.0.0.7", Path: "secret/data/a", ClientToken: "hmac-sha256:00", Error: "permission denied: invalid token"}
	if next := stopText(identity.Identity{}, record); strings.Contains(next, "block") || !strings.Contains(next, "10.0.0.7") {
		t.Error(next)
	}
}

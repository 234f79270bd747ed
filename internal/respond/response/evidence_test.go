package response

import (
	"testing"

	"custom-vault/internal/domain/alert"
)

// Before an order leaves, the source of the alert is looked up again, which may go by the agent's name.
func TestEvidenceKeepsWhatASourceIsKnownBy(t *testing.T) {
	t.Parallel()
	a := &alert.Alert{Agent: alert.Agent{ID: "017", Name: "vault-0.vault"}, Location: "/vault/audit/vault_audit.log", Kind: alert.KindAudit}
	if kept := EvidenceOf(a, 0).alert(); kept.Agent != a.Agent || kept.Location != a.Location || kept.Kind != a.Kind {
		t.Errorf("kept %+v", kept)
	}
}

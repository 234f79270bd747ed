package quickstart

import (
	"net/http"
	"os"
	"strings"
	"testing"
)

func TestSetupCreatesTheRespondersTokenAndUndoRevokesIt(t *testing.T) {
	d := installed(t, (*day).startVault)
	must(t, d.setUp(t.Context()))
	file := d.path("manager/etc/custom-vault/secrets/vault-responder-token")
	if _, err := os.Stat(file); err == nil {
		t.Fatal("the token was created without --responder")
	}
	d.says(t, d.setup("--responder"), "wazuh-respond")
	token, err := os.ReadFile(file)
	must(t, err)
	lookup := map[string]string{"token": strings.TrimSpace(string(token))}
	answer, err := d.vault.Root().Do(t.Context(), http.MethodPut, "auth/token/lookup", lookup)
	if err != nil || !strings.Contains(string(answer.Body), `"policies":["wazuh-respond"]`) {
		t.Fatalf("the token is unknown, or has other policies: %v", err)
	}
	d.changesNothing(t, d.setup("--responder"))
	d.says(t, d.setup("--undo"), "etc/ossec.conf")
	answer, err = d.vault.Root().Do(t.Context(), http.MethodPut, "auth/token/lookup", lookup)
	if err != nil || !strings.Contains(string(answer.Body), "bad token") {
		t.Errorf("the token is still valid: %v", err)
	}
}

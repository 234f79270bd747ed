package probe

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/config"
)

// Case 84: the configured issuer lacks the slash that the discovery document has.
func TestTheIssuerIsComparedWithTheDiscoveryDocument(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"issuer": "https://%s/"}`, r.Host)
	}))
	t.Cleanup(server.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	put(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	var i Installation
	i.Config.Console = config.Console{Listen: "127.0.0.1:1", OIDC: config.OIDC{Issuer: server.URL, CAFile: ca}}
	if found, _ := i.provider(t.Context()); len(found) != 1 || !strings.Contains(found[0].Text, server.URL+"/") {
		t.Errorf("without the slash: %+v", found)
	}
	i.Config.Console.OIDC.Issuer += "/"
	if found, _ := i.provider(t.Context()); len(found) > 0 {
		t.Errorf("with the slash: %+v", found)
	}
}

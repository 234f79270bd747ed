package setup

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
)

// headerServer answers as OpenBao does, which audits no header by default.
type headerServer struct {
	mu      sync.Mutex
	headers map[string]map[string]bool
	denies  bool
}

func (h *headerServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	name := strings.TrimPrefix(r.URL.Path, "/v1/sys/config/auditing/request-headers/")
	switch {
	case h.denies:
		http.Error(w, `{"errors":["permission denied"]}`, http.StatusForbidden)
	case r.Method == http.MethodGet:
		_ = json.NewEncoder(w).Encode(map[string]any{"data": map[string]any{"headers": h.headers}})
	case r.Method == http.MethodDelete:
		delete(h.headers, name)
		w.WriteHeader(http.StatusNoContent)
	default:
		var settings map[string]bool
		_ = json.NewDecoder(r.Body).Decode(&settings)
		h.headers[name] = settings
		w.WriteHeader(http.StatusNoContent)
	}
}

func setupFor(t *testing.T, h *headerServer) *Setup {
	t.Helper()
	server := httptest.NewTLSServer(h)
	t.Cleanup(server.Close)
	client, err := vaultclient.NewInstaller(vaultclient.Config{
		Address: server.URL, Token: secret.New([]byte("s.test")), Timeout: time.Minute,
		CAPEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
	})
	must(t, err)
	return &Setup{Out: io.Discard, vault: client}
}

func TestSetupAuditsTheUserAgentAndUndoesIt(t *testing.T) {
	server := &headerServer{headers: map[string]map[string]bool{"x-request-id": {"hmac": true}}}
	s := setupFor(t, server)
	s.Backups = t.TempDir() + "/backups"
	plan, err := changeset.Compare(t.Context(), s.auditUserAgent(t.Context()))
	must(t, err)
	journal, err := s.openJournal(t.Context())
	must(t, err)
	defer func() { must(t, journal.Close()) }()
	must(t, journal.Do(t.Context(), plan, func(context.Context) error { return nil }, func(changeset.Step) {}))
	if settings, audited := server.headers["user-agent"]; !audited || settings["hmac"] {
		t.Fatalf("after setup: %v", server.headers)
	}
	if again := s.auditUserAgent(t.Context()); len(again) > 0 {
		t.Errorf("a second run plans %+v", again)
	}
	left, err := journal.Undo(t.Context(), s.open)
	if err != nil || len(left) > 0 || len(server.headers) != 1 {
		t.Errorf("after the undo: %v, %v, %v", server.headers, left, err)
	}
}

func TestSetupLeavesTheUserAgentAlone(t *testing.T) {
	for name, server := range map[string]*headerServer{
		"audited":                {headers: map[string]map[string]bool{"user-agent": {"hmac": false}}},
		"hashed":                 {headers: map[string]map[string]bool{"user-agent": {"hmac": true}}},
		"the token may not look": {denies: true},
	} {
		if changes := setupFor(t, server).auditUserAgent(t.Context()); len(changes) > 0 {
			t.Errorf("%s: %+v", name, changes)
		}
	}
}

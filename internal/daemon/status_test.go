package daemon

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/vaultfake"
)

const checkingPoll = 100 * time.Millisecond

func TestSlowARefusedLoginShowsInTheFirstStatusAndAfterARestart(t *testing.T) {
	t.Parallel()
	var answering sync.Mutex // the API hangs while the test holds it
	m, vault := newManager(t), vaultfake.ForTest(t, vaultfake.Good)
	api := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		answering.Lock()
		defer answering.Unlock()
		time.Sleep(2 * checkingPoll) // slower than a status that does not wait
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprint(w, `{"title":"Unauthorized","detail":"Invalid credentials"}`)
	}))
	defer api.Close()
	write := func(name, text string) { must(t, os.WriteFile(m.path(name), []byte(text), 0o600)) }
	write("vault.pem", string(vault.CAPEM))
	write("api.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: api.Certificate().Raw})))
	write("token", vaultfake.OwnToken)
	write("password", "secret")
	write("config.yml", fmt.Sprintf(`
wazuh: {home: %[1]s/ossec, api: {addresses: ["%[2]s"], ca_file: %[1]s/api.pem, user: custom-vault, password_file: %[1]s/password}}
store: {dir: %[1]s/state}
control: {socket: %[1]s/control}
log: {file: ""}
clusters:
  - name: prod
    ca_file: %[1]s/vault.pem
    token_file: %[1]s/token
    nodes: [{name: vault-1, address: "%[3]s", agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
decide: {seal: armed, halt_file: %[1]s/halt}
`, m.dir, api.URL, vault.URL))
	refused := func(f health.Fault) bool { return f.Code == catalog.APILoginRefused }
	m.serve(func(d *Daemon) {
		for { // more than once only on a machine that takes seconds for the check
			s, err := d.service().Status(t.Context(), access.Principal{Admin: true})
			must(t, err)
			if slices.ContainsFunc(s.Faults, refused) {
				return
			}
			if up := time.Since(s.Started); up < health.AnswerWithin || up > patience {
				t.Errorf("faults after %s: %+v", up, s.Faults)
				return
			}
			time.Sleep(checkingPoll)
		}
	})
	answering.Lock()
	defer answering.Unlock()
	m.serve(func(d *Daemon) {
		faults := d.monitor.faults.Current(t.Context()) // it waits for the API in vain
		if !slices.ContainsFunc(faults, func(f health.Fault) bool { return refused(f) || f.Code == catalog.APIUnreachable }) {
			t.Errorf("faults after the restart: %+v", faults)
		}
	})
}

func TestKeptFaultsEndOnAQuietSystem(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	m.configure("")
	kept, err := sqlite.Open(t.Context(), m.path("state"))
	must(t, err)
	must(t, kept.KeepFaults(t.Context(), []store.Fault{
		{Code: string(catalog.SourceUnreadable), Of: "journal"}, {Code: string(catalog.AnalysisdAway)},
		{Code: string(catalog.EntityOverdue)}, {Code: string(catalog.APIUnreachable)},
	}))
	must(t, kept.Close())
	m.serve(func(d *Daemon) {
		for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(checkingPoll) {
			if s, err := d.service().Status(t.Context(), access.Principal{Admin: true}); err == nil && s.Healthy {
				return
			}
		}
		t.Errorf("faults: %+v", d.monitor.faults.Current(t.Context()))
	})
}

// serve runs a daemon for as long as a function takes.
func (m *testManager) serve(meanwhile func(*Daemon)) {
	m.t.Helper()
	d, err := New(m.t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: io.Discard})
	must(m.t, err)
	ctx, end := context.WithCancel(m.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	m.hears(m.notify, "READY=1")
	meanwhile(d)
	end()
	must(m.t, <-ended)
	must(m.t, d.Close())
}

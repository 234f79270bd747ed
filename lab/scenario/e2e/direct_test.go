package e2e

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
)

// faultCodes are the codes that enrich check or enrich status names.
func (s installation) faultCodes(t *testing.T, command string) string {
	t.Helper()
	out, err := s.Run(t.Context(), command, "--json")
	must(t, err)
	return gjson.Get(out.Stdout, "@dig:code").Raw
}

func TestBothCarriersAreDrilledAndSealOnce(t *testing.T) {
	t.Parallel()
	s := install(t, site.Config{Direct: true}, "armed")
	must(t, s.Daemon.Start(t.Context()))
	drill := gjson.Parse(s.enrich(t, 0, "drill", "--yes", "--json"))
	if report := s.Reports()[0]; drill.Get("nodes.0.detail").Exists() || strings.Count(report, "DRILL") != 1 {
		t.Errorf("the drill should wait for both, and only execd's report go through Wazuh: %s\n%s", drill, report)
	}
	s.wantSealed(t, false)

	s.attack(t)
	s.responded(t, "sealed")
	s.alerted(t, "100621", "sealed")
	s.alerted(t, "100623", "nothing to do")
	if report := s.Reports()[0]; strings.Count(report, "SUCCESS") != 1 || strings.Contains(report, "REFUSED") {
		t.Error(report)
	}
	s.wantPlans(t, 2)
}

func TestASiteWithoutAPIAndAgentSealsDirectly(t *testing.T) {
	t.Parallel()
	s := install(t, site.Config{Direct: true}, "armed")
	node := map[string]any{"name": site.Node, "address": s.Vault.Address(), "direct": s.SealService()}
	must(t, s.Configure(map[string]any{
		"wazuh": map[string]any{"api": map[string]any{"addresses": nil}}, "clusters": []any{map[string]any{"nodes": []any{node}}},
	}))
	must(t, s.Daemon.Start(t.Context()))
	if found := s.faultCodes(t, "check"); strings.Contains(found, "direct-") || strings.Contains(found, "node-without") {
		t.Errorf("enrich check: %s", found)
	}
	s.enrich(t, 0, "seal", "--dry-run", "--reason", "a test")
	s.enrich(t, 0, "drill", "--yes")
	if own, err := os.ReadFile(s.Store() + "/own-tokens.json"); !strings.Contains(string(own), s.Story.Seal.Accessor) {
		t.Errorf("the service's token is not spared: %s, %v", own, err)
	}

	s.attack(t)
	plan := s.responded(t, "sealed").Ours().Get("response.plan").String()
	s.wantSealed(t, true)
	if certificate := s.certificate(t, plan); !strings.Contains(certificate, `"node": "vault-1"`) || len(s.Manager.API().Requests()) > 0 {
		t.Errorf("%s\nthe API has had %+v", certificate, s.Manager.API().Requests())
	}
	s.unseal(t)
	s.StopSealServices()
	if found := s.faultCodes(t, "check"); !strings.Contains(found, "direct-away") {
		t.Errorf("enrich check without the service: %s", found)
	}
}

// The API server is a stand-in here, whose pod is the real Vault. make test-deploy holds the client to a real one.
func TestWithAutoUnsealASealScalesToZeroAndTheCertificateSaysSo(t *testing.T) {
	t.Parallel()
	s := install(t, site.Config{Direct: true, AutoUnseal: true}, "armed")
	var replicas, running atomic.Int32
	replicas.Store(1)
	running.Store(1)
	api := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPatch && !r.URL.Query().Has("dryRun"):
			if replicas.Swap(0) == 1 {
				go func() { _ = s.Vault.Stop(t.Context()); running.Store(0) }()
			}
		case strings.HasSuffix(r.URL.Path, "/pods/vault-1") && running.Load() == 0:
			w.WriteHeader(http.StatusNotFound)
			io.WriteString(w, `{"kind":"Status","details":{"name":"vault-1"}}`)
			return
		}
		fmt.Fprintf(w, `{"kind":"StatefulSet","metadata":{"labels":{"helm.toolkit.fluxcd.io/name":"vault"}},`+
			`"spec":{"replicas":%d},"status":{"replicas":%d}}`, replicas.Load(), running.Load())
	}))
	defer api.Close()
	must(t, os.WriteFile(s.Path("kube-ca.pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: api.Certificate().Raw}), 0o644))
	must(t, os.WriteFile(s.Path("kube-token"), []byte("token"), 0o600))
	s.configureCluster(t, "kubernetes", map[string]any{
		"statefulset": "vault", "namespace": "vault", "scale_to_zero": true,
		"address": api.URL, "ca_file": s.Path("kube-ca.pem"), "token_file": s.Path("kube-token"),
	})
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	if found := s.faultCodes(t, "check"); !strings.Contains(found, "scale-undone") || replicas.Load() != 1 {
		t.Fatalf("%d replicas after a drill and a check, which has found %s", replicas.Load(), found)
	}

	s.attack(t)
	certificate := s.certificate(t, s.responded(t, "sealed").Ours().Get("response.plan").String())
	if !strings.Contains(certificate, `"witness": "kubernetes"`) || !strings.Contains(certificate, `"statefulset": "vault/vault"`) {
		t.Error(certificate)
	}
	if found := s.faultCodes(t, "status"); !strings.Contains(found, "sealed-by-us") {
		t.Errorf("enrich status: %s", found)
	}
}

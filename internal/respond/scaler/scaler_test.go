package scaler

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"custom-vault/internal/respond/response"
)

const token = "eyJhbGciOi.payload.signature"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func setAt(t *testing.T, address string, ca []byte, token string) *StatefulSet {
	t.Helper()
	cfg := Config{
		Address: address, Roots: x509.NewCertPool(), TokenFile: filepath.Join(t.TempDir(), "token"),
		Namespace: "vault", Name: "vault", Pods: []string{"vault-0", "vault-1", "vault-2"},
	}
	cfg.Roots.AppendCertsFromPEM(ca)
	must(t, os.WriteFile(cfg.TokenFile, []byte(token+"\n"), 0o600))
	set := New(cfg)
	t.Cleanup(set.Close)
	return set
}

func inspect(t *testing.T, set *StatefulSet) response.PodsSeen {
	return Clusters{"prod": set}.Inspect(t.Context(), response.InspectPods{Ref: response.Ref{Cluster: "prod", ID: "vault/vault"}})
}

func answering(t *testing.T, handler http.HandlerFunc) *StatefulSet {
	t.Helper()
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	return setAt(t, server.URL, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), token)
}

const atZero = `{"kind":"StatefulSet","spec":{"replicas":0},"status":{"replicas":0}}`

func TestOnlyTheAPIServersOwnWordProvesThatAPodIsGone(t *testing.T) {
	t.Parallel()
	const absent = `{"kind":"Status","status":"Failure","details":{"name":"NAME"}}`
	for name, c := range map[string]struct {
		status   int
		pod, set string
		proved   bool
	}{
		"as the server answers":      {404, absent, atZero, true},
		"a proxy's page":             {404, "not found", atZero, false},
		"about something else":       {404, strings.Replace(absent, "NAME", "vault", 1), atZero, false},
		"forbidden":                  {403, absent, atZero, false},
		"an empty StatefulSet":       {404, absent, `{}`, false},
		"one without a status":       {404, absent, `{"kind":"StatefulSet","spec":{"replicas":0}}`, false},
		"one that is cut in the end": {404, absent, atZero[:len(atZero)-1], false},
	} {
		seen := inspect(t, answering(t, func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.URL.Path, "/pods/") {
				io.WriteString(w, c.set)
				return
			}
			w.WriteHeader(c.status)
			io.WriteString(w, strings.Replace(c.pod, "NAME", path.Base(r.URL.Path), 1))
		}))
		if (seen.Problem.Text == "") != c.proved || len(seen.Pods) > 0 {
			t.Errorf("%s: %+v", name, seen)
		}
	}
}

func TestEachAnswerToAScaleHasItsReasonAndNoToken(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]Reason{307: Rejected, 401: Forbidden, 403: Forbidden, 404: NotFound, 422: Rejected, 429: Unreachable, 504: NoAnswer} {
		var patches atomic.Int32
		failed := answering(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				io.WriteString(w, atZero)
				return
			}
			patches.Add(1)
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"message":%q}`, r.Header.Get("Authorization"))
		}).scale(t.Context(), false)
		if failed == nil || failed.reason != want || strings.Contains(failed.Error(), token) || patches.Load() != 1 {
			t.Errorf("status %d: %v after %d requests", status, failed, patches.Load())
		}
	}
}

func TestTheTokenGoesOnlyToAServerThatIsBelieved(t *testing.T) {
	t.Parallel()
	believed := answering(t, func(http.ResponseWriter, *http.Request) { t.Error("a request has arrived") })
	if failed := setAt(t, believed.cfg.Address, nil, token).scale(t.Context(), false); failed == nil || failed.reason != Unreachable {
		t.Error(failed)
	}
	if receipt, _ := (Clusters{"": believed}).Scale(t.Context(), response.ScaleToZero{}); receipt.Delivery != response.Refused {
		t.Errorf("an act that names no StatefulSet: %+v", receipt)
	}
}

func TestWhatWouldUndoASeal(t *testing.T) {
	t.Parallel()
	probe := func(text string) string {
		return `{"spec":{"template":{"spec":{"containers":[{"name":"sidecar"},{"name":"server","livenessProbe":` + text + `}]}}}}`
	}
	for text, want := range map[string]string{
		probe(`{"httpGet":{"path":"/v1/sys/health?standbyok=true"}}`):                                  "server",
		probe(`{"httpGet":{"path":"/v1/sys/health?sealedcode=503"}}`):                                  "server",
		probe(`{"exec":{"command":["/bin/sh","-ec","vault status -tls-skip-verify"]}}`):                "server",
		probe(`{"httpGet":{"path":"/v1/sys/health?standbyok=true&sealedcode=204"}}`):                   "",
		probe(`{"httpGet":{"path":"/v1/sys/seal-status"}}`):                                            "",
		probe(`{"tcpSocket":{"port":8200}}`):                                                           "",
		`{"metadata":{"labels":{"app.kubernetes.io/managed-by":"Helm"}}}`:                              "",
		`{"metadata":{"annotations":{"argocd.argoproj.io/tracking-id":"vault:apps/StatefulSet"}}}`:     "Argo CD",
		`{"metadata":{"managedFields":[{"manager":"argocd-controller"}]}}`:                             "Argo CD",
		`{"metadata":{"labels":{"helm.toolkit.fluxcd.io/name":"vault"}}}`:                              "Flux",
		`{"metadata":{"ownerReferences":[{"kind":"Bank","name":"prod"}]}}`:                             "its owner, Bank prod",
		`{"metadata":{"ownerReferences":[{}],"annotations":{"custom-vault/replicas-ignored":"true"}}}`: "",
	} {
		var set object
		must(t, json.Unmarshal([]byte(text), &set))
		if got := set.restartsSealed() + set.Metadata.controller(); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func FuzzObject(f *testing.F) {
	f.Add(atZero)
	f.Add(`{"metadata":{"ownerReferences":[{"kind":"\n"}]},"spec":{"template":{"spec":{"containers":[{"livenessProbe":{"httpGet":{"path":"/sys/health?%"}}}]}}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		var set object
		_ = json.Unmarshal([]byte(text), &set)
		_, _, _ = set.replicas()
		if said := set.restartsSealed() + set.Metadata.controller(); len(said) > 2000 || strings.ContainsAny(said, "\r\n\x1b") {
			t.Errorf("%q", said)
		}
	})
}

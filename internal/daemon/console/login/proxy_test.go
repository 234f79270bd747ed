package login

import (
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"custom-vault/internal/config"
)

// tunnelTo is a proxy that connects to one address only, and counts its tunnels.
func tunnelTo(t *testing.T, address string, tunnels *atomic.Int32) string {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect || r.Host != address {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		server, err := new(net.Dialer).DialContext(r.Context(), "tcp", address)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer server.Close()
		client, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer client.Close()
		tunnels.Add(1)
		fmt.Fprint(client, "HTTP/1.1 200 OK\r\n\r\n")
		go io.Copy(server, client)
		io.Copy(client, server)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

func TestTheProviderIsReachedThroughTheProxy(t *testing.T) {
	t.Parallel()
	var requests, tunnels atomic.Int32
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"issuer": "https://%[1]s", "token_endpoint": "https://%[1]s/token", "access_token": "a"}`, r.Host)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	cfg := config.OIDC{Issuer: server.URL, ClientID: "console", Proxy: tunnelTo(t, server.Listener.Addr().String(), &tunnels)}

	provider := NewProvider(cfg, "", ca)
	if err := provider.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	_, _ = provider.Finish(t.Context(), "s.n.v", map[string][]string{"state": {"s"}, "code": {"c"}}) // the answer has no ID token
	if requests.Load() != 2 || tunnels.Load() != 2 {
		t.Errorf("discovery and the token took %d requests and %d tunnels", requests.Load(), tunnels.Load())
	}
	if err := NewProvider(cfg, "", nil).Check(t.Context()); !strings.Contains(fmt.Sprint(err), "certificate") {
		t.Errorf("an unknown CA behind the proxy: %v", err)
	}
	cfg.Proxy = tunnelTo(t, "", &tunnels)
	if err := NewProvider(cfg, "", ca).Check(t.Context()); !strings.Contains(fmt.Sprint(err), "Forbidden") || requests.Load() != 2 {
		t.Errorf("a proxy that denies: %v, after %d requests", err, requests.Load())
	}
}

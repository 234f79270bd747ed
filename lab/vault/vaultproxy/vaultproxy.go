// Package vaultproxy stands between the product and a real Vault, and spoils answers when it is told to: late ones,
// lost ones, errors that a healthy Vault does not give. It may import the lab's vault and pki, and never the product.
package vaultproxy

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"time"

	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/vault"
)

// Fault is what is done to a request. The zero value spoils nothing.
type Fault struct {
	// Delay is how long the answer is held back. Vault has taken the request at once.
	Delay time.Duration
	// Cut ends the connection without an answer, once Vault has taken the request.
	Cut bool
	// Refuse ends the connection before Vault has heard of the request.
	Refuse bool
	// Status is answered in Vault's name, with Text as its error; Vault never hears of the request.
	Status int
	Text   string
	// Location goes with a status that redirects.
	Location string
}

// Proxy is a running proxy.
type Proxy struct {
	forward *httputil.ReverseProxy
	server  *http.Server
	address string
	served  sync.WaitGroup
	closing chan struct{}

	mu     sync.Mutex
	faults map[string]Fault // by the beginning of the path
}

// Start listens on a free port of loopback, with a certificate of the server's own authority.
func Start(server *vault.Server) (*Proxy, error) {
	target, err := url.Parse(server.Address())
	if err != nil {
		return nil, fmt.Errorf("read vault's address: %w", err)
	}
	certificate, err := server.CA().ServerConfig(pki.Options{CommonName: "vault"})
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen in vault's place: %w", err)
	}
	silent := log.New(io.Discard, "", 0) // what is spoilt is spoilt on purpose
	p := &Proxy{
		address: listener.Addr().String(), closing: make(chan struct{}), faults: make(map[string]Fault),
		forward: &httputil.ReverseProxy{
			Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(target) },
			Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: server.CA().Pool()}},
			ErrorLog:  silent,
		},
	}
	p.server = &http.Server{Handler: p, ErrorLog: silent}
	p.served.Go(func() { _ = p.server.Serve(tls.NewListener(listener, certificate)) })
	return p, nil
}

// Address is the URL to be asked in place of Vault's.
func (p *Proxy) Address() string { return "https://" + p.address }

// Spoil does something to every request whose path begins so; path is what follows /v1/, and empty for all.
func (p *Proxy) Spoil(path string, fault Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults[path] = fault
}

// Heal ends all faults. Answers that are held back stay so.
func (p *Proxy) Heal() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.faults)
}

// Close ends the proxy.
func (p *Proxy) Close() error {
	close(p.closing)
	err := p.server.Close()
	p.served.Wait()
	p.forward.Transport.(*http.Transport).CloseIdleConnections()
	return err
}

// faultOf is that of the longest beginning.
func (p *Proxy) faultOf(path string) Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	var found Fault
	longest := -1
	for beginning, fault := range p.faults {
		if strings.HasPrefix(path, beginning) && len(beginning) > longest {
			found, longest = fault, len(beginning)
		}
	}
	return found
}

// ServeHTTP implements http.Handler.
func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch fault := p.faultOf(strings.TrimPrefix(r.URL.Path, "/v1/")); {
	case fault.Refuse:
		panic(http.ErrAbortHandler)
	case fault.Status != 0:
		w.Header().Set("Content-Type", "application/json")
		if fault.Location != "" {
			w.Header().Set("Location", fault.Location)
		}
		w.WriteHeader(fault.Status)
		_ = json.NewEncoder(w).Encode(map[string][]string{"errors": {fault.Text}}) // who has gone needs no answer
	case fault.Cut || fault.Delay > 0:
		p.holdBack(w, r, fault)
	default:
		p.forward.ServeHTTP(w, r)
	}
}

// holdBack lets Vault answer, whether the client waits for it or not.
func (p *Proxy) holdBack(w http.ResponseWriter, r *http.Request, fault Fault) {
	answer := httptest.NewRecorder()
	p.forward.ServeHTTP(answer, r.WithContext(context.WithoutCancel(r.Context())))
	if fault.Cut {
		panic(http.ErrAbortHandler)
	}
	late := time.NewTimer(fault.Delay)
	defer late.Stop()
	select {
	case <-late.C:
	case <-r.Context().Done():
		return
	case <-p.closing:
		return
	}
	for name, values := range answer.Header() {
		w.Header()[name] = values
	}
	w.WriteHeader(answer.Code)
	_, _ = w.Write(answer.Body.Bytes())
}

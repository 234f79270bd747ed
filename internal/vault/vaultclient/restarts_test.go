package vaultclient

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// restartable is a sealed node whose process can be replaced: that ends its connections, and its keys for tickets.
type restartable struct {
	*httptest.Server
	connections atomic.Int64
}

func newRestartable(t *testing.T, config *tls.Config) *restartable {
	t.Helper()
	n := &restartable{Server: httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"initialized":true,"sealed":true}`)
	}))}
	n.TLS, n.Config.ConnState = config, func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			n.connections.Add(1)
		}
	}
	n.StartTLS()
	t.Cleanup(n.Close)
	return n
}

func (n *restartable) restart() {
	var key [32]byte
	rand.Read(key[:])
	n.TLS.SetSessionTicketKeys([][32]byte{key})
	n.CloseClientConnections()
}

// probe returns a function that asks the node a few times with a new client, and gives the last answer's Restarted.
func (n *restartable) probe(t *testing.T, restarts *Restarts) func() time.Time {
	t.Helper()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: n.Certificate().Raw})
	c, err := New(Config{Address: n.URL, CAPEM: ca, Timeout: time.Minute, Restarts: restarts})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return func() (restarted time.Time) {
		for range 5 {
			status, err := c.SealStatus(t.Context())
			if err != nil {
				t.Error(err)
			}
			restarted = status.Restarted
		}
		return restarted
	}
}

func TestARestartIsToldFromALostConnection(t *testing.T) {
	t.Parallel()
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		node, restarts := newRestartable(t, &tls.Config{MaxVersion: version}), new(Restarts)
		probe := node.probe(t, restarts)
		probe()
		node.CloseClientConnections()
		if got := probe(); !got.IsZero() || node.connections.Load() != 3 {
			t.Errorf("%s: the same process counts as restarted at %s, after %d connections",
				tls.VersionName(version), got, node.connections.Load())
		}
		for range 2 {
			before := time.Now()
			node.restart()
			var all sync.WaitGroup
			for range 4 {
				all.Go(func() {
					if got := probe(); got.Before(before) {
						t.Errorf("%s: restarted at %s, found %s", tls.VersionName(version), before, got)
					}
				})
			}
			all.Wait()
			found := probe()
			probe = node.probe(t, restarts) // a reload
			if got := probe(); !got.Equal(found) {
				t.Errorf("%s: after a reload %s, before it %s", tls.VersionName(version), got, found)
			}
		}
	}
}

func TestWhatCannotBeToldIsNoRestart(t *testing.T) {
	t.Parallel()
	refuses := func([]byte, tls.ConnectionState) (*tls.SessionState, error) { return nil, nil }
	for name, c := range map[string]struct {
		server *tls.Config
		age    time.Duration // of the session
	}{
		"no tickets":              {server: &tls.Config{SessionTicketsDisabled: true}},
		"tickets are never taken": {server: &tls.Config{UnwrapSession: refuses}},
		"the session is too old":  {server: new(tls.Config), age: longestSession},
	} {
		node, restarts := newRestartable(t, c.server), new(Restarts)
		probe := node.probe(t, restarts)
		probe()
		if n := node.connections.Load(); n != 2 {
			t.Errorf("%s: %d connections", name, n)
		}
		restarts.current.met = restarts.current.met.Add(-c.age)
		node.restart()
		if got := probe(); !got.IsZero() {
			t.Errorf("%s: restarted at %s", name, got)
		}
	}
}

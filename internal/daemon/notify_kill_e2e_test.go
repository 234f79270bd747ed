package daemon_test

import (
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/gjson"
)

var kills = flag.Int("kills", 5, "how often the daemon is killed while it sends notifications, and while it seals")

// siem takes notifications over HTTPS, and counts them.
type siem struct {
	*httptest.Server
	mu     sync.Mutex
	alerts map[string]bool            // that a message was about
	keys   map[string]map[string]bool // idempotency keys of each event
	more   chan struct{}
	hold   chan struct{} // nobody is answered before it is closed; nil: all are

	messages int
}

func newSIEM(t testing.TB, m *testManager) *siem {
	t.Helper()
	s := &siem{alerts: make(map[string]bool), keys: make(map[string]map[string]bool), more: make(chan struct{}, 1)}
	s.Server = httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if s.hold != nil {
			<-s.hold
		}
		e := gjson.GetBytes(body, "data")
		if err != nil || !e.Exists() {
			return // the daemon was killed, or this is no notification
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if alert := e.Get("alert_id").String(); alert != "" { // the ledger's head is about none
			s.alerts[alert] = true
		}
		s.messages++
		id := e.Get("event_id").String()
		if s.keys[id] == nil {
			s.keys[id] = make(map[string]bool)
		}
		s.keys[id][r.Header.Get("Idempotency-Key")] = true
		select {
		case s.more <- struct{}{}:
		default:
		}
	}))
	t.Cleanup(s.Close)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.WriteFile(filepath.Join(m.dir, "siem.pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600))
	file, err := os.OpenFile(filepath.Join(m.dir, "config.yml"), os.O_APPEND|os.O_WRONLY, 0)
	must(err)
	_, err = fmt.Fprintf(file, "notify: [{name: siem, kind: webhook, url: %[1]q, ca_file: %[2]s/siem.pem, token_file: %[2]s/token, level: 1, timeout: 30s, per_minute: 1000000}]\n", s.URL, m.dir) // the log may not hold the token
	must(err)
	must(file.Close())
	return s
}

// await waits until there were messages about so many alerts.
func (s *siem) await(t testing.TB, alerts int) {
	t.Helper()
	for late := time.After(patience); ; {
		s.mu.Lock()
		n := len(s.alerts)
		s.mu.Unlock()
		if n >= alerts {
			return
		}
		select {
		case <-s.more:
		case <-late:
			t.Fatalf("messages about %d of %d alerts have come", n, alerts)
		}
	}
}

// Wherever the daemon is killed, every notification arrives, and what arrives twice has the same key.
func TestNoNotificationIsLostByAKill(t *testing.T) {
	t.Parallel()
	const load = 40 // alerts between two kills
	m := newManager(t, nowhere)
	s := newSIEM(t, m)
	go func() { // analysisd goes on
		for buffer := make([]byte, 1<<16); ; {
			if _, err := m.socket.Read(buffer); err != nil {
				return
			}
		}
	}()
	for round := range *kills {
		cmd := m.serve(t)
		write(t, m.alerts, variants(t, 1+round*load, load)...)
		s.await(t, round*load+1+rand.IntN(load))
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
	}
	cmd := m.serve(t)
	s.await(t, *kills*load)
	terminate(t, cmd)
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, keys := range s.keys {
		if len(keys) != 1 || !keys[id] {
			t.Errorf("event %s has the idempotency keys %v", id, keys)
		}
	}
	t.Logf("%d kills: messages about all %d alerts, %d in all, %d of them repeats", *kills, len(s.alerts), s.messages, s.messages-len(s.keys))
}

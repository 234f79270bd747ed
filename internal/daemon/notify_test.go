package daemon

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
)

// receiver makes an HTTPS server, and writes its certificate where a configuration can name it.
func (m *testManager) receiver(name string, answer http.HandlerFunc) *httptest.Server {
	m.t.Helper()
	s := httptest.NewTLSServer(answer)
	m.t.Cleanup(s.Close)
	must(m.t, os.WriteFile(m.path(name+".pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600))
	return s
}

// One destination that hangs keeps neither Wazuh nor another destination waiting, and what it never takes is told to
// the others.
func TestADestinationThatHangsDelaysNoOther(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	got := make(chan string, 100)
	siem := m.receiver("siem", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- string(body)
	})
	asked, refuse, over := make(chan bool, 100), make(chan bool), make(chan bool)
	dead := m.receiver("dead", func(w http.ResponseWriter, _ *http.Request) {
		asked <- true
		select {
		case <-refuse:
			w.WriteHeader(http.StatusBadRequest) // the event is given up
		case <-over:
		}
	})
	t.Cleanup(func() { close(over) })
	m.configure(fmt.Sprintf("publish: {what: all}\nnotify:\n- {name: siem, kind: webhook, url: %q, ca_file: %s}\n- {name: dead, kind: webhook, url: %q, ca_file: %s, timeout: 30s}",
		siem.URL, m.path("siem.pem"), dead.URL, m.path("dead.pem")))
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	comes := func(text string) {
		t.Helper()
		for late := time.After(patience); ; {
			select {
			case body := <-got:
				if strings.Contains(body, text) {
					return
				}
			case <-late:
				t.Fatalf("%s never comes", text)
			}
		}
	}
	m.hears(m.notify, "READY=1")
	m.alerts("1.1")
	comes(`"alert_id":"1.1"`)
	<-asked // and has no answer yet
	m.alerts("1.2")
	comes(`"alert_id":"1.2"`)

	backlog := func() store.Backlog {
		b, err := d.store.Backlog(t.Context())
		must(t, err)
		return b
	}
	if b := backlog(); b.Events["dead"].Pending != 2 {
		t.Errorf("waiting: %+v", b.Events)
	}
	refuse <- true
	comes(`"undelivered":{"to":"dead","state":"lost"}`)
	m.hears(m.queue, `"event":"undelivered"`)

	m.configure("publish: {what: all}")
	must(t, d.Reload(t.Context()))
	m.alerts("1.3")
	if b := backlog(); b.Events["dead"].Pending != 0 || b.Events["dead"].Faults != 2 {
		t.Errorf("of a destination that there is no more: %+v", b.Events)
	}
	end()
	must(t, <-ended)
	must(t, d.Close())
}

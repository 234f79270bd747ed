package daemon_test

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

	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// Somebody sets a destination up, tries it, and sees how it stands.
func TestADestinationIsTriedByHand(t *testing.T) {
	t.Parallel()
	bodies := make(chan string, 10)
	var status atomic.Int64
	status.Store(http.StatusAccepted)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		w.WriteHeader(int(status.Load()))
		fmt.Fprint(w, "thank\x1b[2Jyou")
	}))
	t.Cleanup(server.Close)
	m := newMachine(t)
	must(t, os.WriteFile(m.path("siem.pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o644))
	m.configure(fmt.Sprintf("access: {people: [{user: %q, may: [drill]}]}\nnotify: [{name: siem, kind: webhook, url: %q, ca_file: %s}]", fmt.Sprint(os.Getuid()), server.URL, m.path("siem.pem")))
	m.start()
	text := m.prints("notify", "test", "siem")
	if !strings.Contains(text, "202: thank") || strings.Contains(text, "\x1b") {
		t.Errorf("it says %q", text)
	}
	golden.Check(t, "taken", golden.MaskTimes(text))
	sample := gjson.Parse(<-bodies)
	if sample.Get("type").String() != "custom-vault.sample" {
		t.Errorf("sent %s", sample)
	}
	golden.Check(t, "the sample", withoutUser(t, sample.Get("data.sentence").String()))
	status.Store(http.StatusForbidden)
	code, said := m.quiet("notify", "test", "siem")
	if code != exit.Failed || !strings.Contains(said, "(unauthorized)") {
		t.Errorf("ends with %d: %s", code, said)
	}
	golden.Check(t, "not taken", golden.MaskTimes(said))
	<-bodies
	if code, said := m.quiet("notify", "test", "chat"); code != exit.Unknown {
		t.Errorf("ends with %d: %s", code, said)
	}
	if list := m.prints("notify", "list", "--json"); !gjson.Get(list, "0.away").Bool() {
		t.Errorf("it stands %s", list)
	}
	golden.Check(t, "the list", golden.MaskTimes(m.prints("notify", "list")))
	status.Store(http.StatusOK)
	m.prints("notify", "test", "siem")
	<-bodies
	m.alerts(alertLine("1.1", 12))
	if e := gjson.Parse(<-bodies); e.Get("data.alert_id").String() != "1.1" {
		t.Errorf("sent %s", e)
	}
	if list := gjson.Parse(m.prints("notify", "list", "--json")); list.Get("0.away").Bool() || !list.Get("0.last_success").Exists() {
		t.Errorf("it stands %s", list)
	}
	must(t, m.end())
}

package daemon

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

// patience bounds what a test waits for; a busy machine takes long.
const patience = 60 * time.Second

// testManager is what the daemon finds on a manager's machine: Wazuh's folders, analysisd's queue, systemd.
type testManager struct {
	t      *testing.T
	dir    string
	queue  *net.UnixConn
	notify *net.UnixConn
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newManager(t *testing.T) *testManager {
	t.Helper()
	dir, err := os.MkdirTemp("", "cv") // short: sockets have short paths
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	m := &testManager{t: t, dir: dir}
	for _, folder := range []string{"ossec/logs/alerts", "ossec/queue/custom-vault/journal", "ossec/queue/sockets", "state"} {
		must(t, os.MkdirAll(m.path(folder), 0o700))
	}
	must(t, os.WriteFile(m.path("ossec/logs/alerts/alerts.json"), nil, 0o600))
	m.queue, m.notify = m.listen("ossec/queue/sockets/queue"), m.listen("notify")
	return m
}

func (m *testManager) path(name string) string { return filepath.Join(m.dir, name) }

func (m *testManager) listen(name string) *net.UnixConn {
	m.t.Helper()
	conn, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: m.path(name), Net: "unixgram"})
	must(m.t, err)
	m.t.Cleanup(func() { conn.Close() })
	return conn
}

// configure writes the configuration, with more in it than where things are.
func (m *testManager) configure(more string) {
	m.t.Helper()
	text := fmt.Sprintf("wazuh: {home: %[1]s/ossec}\nstore: {dir: %[1]s/state}\ncontrol: {socket: %[1]s/control}\nlog: {file: \"\"}\n"+
		"decide: {halt_file: %[1]s/halt}\n%[2]s\n", m.dir, more)
	must(m.t, os.WriteFile(m.path("config.yml"), []byte(text), 0o600))
}

func (m *testManager) load() (config.Config, error) { return config.Load(m.path("config.yml")) }

// alerts appends one to alerts.json, and waits for its event.
func (m *testManager) alerts(id string) {
	m.t.Helper()
	now := time.Now()
	line := fmt.Sprintf(`{"timestamp":%q,"rule":{"level":12,"description":"d","id":"100605","groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"m"},"id":%q,"full_log":"{\"auth\":{\"accessor\":\"a\"},\"request\":{\"id\":\"r-%s\",\"operation\":\"read\",\"path\":\"secret/data/x\"},`+
		`\"time\":\"%s\",\"type\":\"response\"}","decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`+"\n",
		now.Format("2006-01-02T15:04:05.000-0700"), id, id, now.UTC().Format(time.RFC3339))
	file, err := os.OpenFile(m.path("ossec/logs/alerts/alerts.json"), os.O_APPEND|os.O_WRONLY, 0)
	must(m.t, err)
	defer file.Close()
	_, err = file.WriteString(line)
	must(m.t, err)
	m.hears(m.queue, `"alert_id":"`+id+`"`)
}

// hears waits for a datagram that holds a text.
func (m *testManager) hears(conn *net.UnixConn, text string) {
	m.t.Helper()
	must(m.t, conn.SetReadDeadline(time.Now().Add(patience)))
	for b := make([]byte, 1<<16); ; {
		n, err := conn.Read(b)
		if err != nil {
			m.t.Fatalf("%s is never said: %v", text, err)
		}
		if strings.Contains(string(b[:n]), text) {
			return
		}
	}
}

// A program that is not cmd/enrich starts the daemon, has it read the configuration anew, and ends it. Nothing of it is
// left in the process. (It is not parallel, so that no other test's goroutines are there.)
func TestTheDaemonIsALibrary(t *testing.T) {
	m := newManager(t)
	m.configure("publish: {what: all}")
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	m.hears(m.notify, "READY=1")
	m.alerts("1.1")
	m.configure("publish: {what: all, pace: 999}")
	must(t, d.Reload(t.Context()))
	m.alerts("1.2")
	m.configure("publish: {what: everything}")
	if err := d.Reload(t.Context()); err == nil || !strings.Contains(err.Error(), "everything") {
		t.Errorf("a bad configuration: %v", err)
	}
	m.alerts("1.3")
	end()
	must(t, <-ended)
	if err := d.Reload(t.Context()); err == nil {
		t.Error("a daemon that has ended was reloaded")
	}
	must(t, d.Close())
	goleak.VerifyNone(t)
}

// A fault that came a moment before the daemon ended is known to the next one.
func TestTheLastFaultsAreKept(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	m.configure("")
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	m.hears(m.notify, "READY=1")
	must(t, os.WriteFile(m.path("halt"), nil, 0o600))
	end()
	must(t, <-ended)
	must(t, d.Close())
	kept, err := sqlite.Open(t.Context(), m.path("state"))
	must(t, err)
	defer kept.Close()
	if faults, err := kept.Faults(t.Context()); err != nil || len(faults) != 1 || faults[0].Code != "halted" {
		t.Errorf("kept: %+v, %v", faults, err)
	}
}

// What followers report while they are opened is known as long as it is so: they report it once.
func TestASourceThatCannotBeReadFromTheStartIsAFault(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	m.configure("")
	must(t, os.RemoveAll(m.path("ossec/logs/alerts")))
	must(t, os.WriteFile(m.path("ossec/logs/alerts"), nil, 0o600)) // in the place of the folder
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	m.hears(m.notify, "READY=1")
	r := &catalog.Report{Now: time.Now().Add(time.Minute)}
	if d.monitor.current().reportFaults(ctx, r); !r.Has(catalog.SourceUnreadable, "alerts") || r.Has(catalog.SourceUnreadable, "journal") {
		t.Errorf("faults: %+v", r.Found)
	}
	end()
	must(t, <-ended)
	must(t, d.Close())
}

func TestADaemonThatNeverRanHoldsNothing(t *testing.T) {
	m := newManager(t)
	m.configure("")
	for range 2 { // the second one finds the store free
		d, err := New(t.Context(), Options{Load: m.load, Stderr: t.Output()})
		must(t, err)
		must(t, d.Close())
	}
	goleak.VerifyNone(t)
}

func TestTheStoreForgetsByAgeAndBySize(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	m.configure("")
	cfg, err := m.load()
	must(t, err)
	s, err := openSharedState(t.Context(), cfg, Options{}, nil)
	must(t, err)
	t.Cleanup(func() { s.close() })
	now := time.Now()
	must(t, s.store.Commit(t.Context(), store.Commit{
		At: now, Alerts: []store.Alert{{Key: alert.Key{1}, At: now}}, Events: []event.Message{{EventID: "waits", Body: []byte("{}")}},
	}))
	inst := &instance{sharedState: s, cfg: cfg}
	s.monitor = newMonitor(Options{}, health.NewMonitor(t.Context(), s.store, nil))
	kept := func() bool {
		t.Helper()
		known, err := s.store.Known(t.Context(), []*alert.Alert{{Key: alert.Key{1}, Timestamp: now}})
		must(t, err)
		return known[alert.Key{1}]
	}
	// Over its size, but within the time in which a line may come again.
	inst.cfg.Store.MaxSize = 0
	must(t, inst.pruneStore(t.Context(), now.Add(config.ShortestKeep-time.Hour)))
	if !kept() {
		t.Fatal("what may still arrive was forgotten")
	}
	must(t, inst.pruneStore(t.Context(), now.Add(config.ShortestKeep+time.Hour)))
	if kept() {
		t.Error("over its size, and nothing was forgotten")
	}
	if backlog, err := s.store.Backlog(t.Context()); err != nil || backlog.Events[""].Pending != 1 {
		t.Errorf("%d events have to leave, want 1: %v", backlog.Events[""].Pending, err)
	}
}

package daemon_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// past is a daemon that has been at work for a while: analysisd writes its events into alerts.json.
type past struct {
	*machine
	api    *wazuhAPI
	events chan gjson.Result
	sent   map[string]int // datagrams, by event id
}

// newPast has a machine that is armed. Nothing has run on it yet. What is ordered to seal seals.
func newPast(t *testing.T) *past {
	t.Helper()
	p := &past{machine: newMachine(t), events: make(chan gjson.Result, 1000), sent: make(map[string]int)}
	p.api = newWazuhAPI(t, func(string) string {
		p.api.Seal(true)
		return orderSent
	})
	p.arm(p.api, "armed", p.api.Server)
	go p.analysisd()
	return p
}

// analysisd takes events until the machine is gone, and writes an alert about each.
func (p *past) analysisd() {
	for b := make([]byte, 1<<16); ; {
		n, err := p.queue.Read(b)
		if err != nil {
			close(p.events)
			return
		}
		_, body, _ := strings.Cut(string(b[:n]), "{")
		e := gjson.Get("{"+body, "custom_vault")
		p.alerts(echoOf(e.Get("event_id").String()) + "\n")
		p.events <- e
	}
}

// untilEvent waits for an event that is as it should be.
func (p *past) untilEvent(what string, wanted func(gjson.Result) bool) gjson.Result {
	p.t.Helper()
	late := time.After(patience)
	var last gjson.Result
	for {
		select {
		case last = <-p.events:
			p.sent[last.Get("event_id").String()]++
			if wanted(last) {
				return last
			}
		case <-late:
			p.t.Fatalf("no event %s; the last one is %s", what, last)
		}
	}
}

// aboutAlert says that an event is about an alert; held also names a guard that held it back.
func aboutAlert(alert, held string) func(gjson.Result) bool {
	return func(e gjson.Result) bool {
		return e.Get("alert_id").String() == alert && e.Get("event").String() == "enriched" && strings.Contains(e.Get("decision.held").Raw, held)
	}
}

// ofKind says that an event is of a kind.
func ofKind(name string) func(gjson.Result) bool {
	return func(e gjson.Result) bool { return e.Get("event").String() == name }
}

// works lets the daemon handle some alerts, of which the last one would seal, and end.
func (p *past) works(alerts ...string) {
	p.t.Helper()
	for _, id := range alerts {
		p.alerts(alertLine(id, 12))
		p.untilEvent("about "+id, aboutAlert(id, ""))
	}
	p.rests()
	must(p.t, p.end())
	p.api.Seal(false)
}

// rests waits until no event and no plan is under way.
func (p *past) rests() {
	p.t.Helper()
	p.until("nothing is under way", func(s service.Status) bool {
		return s.Outbox.Pending+s.Outbox.Sent+s.Responses.Waiting+s.Responses.Running == 0
	})
}

// ends ends the daemon, and holds that it has published nothing twice.
func (p *past) ends() {
	p.t.Helper()
	p.rests()
	if err := p.end(); err != nil {
		p.t.Error(err)
	}
	for len(p.events) > 0 {
		p.sent[(<-p.events).Get("event_id").String()]++
	}
	for id, times := range p.sent {
		if times != 1 {
			p.t.Errorf("event %s was published %d times", id, times)
		}
	}
}

// ordered holds how many orders to seal have left.
func (p *past) ordered(want int) {
	p.t.Helper()
	if got := p.api.count(); got != want {
		p.t.Errorf("%d orders to seal have left, want %d", got, want)
	}
}

// There is no store yet, and today's alerts.json and the hook's journal have alerts that would seal.
func TestAFirstStartActsOnNothingOlder(t *testing.T) {
	t.Parallel()
	for name, since := range map[string]time.Duration{"new lines only": 0, "since an hour ago": time.Hour} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPast(t)
			p.alerts(alertAt("1.1", 12, time.Now().Add(-109*time.Second)))
			p.journal(alertAt("1.2", 12, time.Now().Add(-11*time.Minute)))
			p.start(func(o *daemon.Options) { o.Since = since })
			if since > 0 {
				p.untilEvent("about what was before", aboutAlert("1.1", "before-start"))
			}
			p.ordered(0)
			p.alerts(alertLine("1.3", 12))
			p.api.await(t, 1)
			p.untilEvent("about the new alert", aboutAlert("1.3", ""))
			p.ends()
			if n := len(p.sent); since == 0 && n > 5 { // about the new one, the response, and the heads of the ledger when it began and ended
				t.Errorf("%d events: old lines were read", n)
			}
		})
	}
}

// What somebody does to the store's folder while the daemon is off, or runs.
func TestALostOrRestoredStoreIsNoticed(t *testing.T) {
	t.Parallel()
	remove := func(p *past) {
		entries, err := os.ReadDir(p.path("state"))
		must(p.t, err)
		for _, entry := range entries {
			must(p.t, os.RemoveAll(p.path("state/"+entry.Name())))
		}
	}
	restore := func(p *past) {
		remove(p)
		must(p.t, os.CopyFS(p.path("state"), os.DirFS(p.path("copy"))))
	}
	for name, c := range map[string]struct {
		spoil func(*past)
		since time.Duration
	}{
		"deleted":                          {remove, 0},
		"deleted, and read again":          {remove, time.Hour},
		"the database alone":               {func(p *past) { must(p.t, os.Remove(p.path("state/state.db"))) }, 0},
		"an old copy":                      {restore, 0},
		"an old copy over the newer store": {func(p *past) { copyOver(p, "copy", "state") }, 0},
		"an old copy, and no mark of it":   {func(p *past) { restore(p); must(p.t, os.Remove(p.path(markFile))) }, 0},
		"an old copy, with rotated alerts": {func(p *past) { restore(p); rotate(p) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPast(t)
			p.start()
			p.works("1.1")
			must(t, os.CopyFS(p.path("copy"), os.DirFS(p.path("state"))))
			p.start()
			p.works("1.2", "1.3")
			orders := p.api.count()
			c.spoil(p)
			p.alerts(alertAt("1.4", 12, time.Now().Add(-2*time.Second))) // while nobody looks
			p.start(func(o *daemon.Options) { o.Since = c.since })
			golden.Check(t, "", golden.MaskTimes(p.untilEvent("about the store", ofKind("store")).Get("sentence").String()))
			p.untilEvent("about what came meanwhile", aboutAlert("1.4", "before-start"))
			p.ordered(orders)
			p.hasFault("store-replaced")
			p.ends()
			p.start() // it is told once
			p.alerts(strings.ReplaceAll(alertLine("1.5", 12), `"100617"`, `"100605"`))
			p.untilEvent("about the next alert", aboutAlert("1.5", ""))
			p.ends()
		})
	}
}

const markFile = "ossec/queue/custom-vault/journal/" + sqlite.MarkFile

// copyOver writes files into those that are there, which keep their inodes.
func copyOver(p *past, from, to string) {
	must(p.t, filepath.WalkDir(p.path(from), func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(p.path(from), path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(p.path(to), name), text, 0o600)
	}))
}

// rotate begins a new alerts.json, as analysisd does at midnight.
func rotate(p *past) {
	const dated = "ossec/logs/alerts/2026/Nov/ossec-alerts-24.json"
	must(p.t, os.MkdirAll(filepath.Dir(p.path(dated)), 0o755))
	must(p.t, os.Rename(p.path("ossec/logs/alerts/alerts.json"), p.path(dated)))
	p.append("ossec/logs/alerts/2026/Nov/ossec-alerts-25.json", "")
	must(p.t, os.Link(p.path("ossec/logs/alerts/2026/Nov/ossec-alerts-25.json"), p.path("ossec/logs/alerts/alerts.json")))
}

// The same copy is put back twice.
func TestEachRestoreIsNoticed(t *testing.T) {
	t.Parallel()
	p := newPast(t)
	p.start()
	p.works("1.1")
	must(t, os.CopyFS(p.path("copy"), os.DirFS(p.path("state"))))
	p.start()
	p.works("1.2")
	for range 2 {
		must(t, os.RemoveAll(p.path("state")))
		must(t, os.CopyFS(p.path("state"), os.DirFS(p.path("copy"))))
		must(t, os.Chmod(p.path("state"), 0o700))
		p.start()
		p.untilEvent("about the store", ofKind("store"))
		p.ends()
	}
}

// The folder is deleted while the daemon runs. Nothing can be kept then, and lines wait; what was done is not done
// again.
func TestAStoreThatIsDeletedUnderTheDaemon(t *testing.T) {
	t.Parallel()
	p := newPast(t)
	p.start()
	p.alerts(alertLine("1.1", 12))
	p.untilEvent("about the alert", aboutAlert("1.1", ""))
	p.rests()
	p.api.Seal(false)
	orders := p.api.count()
	must(t, os.RemoveAll(p.path("state")))
	must(t, os.Mkdir(p.path("state"), 0o700))
	p.alerts(alertLine("1.2", 12))
	p.until("status says so", func(s service.Status) bool { return strings.Contains(codesOf(s.Faults), "store-failing") })
	must(t, p.end())
	p.start()
	p.untilEvent("about the store", ofKind("store"))
	p.untilEvent("about the alert that waited", aboutAlert("1.2", "before-start"))
	p.ordered(orders)
	p.ends()
}

// What the first release left is no loss, and goes on.
func TestAnUpgradeIsNoLoss(t *testing.T) {
	t.Parallel()
	p := newPast(t)
	file, err := os.Open("../../internal/store/testdata/schema-1.db.gz")
	must(t, err)
	defer file.Close()
	zip, err := gzip.NewReader(file)
	must(t, err)
	text, err := io.ReadAll(zip)
	must(t, err)
	must(t, os.WriteFile(p.path("state/state.db"), text, 0o600))
	for range 2 {
		p.start()
		p.alerts(alertLine(fmt.Sprintf("1.%d", time.Now().UnixNano()), 12))
		p.untilEvent("about an alert", func(e gjson.Result) bool { return strings.HasPrefix(e.Get("alert_id").String(), "1.") })
		if _, said := p.statusSays("--json"); strings.Contains(said, "store-replaced") {
			t.Errorf("status says %s", said)
		}
		must(t, p.end())
	}
}

// Vault has never told how our token shows there. Then it does, and is away again.
func TestNothingIsActedOnBeforeOurOwnTokenIsKnown(t *testing.T) {
	t.Parallel()
	p := newPast(t)
	vault, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(vault.Close)
	p.arm(p.api, "armed", vault)
	must(t, os.WriteFile(p.path("token"), []byte("t\n"), 0o400))
	config, err := os.ReadFile(p.path("config.yml"))
	must(t, err)
	p.replace(strings.ReplaceAll(string(config), "{name: c1,", "{name: c1, token_file: "+p.path("token")+","))
	vault.Always("", vaultfake.Status(503, "Vault is sealed"))
	p.start()
	p.alerts(alertLine("1.1", 12))
	p.untilEvent("held back", aboutAlert("1.1", "own-unknown"))
	p.until("status says so", func(s service.Status) bool { return strings.Contains(codesOf(s.Faults), "own-token-unknown") })
	vault.Always("", nil)
	p.until("it is known", func(s service.Status) bool { return !strings.Contains(codesOf(s.Faults), "own-token-unknown") })
	must(t, p.end())
	p.ordered(0)
	vault.Always("", vaultfake.Status(503, "Vault is sealed"))
	p.start() // it was known once
	p.alerts(alertLine("1.2", 12))
	p.api.await(t, 1)
	must(t, p.end())
}

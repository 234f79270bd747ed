package daemon_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/store/sqlite"
	"custom-vault/test/vaultfake"
)

// ours is an alert about a request with the daemon's own token that succeeded at Vault.
func ours(request, path string, at time.Time) string {
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":3,"description":"d","id":"100601","groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"m"},"id":"1.%s","full_log":"{\"auth\":{\"accessor\":\"our-accessor\"},\"request\":{\"id\":\"%s\",\"operation\":\"update\",\"path\":\"%s\"},`+
		`\"time\":\"%s\",\"type\":\"response\"}","decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`,
		at.Format("2006-01-02T15:04:05.000-0700"), request, request, path, at.UTC().Format(time.RFC3339Nano))
}

// next reads datagrams until one is of a kind about an alert; "" is any. It returns how many intruders came on the way.
func (m *testManager) next(t *testing.T, kind, alert string) (intruders int) {
	t.Helper()
	if err := m.socket.SetReadDeadline(time.Now().Add(3 * time.Minute)); err != nil {
		t.Fatal(err)
	}
	for buffer := make([]byte, 1<<16); ; {
		n, err := m.socket.Read(buffer)
		if err != nil {
			t.Fatalf("no %s event about alert %s: %v", kind, alert, err)
		}
		event := gjson.GetBytes(buffer[strings.IndexByte(string(buffer[:n]), '{'):n], "custom_vault")
		if event.Get("event").String() == "intruder" {
			intruders++
		}
		m.last = event
		if event.Get("event").String() == kind && event.Get("alert_id").String() == alert {
			return intruders
		}
	}
}

// The daemon is killed while a request with its token waits to be told from its own, and while one of its own is under
// way. It is killed once more, and ended, and still tells of the one intruder, and once.
func TestSlowAnIntruderIsToldOnceAcrossKills(t *testing.T) {
	t.Parallel()
	fake, err := vaultfake.Start(vaultfake.Good, "secret-of-the-lookup-token", "our-accessor")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	fake.Always("auth/token/lookup-accessor", fake.Hang())
	m := newManager(t, strings.TrimPrefix(fake.URL, "https://"))
	if err := os.WriteFile(filepath.Join(m.dir, "ca.pem"), fake.CAPEM, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := m.serve(t)
	kill := func() {
		t.Helper()
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
		cmd = m.serve(t)
	}
	write(t, m.alerts, ours("stolen", "auth/token/create", time.Now()))
	m.next(t, "enriched", "1.stolen") // so its line was read
	asked := time.Now()
	write(t, m.alerts, variants(t, 1, 1)...)
	for deadline := time.Now().Add(patience); fake.Count("auth/token/lookup-accessor") == 0; {
		if time.Now().After(deadline) {
			t.Fatal("vault was not asked about the other alert")
		}
		time.Sleep(time.Millisecond) // the fake has nothing to wait on
	}
	kill() // without an answer
	write(t, m.alerts, ours("own", "auth/token/lookup-accessor", asked))
	m.next(t, "enriched", "1.own")
	kill()
	if n := m.next(t, "intruder", "1.stolen"); n != 1 {
		t.Errorf("%d intruders, the last of them who stole the token", n)
	}
	kill()
	write(t, m.alerts, variants(t, 2, 1)...)
	if n := m.next(t, "enriched", gjson.Get(variants(t, 2, 1)[0], "id").String()); n != 0 {
		t.Errorf("%d intruders were told again", n)
	}
	terminate(t, cmd)
	s, err := sqlite.Open(t.Context(), filepath.Join(m.dir, "state"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	if waiting, err := s.Suspects(t.Context()); err != nil || len(waiting) != 0 {
		t.Errorf("suspects still wait: %v, %v", waiting, err)
	}
}

// audited are the alerts about a request to the fake, with the daemon's token: the records that Vault writes of it. It
// writes none of questions that need no token.
func audited(r vaultfake.Request) []string {
	if r.Path == "sys/seal-status" || r.Path == "sys/leader" {
		return nil
	}
	operation := map[string]string{http.MethodPut: "update", http.MethodGet: "read"}[r.Method]
	var lines []string
	for _, kind := range []string{"request", "response"} {
		line := strings.NewReplacer(`\"operation\":\"update\"`, `\"operation\":\"`+operation+`\",\"remote_address\":\"127.0.0.1\"`, "response", kind, `"1.`, `"1.`+kind+"-").
			Replace(ours(r.ID, r.Path, time.Now()))
		if accessor, asks := r.Body["accessor"]; asks && accessor != "our-accessor" { // the fake knows no other
			line = strings.Replace(line, `\"type\":\"response`, `\"error\":\"invalid accessor\",\"type\":\"response`, 1)
		}
		lines = append(lines, line)
	}
	return lines
}

// audit writes the alerts about all requests to the fake so far, and then about each new one until the test ends.
func (m *testManager) audit(t *testing.T, fake *vaultfake.Server) {
	t.Helper()
	written := 0
	catchUp := func() {
		for _, r := range fake.Requests()[written:] {
			write(t, m.alerts, audited(r)...)
			written++
		}
	}
	catchUp()
	var auditing sync.WaitGroup
	t.Cleanup(auditing.Wait)
	auditing.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(50 * time.Millisecond) { // the fake has nothing to wait on
			catchUp()
		}
	})
}

// The daemon, commands beside it, one that is killed and a daemon that is killed ask Vault about tokens that live,
// tokens that are gone, entities that are gone, and get no answer. Vault writes a record of each. Then somebody else
// asks.
func TestSlowOnlyTheIntruderIsTakenForOne(t *testing.T) {
	t.Parallel()
	fake, err := vaultfake.Start(vaultfake.Good, "secret-of-the-lookup-token", "our-accessor")
	must(t, err)
	t.Cleanup(fake.Close)
	m := newManager(t, strings.TrimPrefix(fake.URL, "https://"))
	must(t, os.WriteFile(filepath.Join(m.dir, "ca.pem"), fake.CAPEM, 0o600))
	daemon := m.serve(t)
	command := func(args ...string) *exec.Cmd {
		return exec.CommandContext(t.Context(), "enrich", append([]string{"-c", filepath.Join(m.dir, "config.yml")}, args...)...)
	}
	const entity = "11111111-2222-3333-4444-555555555555"
	line := filepath.Join(m.dir, "alert.json")
	must(t, os.WriteFile(line, []byte(variants(t, 3, 1)[0]+"\n"), 0o600))
	for _, args := range [][]string{{"lookup", "our-accessor"}, {"lookup", "gone"}, {"lookup", entity}, {"alert", "--dry-run", line}} {
		if out, err := command(args...).CombinedOutput(); len(out) == 0 {
			t.Errorf("enrich %s: %v", strings.Join(args, " "), err)
		}
	}
	write(t, m.alerts, variants(t, 1, 1)...) // whose token and entity the fake does not know
	m.next(t, "enriched", gjson.Get(variants(t, 1, 1)[0], "id").String())

	release := fake.Hold("auth/token/lookup-accessor")
	for _, killed := range []*exec.Cmd{command("lookup", "under-way"), daemon} {
		before := fake.Count("auth/token/lookup-accessor")
		if killed == daemon {
			write(t, m.alerts, strings.ReplaceAll(variants(t, 2, 1)[0], "accessor\\\":\\\"", "accessor\\\":\\\"other"))
		} else {
			must(t, killed.Start())
		}
		for deadline := time.Now().Add(patience); fake.Count("auth/token/lookup-accessor") == before; time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal("vault was not asked") // the fake has nothing to wait on
			}
		}
		must(t, killed.Process.Kill())
		_ = killed.Wait()
	}
	release()
	m.serve(t)
	m.audit(t, fake)
	if n := len(fake.Requests()); n < 12 {
		t.Errorf("only %d requests", n)
	}
	write(t, m.alerts, ours("stolen", "auth/token/lookup-accessor", time.Now()))
	if n := m.next(t, "intruder", "1.stolen"); n != 1 || m.last.Get("intruder.requests").Int() != 1 {
		t.Errorf("%d events about intruders; the last: %s", n, m.last)
	}
}

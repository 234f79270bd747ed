package daemon_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/test/vaultfake"
)

const floodConfig = `
wazuh: {home: %[1]s/ossec}
clusters:
  - name: prod
    ca_file: %[1]s/ca.pem
    token_file: %[1]s/token
    nodes: [{name: vault-1, address: %[2]q, agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
decide: {rules: article, halt_file: %[1]s/halt}
publish: {what: %[3]s}
store: {dir: %[1]s/state}
control: {socket: ""}
log: {format: text, file: ""}
`

// What a flood is, and how far away Vault is meanwhile.
const (
	floodTime   = time.Minute
	unknown     = 3_000 // accessors that are new to the daemon
	distance    = 350 * time.Millisecond
	actEvery    = time.Second
	decidedSoon = 2 * time.Second // the aim at p99
)

// BenchmarkFlood has thousands of tokens act that the daemon does not know, with Vault far away, and now and then one
// whose alert a rule can act on. It tells how long it takes from that alert's line to the event with the decision, and
// how many datagrams an event takes. In analysisd's place it writes each event back into alerts.json, once a second.
func BenchmarkFlood(b *testing.B) {
	for _, c := range []struct {
		name, what, rule string
		level            int
	}{{"notable", "notable", "100605", 3}, {"all", "all", "100605", 3}, {"notable, a rule can act on each", "notable", "100617", 14}} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				f := newFlood(b, c.what)
				f.run(b, c.rule, c.level)
				f.report(b, c.name)
			}
		})
	}
}

type flood struct {
	*testManager
	vault *vaultfake.Server

	mu        sync.Mutex
	datagrams int
	events    map[string]bool
	written   map[string]time.Time // alerts that a rule can act on, by id
	took      []time.Duration
	echoes    []string
}

func newFlood(b *testing.B, what string) *flood {
	b.Helper()
	vault, err := vaultfake.Start(vaultfake.Good, "secret-of-the-lookup-token", "our-accessor")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(vault.Close)
	vault.Distance(distance)
	f := &flood{testManager: newManager(b, nowhere), vault: vault, events: make(map[string]bool), written: make(map[string]time.Time)}
	for file, text := range map[string]string{"ca.pem": string(vault.CAPEM), "config.yml": fmt.Sprintf(floodConfig, f.dir, vault.URL, what)} {
		if err := os.WriteFile(filepath.Join(f.dir, file), []byte(text), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	return f
}

// alert is a line about a read by a token that Vault knows.
func (f *flood) alert(id, accessor, rule string, level int) string {
	f.vault.Token(accessor, map[string]any{"display_name": "token-" + accessor})
	now := time.Now()
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":%d,"description":"d","id":%q,"groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"m"},"id":%q,"full_log":"{\"auth\":{\"accessor\":\"%s\",\"policies\":[\"default\"]},\"request\":{\"id\":\"r-%s\",`+
		`\"operation\":\"read\",\"path\":\"secret/data/x\"},\"time\":\"%s\",\"type\":\"response\"}","decoder":{"name":"vault-audit"},`+
		`"location":"/var/log/vault_audit.log"}`,
		now.Format("2006-01-02T15:04:05.000-0700"), level, rule, id, accessor, id, now.UTC().Format(time.RFC3339Nano))
}

func (f *flood) run(b *testing.B, rule string, level int) {
	cmd := f.serve(b)
	go f.receive()
	begun, acted := time.Now(), 0
	flushed := begun
	for i := 0; i < unknown; i++ {
		time.Sleep(time.Until(begun.Add(time.Duration(i) * floodTime / unknown)))
		lines := []string{f.alert(fmt.Sprintf("1.%d", i), fmt.Sprintf("unknown-%05d", i), rule, level)}
		if time.Since(begun) > time.Duration(acted+1)*actEvery {
			acted++
			id := fmt.Sprintf("2.%d", acted)
			lines = append(lines, f.alert(id, fmt.Sprintf("acting-%03d", acted), "100617", 14))
			f.mu.Lock()
			f.written[id] = time.Now()
			f.mu.Unlock()
		}
		if time.Since(flushed) > time.Second {
			flushed = time.Now()
			lines = append(lines, f.takeEchoes()...)
		}
		write(b, f.alerts, lines...)
	}
	// Until nothing is left, and what was not seen in time would be sent again.
	for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); {
		time.Sleep(time.Second)
		write(b, f.alerts, f.takeEchoes()...)
		if time.Since(begun) > 2*floodTime+10*time.Second && f.left() == 0 {
			break
		}
	}
	terminate(b, cmd)
}

var eventID = regexp.MustCompile(`"event_id":"([^"]+)"`)

// receive takes the daemon's datagrams.
func (f *flood) receive() {
	for buffer := make([]byte, 1<<16); ; {
		n, err := f.socket.Read(buffer)
		if err != nil {
			return
		}
		text := string(buffer[:n])
		f.mu.Lock()
		f.datagrams++
		if id := eventID.FindStringSubmatch(text); id != nil {
			f.events[id[1]] = true
			f.echoes = append(f.echoes, echoOf(id[1]))
		}
		if id := alertID.FindStringSubmatch(text); id != nil {
			if at, ok := f.written[id[1]]; ok {
				f.took = append(f.took, time.Since(at))
				delete(f.written, id[1])
			}
		}
		f.mu.Unlock()
	}
}

func echoOf(event string) string {
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":3,"id":"100631","groups":["vault_enriched"]},"agent":{"id":"001","name":"vault-1"},"manager":{"name":"m"},`+
		`"id":"3.%s","decoder":{"name":"json"},"data":{"integration":"custom-vault","custom_vault":{"event":"enriched","event_id":%q}},"location":"custom-vault"}`,
		time.Now().Format("2006-01-02T15:04:05.000-0700"), event, event)
}

func (f *flood) takeEchoes() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	echoes := f.echoes
	f.echoes = nil
	return echoes
}

// left is how many alerts that a rule can act on were not decided on.
func (f *flood) left() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.written)
}

func (f *flood) report(b *testing.B, what string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	slices.Sort(f.took)
	if len(f.took) == 0 {
		b.Fatal("no alert was decided on that a rule can act on")
	}
	p50, p99 := f.took[len(f.took)/2], f.took[int(0.99*float64(len(f.took)-1)+0.5)]
	each := float64(f.datagrams) / float64(len(f.events))
	b.ReportMetric(p50.Seconds(), "p50-s")
	b.ReportMetric(p99.Seconds(), "p99-s")
	b.ReportMetric(each, "datagrams/event")
	b.ReportMetric(0, "ns/op")
	fmt.Printf("flood of %d unknown accessors a minute, Vault %s away, publish %s: an alert that a rule can act on is decided on within p50 %.2f s, p99 %.2f s, %.2f of %s; %d events, %.3f datagrams an event; %d not decided on\n",
		unknown, distance, what, p50.Seconds(), p99.Seconds(), p99.Seconds()/decidedSoon.Seconds(), decidedSoon, len(f.events), each, len(f.written))
}

// BenchmarkUrgentBehindABacklog writes 8,000 reads by tokens of 500 entities at once, and behind them an alert that a rule
// acts on. The daemon knows none of them, and Vault is far away.
func BenchmarkUrgentBehindABacklog(b *testing.B) {
	for b.Loop() {
		f := newFlood(b, "notable")
		read := func(id, entity, rule string, level int) string {
			line := f.alert(id, "token-"+id, rule, level)
			f.vault.Token("token-"+id, map[string]any{"entity_id": entity})
			f.vault.Entity(entity, map[string]any{"name": entity})
			return strings.Replace(line, `\"policies\"`, `\"entity_id\":\"`+entity+`\",\"policies\"`, 1)
		}
		cmd := f.serve(b)
		go f.receive()
		var lines []string
		for i := range 8000 {
			lines = append(lines, read(fmt.Sprint("1.", i), fmt.Sprint("entity-", i%500), "100612", 3))
		}
		lines = append(lines, read("2.1", "thief", "100617", 14))
		time.Sleep(6 * distance) // the daemon's login
		f.mu.Lock()
		f.written["2.1"] = time.Now()
		f.mu.Unlock()
		write(b, f.alerts, lines...)
		for end := time.Now().Add(time.Minute); f.left() > 0; time.Sleep(10 * time.Millisecond) {
			if time.Now().After(end) {
				b.Fatal("the urgent alert has no event")
			}
		}
		terminate(b, cmd)
		b.ReportMetric(f.took[0].Seconds(), "s")
	}
	b.ReportMetric(0, "ns/op")
}

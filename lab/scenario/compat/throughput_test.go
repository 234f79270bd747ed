package compat

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/postgres"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/testbed/scratch"
)

// backlogConfig has the defaults but for paths. The cluster has no token, so the records alone say who acted.
const backlogConfig = `
wazuh: {home: %[1]s}
clusters:
  - name: prod
    ca_file: %[1]s/ca.pem
    nodes: [{name: vault-1, address: "https://127.0.0.1:1", agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
store: {dir: %[1]s/state%[2]s}
metrics: {listen: "unix:%[1]s/metrics"}
control: {socket: ""}
log: {file: ""}
`

const backlog = 100_000

// readRecord has the fields of a read as Vault 1.21 records it. Its arguments are token, request, secret, time and entity.
const readRecord = `{"auth":{"accessor":"acc%021[1]d","client_token":"hmac-sha256:%064[1]d","display_name":"userpass-user",` +
	`"entity_id":"%08[5]d-3014-8b9c-d5b6-dadac943facf","metadata":{"username":"user"},"policies":["default","readonly"],` +
	`"policy_results":{"allowed":true,"granting_policies":[{"type":""},{"name":"readonly","namespace_id":"root","type":"acl"}]},` +
	`"token_policies":["default","readonly"],"token_ttl":2764800,"token_type":"service"},` +
	`"request":{"client_id":"%08[5]d-3014-8b9c-d5b6-dadac943facf","client_token":"hmac-sha256:%064[1]x","client_token_accessor":"acc%021[1]d",` +
	`"headers":{"user-agent":["Go-http-client/1.1"]},"id":"%08[2]d-47a2-daf9-501f-045c87b8fb55","mount_class":"secret",` +
	`"mount_point":"secret/","mount_running_version":"v0.25.0+builtin","mount_type":"kv","namespace":{"id":"root"},"operation":"read",` +
	`"path":"secret/data/app-%[3]d","remote_address":"10.1.2.3","remote_port":47096},"time":%[4]q,"type":"response"}`

// writeBacklog writes reads of 1,000 entities, each with ten tokens and ten secrets: with more they would all be thieves. One in a hundred
// is notable, and so is each entity's first. Each alert has its record twice, as analysisd writes it, and they are a millisecond apart, the
// most that an agent sends.
func writeBacklog(to io.Writer, n int, until time.Time) error {
	lines := bufio.NewWriter(to)
	for i := range n {
		level, at := 3, until.Add(time.Duration(i-n)*time.Millisecond)
		if i%100 == 0 {
			level = 12
		}
		record := fmt.Sprintf(readRecord, i%10_000, i, i%1000+i/1000%10, at.UTC().Format(time.RFC3339Nano), i%1000)
		fmt.Fprintf(lines, `{"timestamp":%q,"rule":{"level":%d,"description":"Vault: a secret was read","id":"100605","groups":["vault"]},`+
			`"agent":{"id":"001","name":"vault-1","ip":"10.0.0.7"},"manager":{"name":"m"},"id":"1.%d","full_log":%q,`+
			`"decoder":{"name":"vault-audit"},"data":%[4]s,"location":"/var/log/vault_audit.log"}`+"\n",
			at.Format("2006-01-02T15:04:05.000-0700"), level, i, record)
	}
	return lines.Flush()
}

// awaitAccepted waits until the daemon's metrics say that it has accepted n lines.
func awaitAccepted(b *testing.B, home, source string, n int) {
	b.Helper()
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("unix", filepath.Join(home, "metrics"))
	}}}
	defer client.CloseIdleConnections()
	want := fmt.Appendf(nil, "custom_vault_lines_total{outcome=\"accepted\",source=%q} %g\n", source, float64(n)) // a million is 1e+06
	for end := time.Now().Add(10 * time.Minute); time.Now().Before(end); time.Sleep(250 * time.Millisecond) {
		if answer, err := client.Get("http://daemon/metrics"); err == nil {
			metrics, _ := io.ReadAll(answer.Body)
			answer.Body.Close()
			if bytes.Contains(metrics, want) {
				return
			}
		}
	}
	b.Fatalf("the daemon has not accepted %d lines", n)
}

// served is what a backlog has cost a daemon.
type served struct {
	wall, cpu time.Duration
	peak      float64 // MiB of memory
	stored    float64 // bytes of the database for each alert
}

// onPostgres starts a database, and returns the keys that name it, and the server.
func onPostgres(b *testing.B, home string) (keys string, server *postgres.Server) {
	b.Helper()
	database, server, err := postgres.Start(b.Context())
	must(b, err)
	b.Cleanup(func() { must(b, database.Close()) })
	must(b, os.WriteFile(filepath.Join(home, "password"), []byte(database.Password), 0o400))
	return fmt.Sprintf(`, url: "postgres://%s@%s/%s", password_file: %s/password, ca_file: %s`,
		postgres.Owner, server.Address(), postgres.Database, home, database.CAFile()), server
}

// serveBacklog has a program's daemon handle n alerts, on SQLite or with shared set on PostgreSQL.
func serveBacklog(b *testing.B, program []byte, n int, shared bool) (cost served) {
	b.Helper()
	home, source, keys := testbed.Home(b), "alerts", ""
	var server *postgres.Server
	if shared {
		source = "inbox"
		keys, server = onPostgres(b, home)
	}
	for _, dir := range []string{"logs/alerts", "queue/sockets", "queue/custom-vault/journal", "state"} {
		must(b, os.MkdirAll(filepath.Join(home, dir), 0o700))
	}
	ca, err := pki.NewCA("backlog")
	must(b, err)
	for name, text := range map[string][]byte{
		"enrich": program, "ca.pem": ca.PEM(), "config.yml": fmt.Appendf(nil, backlogConfig, home, keys), "logs/alerts/alerts.json": nil,
	} {
		must(b, scratch.WriteProgram(filepath.Join(home, name), text, 0o700))
	}
	analysisd, err := net.ListenPacket("unixgram", filepath.Join(home, "queue/sockets/queue"))
	must(b, err)
	defer analysisd.Close()
	go func() { _, _ = io.Copy(io.Discard, analysisd.(io.Reader)) }()
	daemon := exec.CommandContext(b.Context(), filepath.Join(home, "enrich"), "-c", filepath.Join(home, "config.yml"), "serve")
	log, err := daemon.StderrPipe()
	must(b, err)
	must(b, daemon.Start())
	var said []byte
	for buffer := make([]byte, 4096); !bytes.Contains(said, []byte("serve: following")); {
		n, err := log.Read(buffer)
		if said = append(said, buffer[:n]...); err != nil {
			b.Fatalf("serve ended: %s", said)
		}
	}
	go func() { _, _ = io.Copy(io.Discard, log) }()

	lines, err := os.Create(filepath.Join(home, "backlog"))
	must(b, err)
	defer lines.Close()
	must(b, errors.Join(writeBacklog(lines, n, time.Now()), lines.Sync()))
	alerts, begun := filepath.Join(home, "logs/alerts/alerts.json"), time.Now()
	must(b, os.Rename(lines.Name(), alerts)) // to copy them would take a processor from the daemon
	awaitAccepted(b, home, source, n)
	cost.wall = time.Since(begun)
	// The rusage of a child begins with the peak of its parent.
	status := read(b, "/proc", strconv.Itoa(daemon.Process.Pid), "status")
	_, err = fmt.Sscanf(status[strings.Index(status, "VmHWM:"):], "VmHWM: %f", &cost.peak)
	must(b, errors.Join(err, daemon.Process.Signal(syscall.SIGTERM), daemon.Wait()))
	must(b, os.Remove(alerts))
	cost.cpu = daemon.ProcessState.UserTime() + daemon.ProcessState.SystemTime()
	cost.peak, cost.stored = cost.peak/1024, storedBytes(b, home, server)/float64(n)
	return cost
}

// storedBytes leaves out PostgreSQL's inbox, which is emptied each minute.
func storedBytes(b *testing.B, home string, server *postgres.Server) float64 {
	b.Helper()
	if server == nil {
		database, err := os.Stat(filepath.Join(home, "state/state.db"))
		must(b, err)
		return float64(database.Size())
	}
	text, err := server.SQL(b.Context(), `SELECT SUM(pg_total_relation_size(relid)) FROM pg_stat_user_tables WHERE relname<>'inbox'`)
	must(b, err)
	size, err := strconv.ParseFloat(text, 64)
	must(b, err)
	return size
}

// BenchmarkDaemonBesideTheRelease gives the same backlog by turns to the daemon of 0.1.0, to today's, and to today's on PostgreSQL.
// The aims are a rate-ratio of at least 2, and a postgres-ratio of at least 0.5. On a busy machine, go by cpu-ratio.
func BenchmarkDaemonBesideTheRelease(b *testing.B) {
	current := []byte(read(b, today, "build/bin/enrich"))
	programs := [3][]byte{testbed.OldProgram(b, today, testbed.Release010, "enrich"), current, current}
	var sum [3]served
	for b.Loop() {
		for i, program := range programs {
			cost := serveBacklog(b, program, backlog, i == 2)
			sum[i] = served{wall: sum[i].wall + cost.wall, cpu: sum[i].cpu + cost.cpu, stored: cost.stored}
		}
	}
	b.ReportMetric(float64(backlog*b.N)/sum[2].wall.Seconds(), "postgres-alerts/s")
	b.ReportMetric(sum[1].wall.Seconds()/sum[2].wall.Seconds(), "postgres-ratio")
	b.ReportMetric(sum[2].stored, "postgres-stored-B/alert")
	b.ReportMetric(float64(backlog*b.N)/sum[0].wall.Seconds(), "release-alerts/s")
	b.ReportMetric(float64(backlog*b.N)/sum[1].wall.Seconds(), "alerts/s")
	b.ReportMetric(sum[0].wall.Seconds()/sum[1].wall.Seconds(), "rate-ratio")
	b.ReportMetric(sum[0].cpu.Seconds()/sum[1].cpu.Seconds(), "cpu-ratio")
	b.ReportMetric(sum[0].stored, "release-stored-B/alert")
	b.ReportMetric(sum[1].stored, "stored-B/alert")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkDaemonBesideTheLastRelease gives the same backlog by turns to the daemon of 0.2.0 and to today's. The aim is a
// cpu-times-release of at most 1.
func BenchmarkDaemonBesideTheLastRelease(b *testing.B) {
	released := testbed.OldProgram(b, today, testbed.Release020, "enrich")
	current := []byte(read(b, today, "build/bin/enrich"))
	var then, now served
	for b.Loop() {
		then.addTimes(serveBacklog(b, released, backlog, false))
		now.addTimes(serveBacklog(b, current, backlog, false))
	}
	b.ReportMetric(then.cpu.Seconds()/float64(b.N), "release-cpu-s")
	b.ReportMetric(now.cpu.Seconds()/float64(b.N), "cpu-s")
	b.ReportMetric(now.cpu.Seconds()/then.cpu.Seconds(), "cpu-times-release")
	b.ReportMetric(now.wall.Seconds()/then.wall.Seconds(), "wall-times-release")
	b.ReportMetric(0, "ns/op")
}

func (s *served) addTimes(other served) {
	s.wall += other.wall
	s.cpu += other.cpu
}

// BenchmarkTenTimesTheBacklog aims at a time-ratio of at most 11, and at the same memory.
func BenchmarkTenTimesTheBacklog(b *testing.B) {
	program := []byte(read(b, today, "build/bin/enrich"))
	for b.Loop() {
		once, ten := serveBacklog(b, program, backlog, false), serveBacklog(b, program, 10*backlog, false)
		b.ReportMetric(ten.wall.Seconds()/once.wall.Seconds(), "time-ratio")
		b.ReportMetric(ten.cpu.Seconds()/once.cpu.Seconds(), "cpu-ratio")
		b.ReportMetric(once.peak, "peak-MiB")
		b.ReportMetric(ten.peak, "tenfold-peak-MiB")
		b.ReportMetric(ten.stored, "stored-B/alert")
	}
	b.ReportMetric(0, "ns/op")
}

package compat

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pki"
)

// backlogConfig has the defaults but for paths. The cluster has no token, so the records alone say who acted.
const backlogConfig = `
wazuh: {home: %[1]s}
clusters:
  - name: prod
    ca_file: %[1]s/ca.pem
    nodes: [{name: vault-1, address: "https://127.0.0.1:1", agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
store: {dir: %[1]s/state}
metrics: {listen: "unix:%[1]s/metrics"}
control: {socket: ""}
log: {file: ""}
`

const backlog = 100_000

// backlogLines are reads of 10,000 tokens. One in a hundred is notable, and so is each token's first.
func backlogLines(at time.Time) []byte {
	var lines bytes.Buffer
	for i := range backlog {
		level := 3
		if i%100 == 0 {
			level = 12
		}
		fmt.Fprintf(&lines, `{"timestamp":%q,"rule":{"level":%d,"description":"Vault: a secret was read","id":"100605","groups":["vault"]},`+
			`"agent":{"id":"001","name":"vault-1","ip":"10.0.0.7"},"manager":{"name":"m"},"id":"1.%d","full_log":`+
			`"{\"auth\":{\"accessor\":\"acc-%d\",\"display_name\":\"userpass-user\",\"policies\":[\"default\",\"readers\"],\"token_type\":\"service\"},`+
			`\"request\":{\"id\":\"r-%d\",\"operation\":\"read\",\"path\":\"secret/data/app-%d\",\"remote_address\":\"10.1.2.3\"},`+
			`\"time\":\"%s\",\"type\":\"response\"}","decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`+"\n",
			at.Format("2006-01-02T15:04:05.000-0700"), level, i, i%10_000, i, i%977, at.UTC().Format(time.RFC3339))
	}
	return lines.Bytes()
}

// awaitAccepted waits until the daemon's metrics say that it has accepted n lines.
func awaitAccepted(b *testing.B, home string, n int) {
	b.Helper()
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("unix", filepath.Join(home, "metrics"))
	}}}
	defer client.CloseIdleConnections()
	want := fmt.Appendf(nil, "custom_vault_lines_total{outcome=\"accepted\",source=\"alerts\"} %d\n", n)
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

// serveBacklog gives the wall time and the processor time in which a program's daemon handles the backlog.
func serveBacklog(b *testing.B, program []byte) (wall, cpu time.Duration) {
	b.Helper()
	home := testbed.Home(b)
	for _, dir := range []string{"logs/alerts", "queue/sockets", "queue/custom-vault/journal", "state"} {
		must(b, os.MkdirAll(filepath.Join(home, dir), 0o700))
	}
	ca, err := pki.NewCA("backlog")
	must(b, err)
	for name, text := range map[string][]byte{
		"enrich": program, "ca.pem": ca.PEM(), "config.yml": fmt.Appendf(nil, backlogConfig, home), "logs/alerts/alerts.json": nil,
	} {
		must(b, os.WriteFile(filepath.Join(home, name), text, 0o700))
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

	lines := backlogLines(time.Now())
	alerts, err := os.OpenFile(filepath.Join(home, "logs/alerts/alerts.json"), os.O_APPEND|os.O_WRONLY, 0)
	must(b, err)
	defer alerts.Close()
	begun := time.Now()
	_, err = alerts.Write(lines)
	must(b, err)
	awaitAccepted(b, home, backlog)
	wall = time.Since(begun)
	must(b, daemon.Process.Signal(syscall.SIGTERM))
	must(b, daemon.Wait())
	return wall, daemon.ProcessState.UserTime() + daemon.ProcessState.SystemTime()
}

// BenchmarkDaemonBesideTheRelease gives the same backlog to the daemon of 0.1.0 and to today's, by turns. The aim is a
// rate-ratio of at least 2/3. On a busy machine, go by cpu-ratio.
func BenchmarkDaemonBesideTheRelease(b *testing.B) {
	programs := [2][]byte{testbed.OldProgram(b, today, testbed.Release010, "enrich"), []byte(read(b, today, "build/bin/enrich"))}
	var wall, cpu [2]time.Duration
	for b.Loop() {
		for i, program := range programs {
			w, c := serveBacklog(b, program)
			wall[i], cpu[i] = wall[i]+w, cpu[i]+c
		}
	}
	b.ReportMetric(float64(backlog*b.N)/wall[0].Seconds(), "release-alerts/s")
	b.ReportMetric(float64(backlog*b.N)/wall[1].Seconds(), "alerts/s")
	b.ReportMetric(wall[0].Seconds()/wall[1].Seconds(), "rate-ratio")
	b.ReportMetric(cpu[0].Seconds()/cpu[1].Seconds(), "cpu-ratio")
	b.ReportMetric(0, "ns/op")
}

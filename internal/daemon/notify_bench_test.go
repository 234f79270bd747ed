package daemon_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkLineToWebhook takes the time from a line on disk to its notification at an HTTPS receiver, by a daemon that
// has nothing else to do. Beside it is a bare request of the same size to the same receiver: over an open connection,
// as the daemon has one, and over a new one, as a script that integratord starts needs one.
func BenchmarkLineToWebhook(b *testing.B) {
	m := newManager(b, nowhere)
	s := newSIEM(b, m)
	cmd := m.serve(b)
	go drain(m)
	client, message := s.Client(), make([]byte, 3000)
	post := func() {
		answer, err := client.Post(s.URL, "application/json", bytes.NewReader(message)) //nolint:noctx // a test
		if err != nil {
			b.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, answer.Body)
		answer.Body.Close()
	}
	var took, fresh, open latencies
	for b.Loop() {
		for _, line := range variants(b, len(took)+1, samples) {
			took.whenIdle(func() { write(b, m.alerts, line); s.await(b, len(took)+1) })
			client.CloseIdleConnections()
			fresh.whenIdle(post)
			open.whenIdle(post)
		}
	}
	terminate(b, cmd)
	b.ReportMetric(took.at(0.5), "p50-ms")
	b.ReportMetric(took.at(0.99), "p99-ms")
	b.ReportMetric(0, "ns/op")
	fmt.Printf("line in alerts.json to webhook, idle: %s; bare POST over an open connection: %s, ratio %.1f; over a new one: %s, ratio %.1f\n",
		took, open, took.at(0.99)/open.at(0.99), fresh, took.at(0.99)/fresh.at(0.99))
}

// cpuOf is how long a process has had a processor (proc_pid_stat(5): fields 14 and 15, in hundredths of a second).
func cpuOf(b *testing.B, pid int) time.Duration {
	b.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		b.Fatal(err)
	}
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// BenchmarkNotifications takes how many notifications a second leave for a receiver that can take them. They wait until
// the daemon has nothing else to do.
func BenchmarkNotifications(b *testing.B) {
	const alerts = 5000
	for b.Loop() {
		m := newManager(b, nowhere)
		s := newSIEM(b, m)
		s.hold = make(chan struct{})
		cmd := m.serve(b)
		write(b, m.alerts, variants(b, 1, alerts)...)
		m.told(b, alerts)
		begun, used := time.Now(), cpuOf(b, cmd.Process.Pid)
		close(s.hold)
		s.await(b, alerts)
		rate, each := alerts/time.Since(begun).Seconds(), (cpuOf(b, cmd.Process.Pid)-used).Seconds()*1000/alerts
		terminate(b, cmd)
		b.ReportMetric(rate, "notifications/s")
		b.ReportMetric(0, "ns/op")
		fmt.Printf("notifications to a receiver that can take them: %.0f a second, %.2f times the aim of 1,000; each takes the daemon %.2f ms of one processor\n", rate, rate/1000, each)
	}
}

// BenchmarkDeadReceiver takes what waits in the store for a receiver that is gone.
func BenchmarkDeadReceiver(b *testing.B) {
	const alerts, queue = 5000, 1000
	for b.Loop() {
		m := newManager(b, nowhere)
		newSIEM(b, m).Close()
		path := filepath.Join(m.dir, "config.yml")
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, bytes.Replace(text, []byte("level: 1,"), fmt.Appendf(nil, "level: 1, queue: %d,", queue), 1), 0o600)
		}
		if err != nil {
			b.Fatal(err)
		}
		cmd := m.serve(b)
		write(b, m.alerts, variants(b, 1, alerts)...)
		m.told(b, alerts) // Wazuh gets everything
		kept, err := sql.Open("sqlite", "file:"+filepath.Join(m.dir, "state/state.db")+"?mode=ro")
		if err != nil {
			b.Fatal(err)
		}
		events, size := alerts, 0
		for late := time.Now().Add(patience); events > queue && time.Now().Before(late); time.Sleep(time.Second) {
			row := kept.QueryRowContext(b.Context(), `SELECT COUNT(*), COALESCE(SUM(LENGTH(body)), 0) FROM outbox WHERE destination='siem' AND state IN ('pending', 'sent')`)
			if err := row.Scan(&events, &size); err != nil {
				b.Fatal(err)
			}
		}
		kept.Close()
		terminate(b, cmd)
		b.ReportMetric(float64(events), "events")
		b.ReportMetric(0, "ns/op")
		fmt.Printf("a dead receiver, after %d events: %d of at most %d wait, in %d KiB\n", alerts, events, queue, size>>10)
	}
}

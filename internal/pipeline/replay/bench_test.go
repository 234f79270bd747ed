package replay

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"runtime/metrics"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/wazuh/recorded"
)

// A day of a million alerts, replayed with the default rules, beside the same file read by gjson and nothing else. The
// file takes 3 GB in the folder for temporary files. A quarter of that day shows that the memory is flat.
func BenchmarkReplayBesideParsing(b *testing.B) {
	for _, number := range []int{250_000, 1_000_000} {
		b.Run(strconv.Itoa(number), func(b *testing.B) { replayBesideParsing(b, number) })
	}
}

func replayBesideParsing(b *testing.B, number int) {
	b.Helper()
	path := ordinaryDay(b, number)
	var alone, whole spent
	b.Run("gjson alone", func(b *testing.B) {
		begun := cpuTime()
		for b.Loop() {
			parseFile(b, path)
		}
		alone = each(b, number, cpuTime()-begun)
	})
	b.Run("replay", func(b *testing.B) {
		var most uint64
		begun := cpuTime()
		for b.Loop() {
			most = max(most, peak(func() { replayFile(b, path, number) }))
		}
		whole = each(b, number, cpuTime()-begun)
		b.ReportMetric(float64(most>>20), "MB-heap")
	})
	if alone.wall > 0 && whole.wall > 0 {
		fmt.Printf("replay of %d alerts: %.1f µs each, %.1f µs of all processors; gjson alone %.1f µs and %.1f µs; ratios %.1f and %.1f\n",
			number, whole.wall, whole.cpu, alone.wall, alone.cpu, whole.wall/alone.wall, whole.cpu/alone.cpu)
	}
}

// spent is what an alert took, in microseconds: on the clock on the wall, and of all processors together. On a machine
// that does other things, too, only the second one can be compared.
type spent struct{ wall, cpu float64 }

func each(b *testing.B, number int, cpu time.Duration) spent {
	b.Helper()
	alerts := float64(b.N) * float64(number)
	took := spent{float64(b.Elapsed().Microseconds()) / alerts, float64(cpu.Microseconds()) / alerts}
	b.ReportMetric(took.wall, "µs/alert")
	b.ReportMetric(took.cpu, "cpu-µs/alert")
	return took
}

func cpuTime() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func replayFile(b *testing.B, path string, number int) {
	trial := Trial{Config: config.Default(), Rules: []*escalation.RuleSet{defaultRules(b)}}
	lines, err := recorded.Open(b.Context(), []string{path}, trial.Config.Decide.StaleAfter)
	must(b, err)
	defer lines.Close()
	report, err := trial.Run(b.Context(), lines)
	must(b, err)
	if report.Alerts != number {
		b.Fatalf("%d alerts", report.Alerts)
	}
}

// parseFile looks at every value of every alert, and of the record in it.
func parseFile(b *testing.B, path string) {
	file, err := os.Open(path)
	must(b, err)
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if !gjson.ValidBytes(lines.Bytes()) || visit(gjson.ParseBytes(lines.Bytes())) == 0 {
			b.Fatal("no alert")
		}
	}
	must(b, lines.Err())
}

func visit(v gjson.Result) (values int) {
	v.ForEach(func(key, value gjson.Result) bool {
		if value.IsObject() || value.IsArray() {
			values += visit(value)
			return true
		}
		text := value.String()
		if values++; key.Str == "full_log" && gjson.Valid(text) {
			values += visit(gjson.Parse(text))
		}
		return true
	})
	return values
}

// peak is how much the heap has held at the most, in bytes.
func peak(of func()) (most uint64) {
	ended, told := make(chan struct{}), make(chan uint64)
	go func() {
		held := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		ticks := time.NewTicker(20 * time.Millisecond)
		defer ticks.Stop()
		for {
			metrics.Read(held)
			most = max(most, held[0].Value.Uint64())
			select {
			case <-ticks.C:
			case <-ended:
				told <- most
				return
			}
		}
	}()
	of()
	close(ended)
	return <-told
}

// ordinaryDay is a file of alerts about reads, one after the other by 200 tokens, a million a day. Each has about 2.5
// kB.
func ordinaryDay(b *testing.B, number int) (path string) {
	b.Helper()
	var read string
	for _, line := range stolen(b) {
		if strings.Contains(line, `\"operation\":\"read\"`) && strings.Contains(line, `"id":"100611"`) {
			read = line
			break
		}
	}
	a, err := alert.Parse([]byte(read))
	must(b, err)
	path = filepath.Join(b.TempDir(), "alerts.json")
	file, err := os.Create(path)
	must(b, err)
	defer file.Close()
	out := bufio.NewWriter(file)
	begin := a.Timestamp.Truncate(24 * time.Hour)
	for i := range number {
		at := begin.Add(time.Duration(i) * (24 * time.Hour / 1_000_000))
		_, err := strings.NewReplacer(
			a.Timestamp.Format(alert.TimeLayout), at.Format(alert.TimeLayout),
			a.Record.Time.Format(time.RFC3339Nano), at.Format("2006-01-02T15:04:05.000000000Z"),
			a.Record.RequestID, fmt.Sprintf("%08x-%s", i, a.Record.RequestID[9:]),
			a.Record.Auth.EntityID, fmt.Sprintf("%08x-%s", i%200, a.Record.Auth.EntityID[9:]),
			a.Record.Path, fmt.Sprintf("secret/data/app/%d", i%1000),
		).WriteString(out, read)
		must(b, err)
	}
	must(b, out.Flush())
	return path
}

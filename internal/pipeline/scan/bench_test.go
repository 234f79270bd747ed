package scan

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/platform/process"
)

var company = flag.String("company", "", "folder of a recorded company, with audit.raw.log.gz")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func defaults(t testing.TB) Options {
	t.Helper()
	set, err := rules.Load(rules.ReadFile, rules.Default)
	must(t, err)
	return Options{Config: config.Default(), Rules: set.RuleSet}
}

// The scan of a company's log, uncompressed, beside a loop that decodes a few fields of each line. Then ten times that
// log, which takes ten times its size in the folder for temporary files.
func BenchmarkScanBesideDecoding(b *testing.B) {
	if *company == "" {
		b.Skip("name a company: make bench COMPANY=FOLDER")
	}
	var once time.Duration
	b.Run("once", func(b *testing.B) {
		path := repeated(b, 1)
		var decoding, scanning time.Duration
		for b.Loop() {
			decoding += cpuOf(func() { decodeFields(b, path) })
			scanning += cpuOf(func() { scanFile(b, path) })
		}
		once = scanning / time.Duration(b.N)
		b.ReportMetric(decoding.Seconds()/float64(b.N), "cpu-s/decoding")
		b.ReportMetric(once.Seconds(), "cpu-s/scan")
		b.ReportMetric(scanning.Seconds()/decoding.Seconds(), "times-decoding")
	})
	b.Run("tenfold", func(b *testing.B) {
		path := repeated(b, 10)
		var took time.Duration
		for b.Loop() {
			took += cpuOf(func() { scanFile(b, path) })
		}
		b.ReportMetric(took.Seconds()/float64(b.N), "cpu-s/scan")
		if once > 0 {
			b.ReportMetric(took.Seconds()/float64(b.N)/once.Seconds(), "times-once")
		}
	})
}

// Ten times the identities, with two reads each. The peak is that of the process, so this comes last.
func BenchmarkScanOfManyIdentities(b *testing.B) {
	few, many := logOfIdentities(b, 10_000), logOfIdentities(b, 100_000)
	var once, tenfold time.Duration
	for b.Loop() {
		once += cpuOf(func() { scanFile(b, few) })
		tenfold += cpuOf(func() { scanFile(b, many) })
	}
	b.ReportMetric(tenfold.Seconds()/float64(b.N), "cpu-s/scan")
	b.ReportMetric(tenfold.Seconds()/once.Seconds(), "times-a-tenth")
}

func logOfIdentities(b *testing.B, identities int) (path string) {
	const record = `{"auth":{"accessor":"acc%[1]d","client_token":"hmac-sha256:%064[1]x","display_name":"kubernetes-ns-sa%[1]d",` +
		`"entity_id":"%08[1]x-0000-4000-8000-000000000000","metadata":{"role":"r%[2]d"},"policies":["default","p%[2]d"]},` +
		`"request":{"id":"r%[3]d","mount_point":"secret/","mount_type":"kv","operation":"read","path":"secret/data/app%[4]d/key%[5]d",` +
		`"remote_address":"10.3.%[6]d.7"},"time":%[7]q,"type":"response"}` + "\n"
	path = filepath.Join(b.TempDir(), "audit.log")
	file, err := os.Create(path)
	must(b, err)
	out, began := bufio.NewWriter(file), time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for n := range 2 * identities {
		who, at := n/2, began.Add(time.Duration(n)*50*time.Millisecond)
		fmt.Fprintf(out, record, who, who%500, n, who%5000, n%2, who%250, at.Format(time.RFC3339Nano))
	}
	must(b, errors.Join(out.Flush(), file.Close()))
	return path
}

func cpuOf(work func()) time.Duration {
	var before, after syscall.Rusage
	runtime.GC()
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	work()
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

func scanFile(b *testing.B, path string) {
	ctx, cancel := context.WithCancel(b.Context())
	var collecting sync.WaitGroup
	defer collecting.Wait()
	defer cancel()
	collecting.Go(func() { process.CollectRarely(ctx) }) // as the command does
	result, err := Run(ctx, []string{path}, defaults(b))
	must(b, err)
	if result.Report.Unreadable > 0 {
		b.Fatal(result.Report.Faults)
	}
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	b.ReportMetric(float64(result.Report.Records), "records")
	b.ReportMetric(float64(used.Maxrss>>10), "MiB-peak")
}

func decodeFields(b *testing.B, path string) {
	file, err := os.Open(path)
	must(b, err)
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 4<<20)
	for lines.Scan() {
		var record struct {
			Time, Type, Error string
			Auth              struct{ Accessor string }
			Request           struct{ Operation, Path string }
		}
		must(b, json.Unmarshal(lines.Bytes(), &record))
	}
	must(b, lines.Err())
}

var (
	recordTime = regexp.MustCompile(`"(?:token_issue_)?time":"\d{4}-\d\d-\d\d`)
	requestID  = regexp.MustCompile(`"id":"[0-9a-f]{2}`)
)

// repeated is the company's log several times over, each time 28 days later and with other ids of requests.
func repeated(b *testing.B, times int) (path string) {
	path = filepath.Join(b.TempDir(), "audit.log")
	file, err := os.Create(path)
	must(b, err)
	defer file.Close()
	out := bufio.NewWriter(file)
	for round := range times {
		packed, err := os.Open(filepath.Join(*company, "audit.raw.log.gz"))
		must(b, err)
		text, err := gzip.NewReader(packed)
		must(b, err)
		for lines := bufio.NewReader(text); ; {
			line, err := lines.ReadBytes('\n')
			if err == io.EOF {
				break
			}
			must(b, err)
			if round > 0 {
				line = later(line, round)
			}
			out.Write(line)
		}
		packed.Close()
	}
	must(b, out.Flush())
	return path
}

func later(line []byte, round int) []byte {
	line = requestID.ReplaceAll(line, fmt.Appendf(nil, `"id":"r%d`, round))
	return recordTime.ReplaceAllFunc(line, func(found []byte) []byte {
		key := bytes.Clone(found[:len(found)-len(time.DateOnly)])
		day, _ := time.Parse(time.DateOnly, string(found[len(key):]))
		return day.AddDate(0, 0, 28*round).AppendFormat(key, time.DateOnly)
	})
}

package scan

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/wazuh/recorded"
)

// rawRecord is decoded without the product's parser.
type rawRecord struct {
	Type, Error string
	Time        time.Time
	Auth        struct {
		Accessor string
		Entity   string `json:"entity_id"`
	}
	Request struct {
		Operation, Path string
		MountType       string `json:"mount_type"`
		Mount           string `json:"mount_point"`
	}
	Response struct {
		Data map[string]json.RawMessage
		Wrap *struct{ Accessor string } `json:"wrap_info"`
	}
}

type rawCount struct {
	Count       int64
	First, Last int64 // milliseconds
}

// countRaw counts the reads and writes of KV secrets, by operation, path and entity. Tokens without an entity are summed up.
func countRaw(t *testing.T, path string) (counts map[[3]string]rawCount, mounts map[string]bool) {
	file, err := os.Open(path)
	must(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	must(t, err)
	counts, mounts = make(map[[3]string]rawCount), make(map[string]bool)
	wrapped, lines := make(map[string][3]string), bufio.NewScanner(text)
	for lines.Buffer(nil, 4<<20); lines.Scan(); {
		var r rawRecord
		must(t, json.Unmarshal(lines.Bytes(), &r))
		name := strings.TrimPrefix(r.Request.Path, r.Request.Mount)
		key := [3]string{"write", r.Request.Mount + strings.TrimPrefix(name, "data/"), r.Auth.Entity}
		first, _, _ := strings.Cut(name, "/")
		hasValue := len(r.Response.Data) > 0 && r.Response.Data["http_status_code"] == nil
		switch op := r.Request.Operation; {
		case r.Type != "response" || r.Error != "" || r.Response.Data["error"] != nil:
			continue
		case r.Request.Path == "sys/wrapping/unwrap" && hasValue && wrapped[r.Auth.Accessor][0] != "":
			key = wrapped[r.Auth.Accessor]
		case r.Request.MountType != "kv" || strings.Contains(" metadata subkeys config delete undelete destroy ", " "+first+" "):
			continue
		case op == "read":
			key[0] = "read"
			if r.Response.Wrap != nil {
				wrapped[r.Response.Wrap.Accessor] = key
			}
			if !hasValue {
				continue
			}
		case op != "create" && op != "update" && op != "patch":
			continue
		}
		mount, _, _ := strings.Cut(key[1], "/")
		mounts[mount] = true
		counts[key] = counts[key].plus(rawCount{1, r.Time.UnixMilli(), r.Time.UnixMilli()})
	}
	must(t, lines.Err())
	return counts, mounts
}

func (c rawCount) plus(d rawCount) rawCount {
	if c.Count == 0 {
		return d
	}
	return rawCount{c.Count + d.Count, min(c.First, d.First), max(c.Last, d.Last)}
}

func TestTheIndexAgreesWithTheRawRecords(t *testing.T) {
	if *company == "" {
		t.Skip("name a company: make usage-check COMPANY=FOLDER")
	}
	path := filepath.Join(*company, "audit.raw.log.gz")
	want, mounts := countRaw(t, path)
	result, err := Run(t.Context(), []string{path}, defaults(t))
	must(t, err)
	rows, err := result.Usage.UsageRows(t.Context(), "", usage.KindSecret, usage.WithPrefix(""), math.MaxInt)
	must(t, err)
	got, requests := make(map[[3]string]rawCount), int64(0)
	for _, row := range rows {
		mount, _, _ := strings.Cut(row.Path, "/")
		if !mounts[mount] || (row.Op != usage.OpRead && row.Op != usage.OpWrite) {
			continue
		}
		key := [3]string{string(row.Op), row.Path, ""}
		if entity, ok := strings.CutPrefix(row.Subject, "entity:"); ok {
			key[2] = entity
		}
		got[key] = got[key].plus(rawCount{row.Count, row.First.UnixMilli(), row.Last.UnixMilli()})
		requests += row.Count
	}
	if diff := cmp.Diff(want, got); diff != "" || len(got) == 0 {
		t.Error(diff)
	}
	t.Logf("%d reads and writes in %d rows", requests, len(got))
}

// BenchmarkUsageIndexBesideScan sets the processor time of building a company's index and hygiene against that of the rest of its scan.
func BenchmarkUsageIndexBesideScan(b *testing.B) {
	if *company == "" {
		b.Skip("name a company: make bench COMPANY=FOLDER")
	}
	path, opts := repeated(b, 1), defaults(b)
	var whole, indexing time.Duration
	for b.Loop() {
		whole += cpuOf(func() { scanFile(b, path) })
		decided := decideAll(b, path, opts)
		indexing += cpuOf(func() {
			x := newIndexer(opts)
			for i := range decided {
				x.add(&decided[i])
			}
			_, err := hygieneOf(b.Context(), x.result(nil).Table, x.sharing.top())
			must(b, err)
		})
	}
	b.ReportMetric(whole.Seconds()/float64(b.N), "cpu-s/scan")
	b.ReportMetric(100*indexing.Seconds()/(whole-indexing).Seconds(), "percent-for-index")
}

func decideAll(b *testing.B, path string, opts Options) (all []pipeline.Decided) {
	lines, err := recorded.OpenLogs(b.Context(), []string{path}, opts.Config.Decide.StaleAfter)
	must(b, err)
	defer lines.Close()
	s, p := newScanner(opts), &parser{matcher: detection.NewMatcher()}
	var alerts []*alert.Alert
	for more := true; more; {
		some, err := lines.Next(atOnce)
		must(b, err)
		alerts, more = append(alerts, p.parse(some).alerts...), len(some) > 0
	}
	for _, a := range alerts {
		decided, err := s.replay.Next(b.Context(), a)
		must(b, err)
		if len(decided) > 0 && usage.Counts(a.Record) {
			all = append(all, decided[0])
		}
	}
	return all
}

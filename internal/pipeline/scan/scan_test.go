package scan

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

var noon = time.Date(2026, time.November, 2, 12, 0, 0, 0, time.UTC)

// log is an audit log as Vault 2.0.1 writes it, with the fields that matter.
type log struct{ lines []string }

// request adds the two records of a request, a second after the one before. The first policy grants it.
func (l *log) request(who, operation, path string, allowed bool, policies ...string) {
	n := len(l.lines) / 2
	held, _ := json.Marshal(policies)
	failure, results := "", fmt.Sprintf(`{"allowed":true,"granting_policies":[{"type":""},{"name":%q}]}`, policies[0])
	if !allowed {
		failure, results = `"error":"1 error occurred:\n\t* permission denied\n\n",`, `{"allowed":false}`
	}
	mount, kind := "secret/", "kv"
	if strings.HasPrefix(path, "sys/") {
		mount, kind = "sys/", "system"
	}
	for i, record := range []string{"request", "response"} {
		l.lines = append(l.lines, fmt.Sprintf(`{"auth":{"accessor":"acc-%s","display_name":"%[1]s","entity_id":"id-%[1]s","policies":%s,"policy_results":%s,"token_type":"service"},`+
			`%s"request":{"id":"r%d","mount_point":%q,"mount_type":%q,"operation":%q,"path":%q,"remote_address":"10.0.0.1"},"time":%q,"type":%q}`,
			who, held, results, failure, n, mount, kind, operation, path, noon.Add(time.Duration(n)*time.Second+time.Duration(i)*time.Millisecond).Format(time.RFC3339Nano), record))
	}
}

// story has ordinary reads, and then somebody who removes two audit devices.
func story() []string {
	var l log
	for i := range 4 {
		l.request("app", "read", fmt.Sprint("secret/data/", i), i > 0, "app")
	}
	l.request("eve", "delete", "sys/audit/file", true, "admin")
	l.request("eve", "delete", "sys/audit/syslog", true, "admin")
	return l.lines
}

func text(lines []string) []byte { return []byte(strings.Join(lines, "\n") + "\n") }

func run(t testing.TB, files ...[]byte) (Report, []Decision, error) {
	t.Helper()
	dir := t.TempDir()
	var paths []string
	for i, content := range files {
		paths = append(paths, filepath.Join(dir, fmt.Sprint(i)))
		must(t, os.WriteFile(paths[i], content, 0o600))
	}
	var decisions []Decision
	opts := defaults(t)
	opts.OnDecision = func(d Decision) error { decisions = append(decisions, d); return nil }
	result, err := Run(t.Context(), paths, opts)
	return result.Report, decisions, err
}

func TestAScanDecidesAndJoinsIncidents(t *testing.T) {
	t.Parallel()
	report, decisions, err := run(t, text(story()))
	must(t, err)
	if len(report.Incidents) != 1 || len(decisions) == 0 {
		t.Fatalf("%+v", report.Incidents)
	}
	n := report.Incidents[0]
	if n.Actor != "eve" || n.Subject != "entity:id-eve" || n.Action < escalation.Notify || n.ID == "" || n.Findings[0].Path != "sys/audit/file" ||
		!strings.Contains(n.Findings[0].Reasons[0], "sys/audit/file") {
		t.Errorf("%+v", n)
	}
	for _, d := range decisions {
		if d.Incident != n.ID || d.RequestID != "r4" && d.RequestID != "r5" || d.Rule == "" {
			t.Errorf("%+v", d)
		}
	}
	o := report.Overview
	if report.Records != 12 || o.Requests != 6 || o.Refused != 1 || o.Identities != 2 || o.Busiest[0].Name != "app" || o.Busiest[0].Requests != 4 ||
		len(o.MostDenied) != 1 || !slices.Equal(o.Activity, []Period{{noon, 6, 1}}) {
		t.Errorf("%d records, %+v", report.Records, o)
	}
}

func TestTheFormOfALogChangesNothing(t *testing.T) {
	t.Parallel()
	lines := story()
	each := func(change func(string) string) [][]byte {
		var changed []string
		for _, line := range lines {
			changed = append(changed, change(line))
		}
		return [][]byte{text(changed)}
	}
	around := func(before, behind string) [][]byte {
		return each(func(l string) string { return before + l + behind })
	}
	quoted := func(before, behind string) [][]byte {
		return each(func(l string) string { q, _ := json.Marshal(l + "\n"); return before + string(q) + behind })
	}
	zipped := func(plain []byte) []byte {
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		w.Write(plain)
		w.Close()
		return out.Bytes()
	}
	wide := []byte{0xff, 0xfe}
	for _, c := range utf16.Encode([]rune(string(text(lines)))) {
		wide = append(wide, byte(c), byte(c>>8))
	}
	encoder, err := zstd.NewWriter(nil)
	must(t, err)
	want, _, err := run(t, text(lines))
	must(t, err)
	for name, files := range map[string][][]byte{
		"prefix":          around("[vault audit] ", ""),
		"syslog":          around("Nov  2 12:00:00 host vault[12]: ", ""),
		"cri":             around("2026-11-02T12:00:00.1Z stdout F ", ""),
		"crlf":            around("", "\r"),
		"member":          around(`{"host":"a","record":`, `,"tag":"vault"}`),
		"docker":          quoted(`{"log":`, `,"stream":"stdout","time":"2026-11-02T12:00:00Z"}`),
		"message":         quoted(`{"@timestamp":"2026-11-02T12:00:00Z","message":`, `}`),
		"server log, too": around("2026-11-02T12:00:00.000Z [INFO]  core: \"vault\" is well\n\n", ""),
		"indented":        each(func(l string) string { var b bytes.Buffer; json.Indent(&b, []byte(l), "", " "); return b.String() }),
		"list":            {[]byte("[" + strings.Join(lines, ",") + "]")},
		"cr":              {[]byte(strings.Join(lines, "\r"))},
		"glued":           {[]byte(strings.Join(lines, ""))},
		"bom":             {append([]byte("\ufeff"), text(lines)...)},
		"utf-16 in gzip":  {zipped(wide)},
		"no last newline": {bytes.TrimSpace(text(lines))},
		"rotated":         {text(lines[9:]), encoder.EncodeAll(text(lines[:3]), nil), zipped(text(lines[3:9]))},
		"twice":           {text(lines), around("other device ", "")[0]},
		"backwards":       {func() []byte { l := slices.Clone(lines); slices.Reverse(l); return text(l) }()},
	} {
		got, _, err := run(t, files...)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
	}
}

func TestARecordWithoutATimeTakesTheShippers(t *testing.T) {
	t.Parallel()
	undated := strings.Replace(story()[0], `"time":`, `"was":`, 1)
	report, _, err := run(t, []byte("2026-12-01T08:00:00Z stdout F "+undated))
	if err != nil || report.From.Format(time.DateTime) != "2026-12-01 08:00:00" {
		t.Errorf("%v, %v", report.From, err)
	}
	if _, _, err := run(t, []byte(undated)); err == nil || !strings.Contains(err.Error(), errNoTime.Error()) {
		t.Error(err)
	}
}

func TestAFileOfTheWrongKindIsNamed(t *testing.T) {
	t.Parallel()
	for name, content := range map[string]string{
		"empty":              "",
		"server log":         "2026-11-02T12:00:00.000Z [INFO]  core: vault is unsealed\n",
		"server log in JSON": `{"@level":"info","@message":"vault is unsealed","@module":"core"}`,
		"JSONx":              `<json:object name="auth"></json:object>`,
		"alerts.log":         "** Alert 1.2: - vault,\n2026 Nov 02 12:00:00 x\n",
		"other alerts":       `{"timestamp":"2026-11-02T12:00:00.000+0000","rule":{"id":"5715"}}`,
		"other JSON":         `{"type":"request","request":{"method":"GET"},"name":"vault-client"}`,
		"zip":                "PK\x03\x04\x00",
		"xz":                 "\xfd7zXZ\x00\x00",
		"lz4":                "\x04\x22\x4d\x18" + story()[0],
		"binary":             "\x7fELF\x00",
		"CSV":                "a,b\n1,2\n",
	} {
		_, _, err := run(t, []byte(content))
		if end, ok := errors.AsType[*exit.Error](err); !ok || end.Code != exit.Usage {
			t.Errorf("%s: %v", name, err)
		}
		golden.CheckError(t, name, err)
		if content == "" { // a standby and a rotation leave an empty file
			continue
		}
		report, _, err := run(t, []byte(content), text(story()))
		if err != nil || len(report.Faults) != 1 || report.Records != 12 {
			t.Fatalf("%s beside a log: %v, %+v", name, err, report.Faults)
		}
		golden.Check(t, name+" beside a log", report.Faults[0].Text)
	}
}

func TestOddLinesAreCounted(t *testing.T) {
	t.Parallel()
	report, _, err := run(t, text(slices.Insert(story(), 2, "what", "ever")))
	if err != nil || len(report.Faults) != 1 || report.Faults[0].Line != 3 {
		t.Fatalf("%v, %+v", err, report.Faults)
	}
	golden.CheckLines(t, "", report.Faults[0].Text, "2 ")
}

func TestRootTokensAndWideRights(t *testing.T) {
	t.Parallel()
	var l log
	for i := range 30 {
		l.request("backup", "read", fmt.Sprint("secret/data/", i), true, "all", "default")
		l.request("web", "read", fmt.Sprint("secret/data/", i%3), true, "all", "admin")
		l.request("batch", "read", fmt.Sprint("secret/data/", i%4), true, "all")
	}
	l.request("newcomer", "read", "secret/data/0", true, "all")
	l.request("chief", "read", "sys/mounts", true, "root")
	report, _, err := run(t, text(l.lines))
	must(t, err)
	o := report.Overview
	if want := []Right{{"web", "entity:id-web", "all", 3, 30}, {"web", "entity:id-web", "admin", 0, 0}}; !o.Judged || !slices.Equal(o.Wide, want) {
		t.Errorf("%+v", o.Wide)
	}
	if o.RootTokens != 1 || o.Root[0].Name != "chief" || o.Root[0].Requests != 1 {
		t.Errorf("%+v", o.Root)
	}
}

func TestActivityHasFewPeriodsAndEveryRequest(t *testing.T) {
	t.Parallel()
	for span, step := range map[int64]int64{0: 1, 99: 1, 100: 6, 500: 24, 2400: 48, 60_000_000: 600_024} {
		c := newCensus()
		c.hours[240], c.hours[240+span] = &volume{requests: records{1, 1}}, &volume{requests: records{1, 1}}
		seconds, periods := c.activity()
		if seconds != step*hour || len(periods) > maxPeriods || periods[0].Requests == 0 || periods[len(periods)-1].Requests == 0 {
			t.Errorf("%d hours: %d periods of %d hours", span, len(periods), seconds/hour)
		}
	}
}

// Whatever a file holds, the scan counts records or fails, and its report can be written.
func FuzzScan(f *testing.F) {
	f.Add(text(story()[8:]))
	f.Add([]byte("[\n{\n" + story()[0][1:] + "]"))
	f.Add([]byte(`{"log":"{\"auth\":{\"accessor\":\"a\"},\"time\":\"2026-11-02T12:00:00Z\",\"re`))
	opts := defaults(f)
	path := filepath.Join(f.TempDir(), "log")
	f.Fuzz(func(t *testing.T, content []byte) {
		must(t, os.WriteFile(path, content, 0o600))
		result, err := Run(t.Context(), []string{path}, opts)
		if (err == nil) != (result.Report.Records > 0) {
			t.Errorf("%d records, and %v", result.Report.Records, err)
		}
		_, err = json.Marshal(result.Report)
		must(t, err)
	})
}

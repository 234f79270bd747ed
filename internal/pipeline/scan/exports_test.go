package scan

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestExportsAreRead(t *testing.T) {
	t.Parallel()
	for pattern, records := range map[string]int{
		"list-of-alerts/list.json": 4, "exports/cloudwatch.json": 6, "exports/elastic.json": 6, "exports/journal.json": 6,
		"exports/loki.jsonl": 6, "exports/splunk.csv": 6, "exports/splunk.json": 6, "exports/*": 6,
		"split-by-the-container-runtime/*": 4, "alerts-beside-their-audit-log/*": 4, "empty-file-after-rotation/*": 6,
	} {
		files, _ := filepath.Glob(filepath.Join("testdata", pattern))
		result, err := Run(t.Context(), files, defaults(t))
		if r := result.Report; err != nil || result.Unread != nil || r.Records != records || len(r.Faults)+len(r.Incidents) > 0 {
			t.Errorf("%s: %d records, %d incidents, faults %v, %v", pattern, r.Records, len(r.Incidents), r.Faults, err)
		}
	}
}

func TestAnyWrapperIsRead(t *testing.T) {
	t.Parallel()
	quote := func(s string) string { text, _ := json.Marshal(s); return string(text) }
	csv := func(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }
	for name, c := range map[string]struct {
		begin, between, end string
		wrap                func(record string) string
	}{
		"Loki's API": {`{"data":{"result":[{"values":[`, ",", "]}]}}", func(r string) string { return `["1",` + quote(r) + "]" }},
		"objects":    {`{"hits":{"hits":[`, ",", "]}}", func(r string) string { return `{"_source":{"vault":` + r + "}}" }},
		"strings":    {"[\n  ", ",\n  ", "\n]\n", quote},
		"twice":      {"", "\n", "", func(r string) string { return `{"m":` + quote(`{"log":`+quote(r+"\n")+"}") + "}" }},
		"semicolons": {"host;line\r\n", "\r\n", "\r\n", func(r string) string { return "vault-0;" + csv(r+"\n") }},
		"12 MB": {`{"events":[`, ",", "]}", func(r string) string {
			return fmt.Sprintf(`{"pad":"%s","message":%s}`, strings.Repeat("x", 1<<20), quote(r))
		}},
		"Docker's parts": {"", "\n", "\n", func(r string) string {
			r = strings.Replace(r, `"id":`, `"pad":"`+strings.Repeat("x", 17_000)+`","id":`, 1)
			return fmt.Sprintf(`{"log":%s,"stream":"stdout"}`+"\n"+`{"log":%s,"stream":"stdout"}`, quote(r[:16384]), quote(r[16384:]+"\n"))
		}},
	} {
		var wrapped []string
		for _, record := range story() {
			wrapped = append(wrapped, c.wrap(record))
		}
		r, _, err := run(t, []byte(c.begin+strings.Join(wrapped, c.between)+c.end))
		if err != nil || r.Records != len(wrapped) || len(r.Faults) > 0 {
			t.Errorf("%s: %d records, faults %v, %v", name, r.Records, r.Faults, err)
		}
	}
}

// lateCancel is cancelled after a few reads, when all of a small archive is in memory.
type lateCancel struct {
	context.Context //nolint:containedctx // it is one
	asked           int
}

func (c *lateCancel) Err() error {
	if c.asked++; c.asked > 5 {
		return context.Canceled
	}
	return nil
}

func TestASignalEndsTheScanOfAnArchiveOfEmptyLines(t *testing.T) {
	t.Parallel()
	_, err := Run(&lateCancel{Context: t.Context()}, []string{"testdata/scan-ignores-a-signal/empty-lines.zst"}, defaults(t))
	if !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

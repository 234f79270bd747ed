package recorded

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

const firstEpoch = 1_795_000_000

// numbered are lines of 4 kB, a thousand a second.
func numbered(n int) []byte {
	var text []byte
	for i := range n {
		text = fmt.Appendf(text, `{"rule":{"id":"1","groups":["vault"]},"id":"%d.%d","full_log":"%04000d"}`+"\n", firstEpoch+i/1000, i, i)
	}
	return text
}

func TestFindGivesAnAlertBehindABoundedHistory(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	if err := os.WriteFile(path, numbered(12_000), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, i := range []int{0, 1, 3000, 7777, 11_999} {
		id := fmt.Sprintf("%d.%d", firstEpoch+i/1000, i)
		found, err := Find(t.Context(), path, id)
		if n := len(found.Lines); err != nil || n < min(i+1, 4000) || n > 4200 || idOf(found.Lines[n-1].Text) != id {
			t.Errorf("%s: %d lines, %v", id, n, err)
		}
	}
	for _, id := range []string{"", "x", "1.1", "9999999999.1", "1795000003.1"} {
		if found, err := Find(t.Context(), path, id); len(found.Lines) > 0 || err != nil {
			t.Errorf("%q: %d lines, %v", id, len(found.Lines), err)
		}
	}
}

func TestFindReadsTheArchiveOfTheDay(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, time.Unix(firstEpoch, 0).Format("2006/Jan/ossec-alerts-02")+"-001.json.gz")
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	zip.Write(numbered(10))
	zip.Close()
	os.MkdirAll(filepath.Dir(path), 0o700)
	if err := os.WriteFile(path, packed.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	if found, err := Find(t.Context(), filepath.Join(dir, "alerts.json"), "1795000000.7"); found.File != path || len(found.Lines) != 8 {
		t.Errorf("%s, %d lines: %v", found.File, len(found.Lines), err)
	}
}

package tail

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/test/golden"
)

// line is an alert about an event of ours, as analysisd writes it.
func line(level int, event, cluster, sentence string) string {
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":%d,"description":%q,"id":"100685","groups":["vault_enriched"]},"id":"1.1","data":{"integration":"custom-vault","custom_vault":{"event":%q,"cluster":%q,"incident":"inc-1"}},"location":"custom-vault"}`+"\n",
		time.Now().Format("2006-01-02T15:04:05.000-0700"), level, sentence, event, cluster)
}

func write(t *testing.T, path string, lines ...string) {
	t.Helper()
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = file.WriteString(strings.Join(lines, ""))
	}
	if err != nil {
		t.Fatal(err)
	}
	file.Close()
}

func shown(t *testing.T, what What) string {
	t.Helper()
	var out bytes.Buffer
	what.Once = true
	if err := Show(t.Context(), &out, what); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestOnlyWhatIsWantedIsShown(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	write(t, path, line(14, "enriched", "prod", "bob reads \x1b[2J much."), line(5, "response", "prod", "it begins."), line(12, "enriched", "test", "eve logs in."), `{"rule":{"level":3},"id":"1.2"}`+"\n")
	since := time.Now().Add(-time.Hour)
	for want, what := range map[string]What{
		"bob,it begins,eve": {}, "bob,eve": {Level: 12}, "it begins": {Event: "response"}, "eve": {Cluster: "test"}, "": {Incident: "inc-2"},
	} {
		what.Alerts, what.Since = path, since
		text := shown(t, what)
		words := strings.Split(want, ",")
		if want == "" {
			words = nil
		}
		if strings.Count(text, "\n") != len(words) || strings.Contains(text, "\x1b") {
			t.Errorf("%+v: %s", what, text)
		}
		for _, word := range words {
			if !strings.Contains(text, word) {
				t.Errorf("%+v: %q is not in %s", what, word, text)
			}
		}
	}
	if text := shown(t, What{Alerts: path, Since: since, Event: "response", JSON: true}); !strings.HasPrefix(text, `{"timestamp"`) {
		t.Error(text)
	}
	if text := shown(t, What{Alerts: path}); text != "" {
		t.Errorf("what was there before is shown: %s", text)
	}
}

func TestItGoesOnWhereItHasEnded(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	what := What{Alerts: path, Since: time.Now().Add(-time.Hour), Bookmark: filepath.Join(t.TempDir(), "place")}
	write(t, path, line(12, "enriched", "prod", "one"))
	if text := shown(t, what); !strings.Contains(text, "one") {
		t.Errorf("at first: %s", text)
	}
	write(t, path, line(12, "enriched", "prod", "two"))
	if text := shown(t, what); !strings.Contains(text, "two") || strings.Contains(text, "one") {
		t.Errorf("then: %s", text)
	}
	write(t, what.Bookmark, "x")
	golden.CheckError(t, "a broken bookmark", Show(t.Context(), &bytes.Buffer{}, what))
}

// screen tells when something is written.
type screen struct {
	mu    sync.Mutex
	text  strings.Builder
	wrote chan struct{}
}

func (s *screen) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text.Write(text)
	s.wrote <- struct{}{}
	return len(text), nil
}

func TestWhatComesIsShownAtOnce(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	ctx, end := context.WithCancel(t.Context())
	out, ended := &screen{wrote: make(chan struct{}, 10)}, make(chan error, 1)
	go func() { ended <- Show(ctx, out, What{Alerts: path, Since: time.Now().Add(-time.Minute)}) }()
	write(t, path, line(12, "enriched", "prod", "now"))
	<-out.wrote
	end()
	if err := <-ended; err != nil || !strings.Contains(out.text.String(), "now") {
		t.Errorf("%v: %s", err, out.text.String())
	}
}

package daemon

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/process"
)

func TestAMessageLinksToAnIncidentWhoseHeadlineTheStoreGives(t *testing.T) {
	t.Parallel()
	m, got := newManager(t), make(chan string, 100)
	chat := m.receiver("chat", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got <- gjson.GetBytes(body, "text").Str
	})
	m.configure(fmt.Sprintf("console: {url: 'https://console.example.com'}\nnotify: [{name: chat, kind: mattermost, events: [enriched], url: %q, ca_file: %s}]",
		chat.URL, m.path("chat.pem")))
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	defer func() { end(); must(t, <-ended); must(t, d.Close()) }()
	m.hears(m.notify, "READY=1")
	m.alerts("1.1")
	select {
	case text := <-got:
		link := regexp.MustCompile(`\(https://console\.example\.com/incidents/(inc-\w+)\)`).FindStringSubmatch(text)
		if link == nil {
			t.Fatalf("there is no link: %s", text)
		}
		view, err := d.monitor.current().viewOf(ctx, link[1])
		if err != nil || view.Summary == "" || !strings.Contains(text, view.Type.Label()) || !strings.Contains(text, view.Status.Label()) {
			t.Errorf("%s\ndoes not show %+v (%v)", text, view.Header, err)
		}
	case <-time.After(patience):
		t.Fatal("no message comes")
	}
}

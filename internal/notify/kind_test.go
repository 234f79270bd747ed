package notify

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/test/golden"
)

// The file of a kind that the product does not have, with a key of its own.
func ntfyKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "ntfy", Keys: []config.NotifyKey{{Name: "topic", Doc: "For ntfy: the topic."}}, Needs: []string{"topic"},
			Check: func(to config.Notify, fail config.FailFunc) {
				if strings.Contains(to.Text("topic"), "/") {
					fail("topic", "holds a slash")
				}
			},
		},
		perMinute: 6,
		send: func(d *Destination, ctx context.Context, n Notice, _ thread) (answer, thread, *Failure) {
			message, err := jsonMessage(map[string]string{"topic": d.cfg.Text("topic"), "id": n.Key()})
			a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
			return a, thread{}, f
		},
	}
}

// Its row, added before any test runs.
var _ = func() bool { maps.Copy(kinds, register(ntfyKind())); return true }()

func TestANewKindIsOneFileAndOneRow(t *testing.T) {
	t.Parallel()
	s := serve(t, status(http.StatusOK))
	load := func(keys string) (config.Config, error) {
		return config.File{Text: fmt.Appendf(nil, "notify: [{name: phone, url: %q, %s}]", s.URL, keys)}.Check(nil)
	}
	for _, keys := range []string{
		"kind: ntfy", "kind: ntfy, topic: a/b", "kind: ntfy, topik: a", "kind: ntfy, topic: [a]", "kind: teams, topic: a",
	} {
		_, err := load(keys)
		if err == nil {
			t.Fatalf("%s: no error", keys)
		}
		golden.CheckLines(t, keys, err.Error(), "notify[0]")
	}
	var reference strings.Builder
	if err := config.WriteReference(&reference); err != nil || !strings.Contains(reference.String(), "template, ntfy: ") ||
		!strings.Contains(reference.String(), "| `notify[].topic` | text |  | For ntfy: the topic. |") {
		t.Errorf("the reference lacks the kind or its key: %v", err)
	}
	cfg, err := load("kind: ntfy, topic: vault")
	if err != nil {
		t.Fatal(err)
	}
	var counted []any // by the metrics
	d, err := New(cfg.Destinations()[0], s.ca(), Site{}, make(threads), func(what any) { counted = append(counted, what) })
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	got, err := d.Try(t.Context(), sample) // enrich notify test
	if err != nil || got.Outcome != Delivered || len(counted) != 1 || d.PerSecond() != 0.1 {
		t.Fatalf("%+v, %v; counted %v", got, err, counted)
	}
	if body, want := s.requests()[0].body, `{"id":"`+sample.ID+`","topic":"vault"}`; body != want {
		t.Errorf("sent %s, want %s", body, want)
	}
}

func TestATokenInAHeaderOfAKindStaysOutOfErrors(t *testing.T) {
	t.Parallel()
	request := httptest.NewRequest(http.MethodPost, "https://push.example.com", nil)
	request.Header.Set("X-Service-Key", "AmadeUpT0kenXyz")
	if text := said([]byte("bad key AmadeUpT0kenXyz"), request, ""); text != ": bad key …" {
		t.Errorf("the error shows %q", text)
	}
}

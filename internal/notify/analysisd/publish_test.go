package analysisd

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

var _ publish.Sender = (*Socket)(nil)

// filled is a store with n events for analysisd, and the datagrams that they are to become.
func filled(t *testing.T, n int) (*store.Store, []string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Chmod(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	s, err := sqlite.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	commit, datagrams := store.Commit{At: time.Now()}, make([]string, n)
	for i := range datagrams {
		id := fmt.Sprintf("e%05d", i)
		body := `{"integration":"custom-vault","custom_vault":{"event_id":"` + id + `","agent":{"id":"001","name":"vault-1","ip":"any"}}}`
		commit.Events = append(commit.Events, event.Message{EventID: id, Destination: event.Analysisd, Body: []byte(body)})
		datagrams[i] = "1:[001] (vault-1) any-custom-vault->custom-vault:" + body
	}
	if err := s.Commit(t.Context(), commit); err != nil {
		t.Fatal(err)
	}
	return s, datagrams
}

// TestPublishingSurvivesARestartOfAnalysisd: it is stopped and started in the middle, and is away at the start.
func TestPublishingSurvivesARestartOfAnalysisd(t *testing.T) {
	t.Parallel()
	path := socketPath(t)
	s, datagrams := filled(t, 200)
	p, err := publish.New(publish.Config{To: event.Analysisd, PerSecond: 5000}, s.Outbox(event.Analysisd), New(path, Escaped, 5*time.Second))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()

	q := listen(t, path)
	got := map[string]int{}
	for range 100 {
		got[q.next(t)]++
	}
	q.stop() // what lies in the kernel's queue is lost with it
	q = listen(t, path)
	for last := datagrams[len(datagrams)-1]; got[last] == 0; {
		got[q.next(t)]++
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("Run: %v", err)
	}
	for datagram, n := range got {
		if n != 1 {
			t.Errorf("%s came %d times", datagram, n)
		}
	}
	// The lost ones are sent, not seen: they would go again after SeenWithin.
	if backlog, err := s.Backlog(t.Context()); backlog.Events[event.Analysisd].Sent != 200 || backlog.Events[event.Analysisd].Pending != 0 || err != nil {
		t.Errorf("%d sent, %d pending, %v", backlog.Events[event.Analysisd].Sent, backlog.Events[event.Analysisd].Pending, err)
	}
	if lost := len(datagrams) - len(got); lost > 20 { // net.unix.max_dgram_qlen 10, and as many that were being sent
		t.Errorf("%d datagrams lost in one stop of analysisd, more than its kernel queue holds", lost)
	}
}

func ExampleFrame() {
	frame, err := Frame(AgentRef{ID: "001", Name: "vault-1", IP: "any"}, []byte(`{"integration":"custom-vault"}`), Escaped)
	fmt.Println(string(frame), err)
	// Output: 1:[001] (vault-1) any-custom-vault->custom-vault:{"integration":"custom-vault"} <nil>
}

package service

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"custom-vault/lab/testbed/pause"
)

// Metrics reads the daemon's numbers: each by its name with its labels, as they are written.
func (s *Service) Metrics(ctx context.Context) (map[string]float64, error) {
	transport := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", s.Path("metrics.sock"))
	}}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://daemon/metrics", nil)
	if err != nil {
		return nil, err
	}
	answer, err := transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("read the daemon's metrics: %w", err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("read the daemon's metrics: %w", err)
	}
	numbers := make(map[string]float64)
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if number, err := strconv.ParseFloat(value, 64); err == nil && !strings.HasPrefix(line, "#") {
			numbers[name] = number
		}
	}
	return numbers, nil
}

// work is what the daemon has to do yet, by its own numbers.
var work = []string{
	`custom_vault_outbox_events{destination="analysisd",state="pending"}`, `custom_vault_outbox_events{destination="analysisd",state="sent"}`,
	`custom_vault_responses_open{state="waiting"}`, `custom_vault_responses_open{state="running"}`,
	`custom_vault_suspects_waiting`,
}

const askEvery = 50 * time.Millisecond

// Idle returns when agents have nothing to send, analysisd has judged everything, and the daemon has read, decided,
// published and met again all that came of it, with no response under way.
func (s *Service) Idle(ctx context.Context) error {
	left := "the agents' lines"
	for quiet := 0; quiet < 2; { // what came just behind the first look shows in the second
		if err := s.Judged(ctx); err != nil {
			return fmt.Errorf("wait until there is nothing left to do (%s): %w", left, err)
		}
		events := len(s.All())
		numbers, err := s.Metrics(ctx)
		if ctx.Err() != nil {
			return fmt.Errorf("wait until there is nothing left to do (%s): %w", left, ctx.Err())
		}
		if err != nil {
			return fmt.Errorf("%w: %s", err, s.Daemon.LastWords())
		}
		if left = s.remaining(numbers); left == "" && len(s.All()) == events {
			quiet++
			continue
		}
		quiet = 0
		if !pause.For(ctx, askEvery) {
			return fmt.Errorf("wait until there is nothing left to do (%s): %w", left, ctx.Err())
		}
	}
	return nil
}

func (s *Service) remaining(numbers map[string]float64) string {
	sources := []string{`custom_vault_unread_bytes{source="alerts"}`, `custom_vault_unread_bytes{source="journal"}`}
	if s.Wazuh5 != nil { // it has no hook
		sources = sources[:1]
	}
	const inbox = `custom_vault_unread_bytes{source="inbox"}` // the only source of a daemon on PostgreSQL
	if _, shared := numbers[inbox]; shared {
		sources = []string{inbox}
	}
	for _, name := range append(sources, work...) {
		if n, ok := numbers[name]; !ok || n != 0 {
			return fmt.Sprintf("%s is %g", name, n)
		}
	}
	return ""
}

// Judged returns when what stands in the agents' files has been sent, judged by analysisd, and written to alerts.json.
// It does not wait for an agent that is cut off.
func (s *Service) Judged(ctx context.Context) error {
	if s.Wazuh5 != nil {
		return s.Wazuh5.Collect(ctx)
	}
	for _, row := range s.Manager.Agents() {
		if a := s.Manager.Agent(row.ID); a != nil && !a.Suspended() {
			if err := a.Collect(ctx); err != nil {
				return err
			}
		}
	}
	// analysisd takes events in their order: when it has this one, it has judged those before it.
	mark := strconv.FormatUint(s.marks.Add(1), 10)
	judged := s.once(mark)
	if err := s.Manager.Event([]byte("1:" + markLocation + ":" + mark)); err != nil {
		return err
	}
	select {
	case <-judged:
		return s.Manager.Alerts().Flush()
	case <-ctx.Done():
		return ctx.Err()
	}
}

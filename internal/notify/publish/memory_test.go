package publish

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/domain/event"
)

// memory is an Outbox that keeps what the interface says in memory, counts its transactions, and fails when told to.
type memory struct {
	t testing.TB

	mu     sync.Mutex
	rows   []*memoryRow
	writes int
	fails  map[string]int // method → how many more calls of it fail
}

type memoryRow struct {
	event.Row
	state     string
	due, sent time.Time
	fault     event.Loss
}

var errDisk = errors.New("no space left on device")

func newMemory(t testing.TB) *memory { return &memory{t: t, fails: map[string]int{}} }

// add puts n events into the outbox and returns their ids.
func (m *memory) add(n int) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var added []string
	for range n {
		id := fmt.Sprintf("e%05d", len(m.rows))
		m.rows = append(m.rows, &memoryRow{state: "pending", Row: event.Row{EventID: id, Body: []byte(bodyOf(id)), Created: time.Now()}})
		added = append(added, id)
	}
	return added
}

func bodyOf(id string) string {
	return `{"integration":"custom-vault","custom_vault":{"event_id":"` + id + `","agent":{"id":"001","name":"vault-1","ip":"any"}}}`
}

func (m *memory) failing(ctx context.Context, method string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if m.fails[method] > 0 {
		m.fails[method]--
		return errDisk
	}
	return nil
}

func (m *memory) Due(ctx context.Context, now time.Time, limit int) ([]event.Row, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.failing(ctx, "Due"); err != nil {
		return nil, err
	}
	var due []event.Row
	for _, r := range m.rows {
		if len(due) < limit && (r.state == "pending" || r.state == "sent" && !now.Before(r.due)) {
			due = append(due, r.Row)
		}
	}
	return due, nil
}

func (m *memory) MarkSent(ctx context.Context, ids []string, at, again time.Time) error {
	return m.mark(ctx, "MarkSent", ids, func(r *memoryRow) {
		r.state, r.sent, r.due = "sent", at, again
		r.Attempts++
	})
}

func (m *memory) MarkUnsent(ctx context.Context, ids []string) error {
	return m.mark(ctx, "MarkUnsent", ids, func(r *memoryRow) {
		if r.state != "sent" {
			m.t.Errorf("%s is marked as unsent and is %s", r.EventID, r.state)
		}
		r.state = "pending"
		r.Attempts--
	})
}

func (m *memory) MarkArrived(ctx context.Context, ids []string, _ time.Time) error {
	return m.mark(ctx, "MarkArrived", ids, func(r *memoryRow) { r.state = "seen" })
}

func (m *memory) GiveUp(ctx context.Context, before time.Time, most int) (late, over int, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	waiting := 0
	for _, r := range slices.Backward(m.rows) {
		switch {
		case r.state != "pending" && r.state != "sent":
		case r.Created.Before(before):
			r.state, r.fault = "fault", event.LossLate
			late++
		case waiting == most:
			r.state, r.fault = "fault", event.LossFull
			over++
		default:
			waiting++
		}
	}
	return late, over, m.failing(ctx, "GiveUp")
}

func (m *memory) MarkLost(ctx context.Context, id string, loss event.Loss) error {
	return m.mark(ctx, "MarkLost", []string{id}, func(r *memoryRow) { r.state, r.fault = "fault", loss })
}

func (m *memory) mark(ctx context.Context, method string, ids []string, change func(*memoryRow)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.failing(ctx, method); err != nil {
		return err
	}
	m.writes++
	for _, id := range ids {
		if r := m.find(id); r.state != "seen" {
			change(r)
		}
	}
	return nil
}

func (m *memory) find(id string) *memoryRow {
	for _, r := range m.rows {
		if r.EventID == id {
			return r
		}
	}
	m.t.Errorf("there is no event %s", id)
	return &memoryRow{}
}

// see is the echo in alerts.json.
func (m *memory) see(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.find(id).state = "seen"
}

func (m *memory) edit(id string, change func(*memoryRow)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(m.find(id))
}

// states counts the rows by state.
func (m *memory) states() map[string]int {
	m.mu.Lock()
	defer m.mu.Unlock()
	counts := map[string]int{}
	for _, r := range m.rows {
		counts[r.state]++
	}
	return counts
}

func (m *memory) writesSoFar() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.writes
}

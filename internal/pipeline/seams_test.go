package pipeline

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store/storetest"
	"custom-vault/internal/wazuh/source"
)

// The suite covers all that the pipeline asks of a store.
var _ Store = storetest.PipelineStore(nil)

// topic is a source that is no file: a log of messages with numbered offsets, as a broker has. It delivers three at a
// time.
type topic struct {
	mu       sync.Mutex
	messages []string
	offset   int
}

func (*topic) Name() string { return "topic" }
func (*topic) Close() error { return nil }

func (q *topic) publish(messages ...string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.messages = append(q.messages, messages...)
}

func (q *topic) Open(from source.Start) (cursor source.Cursor, err error) {
	if q.offset = 0; from.Cursor != "" {
		q.offset, err = strconv.Atoi(string(from.Cursor))
	}
	return source.Cursor(strconv.Itoa(q.offset)), err
}

func (q *topic) Next(ctx context.Context) (source.Batch, error) {
	select {
	case <-ctx.Done():
		return source.Batch{}, ctx.Err()
	case <-time.After(time.Second):
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	batch, end := batchOf(q.Name(), ""), min(q.offset+3, len(q.messages))
	if end > q.offset {
		batch, q.offset = batchOf(q.Name(), strconv.Itoa(end), q.messages[q.offset:end]...), end
	}
	if end == len(q.messages) {
		batch.Until = time.Now()
	}
	return batch, nil
}

func (q *topic) Lag(behind source.Cursor) (bytes int64, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	offset, err := strconv.Atoi(string(behind))
	for _, message := range q.messages[offset:] {
		bytes += int64(len(message))
	}
	return bytes, err
}

// decisionsOn serves bob's story from a topic, with a reload in its middle. Some of it is delivered twice.
func decisionsOn(t *testing.T, w *world, s storetest.PipelineStore) (decisions []escalation.Decision) {
	t.Helper()
	w.deps.Store, w.deps.OnDecided = s, func(d *Decided) { decisions = append(decisions, d.Decision) }
	q, lines := new(topic), bobsLines(t)
	for _, part := range [][]string{lines[:9], lines[5:]} {
		q.publish(part...)
		cursor, _, err := s.Bookmark(t.Context(), q.Name())
		if err == nil {
			_, err = q.Open(source.Start{Cursor: source.Cursor(cursor)})
		}
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		p := New(w.cfg, w.deps)
		if err := p.Run(ctx, q); err != nil || p.catchingUp.Load() {
			t.Errorf("still catching up: %t, %v", p.catchingUp.Load(), err)
		}
		cancel()
		cursor, _, _ = s.Bookmark(t.Context(), q.Name())
		if lag, err := q.Lag(source.Cursor(cursor)); lag != 0 || err != nil {
			t.Errorf("%d bytes behind cursor %q: %v", lag, cursor, err)
		}
	}
	if state, err := s.PlanState(t.Context(), "prod", escalation.Seal, time.Time{}); !state.Waiting || len(decisions) != len(lines) {
		t.Errorf("%d decisions about %d alerts; seals: %+v, %v", len(decisions), len(lines), state, err)
	}
	return decisions
}

func TestAnotherSourceAndAnotherStoreLeadToTheSameDecisions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		onSQLite := newWorld(t)
		want := decisionsOn(t, onSQLite, onSQLite.store)
		if diff := cmp.Diff(want, decisionsOn(t, newWorld(t), new(storetest.Memory))); diff != "" {
			t.Errorf("-SQLite +memory:\n%s", diff)
		}
	})
}

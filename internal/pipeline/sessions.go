package pipeline

import (
	"sync"
	"time"

	"custom-vault/internal/store"
)

// MemoryOfSessionEnds is the kind under which the store keeps when an operator last ended the sessions of a subject.
const MemoryOfSessionEnds = "session-end"

// sessionEndDetail holds only the version of such a row. Its subject and its time say the rest.
const sessionEndDetail = `{"v":1}`

// sessionEnds passes ends from the operators' goroutines to the pipeline, which owns the windows.
type sessionEnds struct {
	mu      sync.Mutex
	pending []store.Memory
}

// EndSessions ends the sessions of a subject before the next alert is decided, and returns the row that the caller must store.
// It is safe for concurrent use.
func (m *Memory) EndSessions(cluster, subject string, now time.Time) store.Memory {
	row := store.Memory{
		Kind: MemoryOfSessionEnds, Cluster: cluster, Subject: subject, Detail: sessionEndDetail,
		Last: now.Truncate(time.Millisecond), // as the store returns it, so that a restart does not end the sessions again
	}
	m.RestoreSessionEnds([]store.Memory{row})
	return row
}

// RestoreSessionEnds takes up stored rows. The windows may have been saved before an operator ended a session.
func (m *Memory) RestoreSessionEnds(rows []store.Memory) {
	m.ends.mu.Lock()
	defer m.ends.mu.Unlock()
	m.ends.pending = append(m.ends.pending, rows...)
}

// applySessionEnds must run on the pipeline's goroutine.
func (m *Memory) applySessionEnds() {
	m.ends.mu.Lock()
	defer m.ends.mu.Unlock()
	for _, row := range m.ends.pending {
		m.windows.EndSessions(row.Cluster, row.Subject, row.Last)
	}
	m.ends.pending = nil
}

package managers

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/conn"
)

// Paces. A halt takes two rounds of syncEvery: to the database, and from there.
const (
	syncEvery = 250 * time.Millisecond
	beatEvery = time.Second
	syncTime  = 4 * time.Second
)

// troubles are the last errors of a member's workers; nil: none.
type troubles struct{ sync, collect atomic.Pointer[error] }

// keepUp reads the roster, and brings the halt in line with it.
func (m *Member) keepUp(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, syncTime)
	defer cancel()
	if err := m.Sync(limited); err == nil {
		m.troubles.sync.Store(nil)
	} else if ctx.Err() == nil {
		m.troubles.sync.Store(&err)
	}
	m.synced.Give()
}

// share tells the others that this manager lives and what it has asked of Vault, until ctx ends.
func (m *Member) share(ctx context.Context) {
	requests := conn.NewRequestTail(m.config().Store.Dir)
	var beaten time.Time
	var mark sqlite.Mark
	round := func(ctx context.Context, within time.Duration) {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		_ = shareRequests(ctx, m.db, requests) // keepUp reports a database that is away
		if time.Since(beaten) < beatEvery {
			return
		}
		beaten = time.Now()
		text, _ := json.Marshal(m.card()) // strings and numbers cannot fail
		if errors.Is(m.db.Beat(ctx, string(text)), postgres.ErrNotJoined) {
			m.reopen.Give()
		}
		if err := m.writeMark(ctx, &mark); err != nil {
			m.log.WithError(err).Debug("managers: store.json cannot be written") // enrich check finds the cause
		}
	}
	for round(ctx, syncTime); wait.For(ctx, syncEvery); {
		round(ctx, syncTime)
	}
	round(context.WithoutCancel(ctx), time.Second)
}

func shareRequests(ctx context.Context, db *postgres.Shared, tail *conn.RequestTail) error {
	return tail.Pass(time.Now().Add(-postgres.RequestsKept), func(lines []conn.LogLine) error { return db.ShareRequests(ctx, lines) })
}

package managers

import (
	"context"
	"errors"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
)

const (
	inspectEvery      = time.Minute
	inspectAgainAfter = 2 * time.Second // while the database fails
)

// databaseState is the result of the last inspection.
type databaseState struct {
	cause    error // why it cannot be used; nil: no cause was found
	encoding string
}

// watchDatabase inspects the database once a minute, and more often while it fails, until ctx ends.
func (m *Member) watchDatabase(ctx context.Context) {
	inspected := time.Now()
	wait.Every(ctx, inspectAgainAfter, func(now time.Time) {
		failing := m.storeError() != nil || !m.roster.Load().Leads
		if failing || now.Sub(inspected) >= inspectEvery {
			m.inspectDatabase(ctx)
			inspected = now
		}
	})
}

func (m *Member) inspectDatabase(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, syncTime)
	defer cancel()
	encoding, err := m.db.Inspect(limited)
	state := databaseState{encoding: encoding}
	if errors.Is(err, postgres.ErrUnfit) { // the workers report a database that is away
		state.cause = err
	}
	m.database.Store(&state)
}

// storeError is the first cause for which this manager cannot use the store; nil: it can.
func (m *Member) storeError() error {
	if cause := m.database.Load().cause; cause != nil {
		return cause
	}
	sync, collect := m.troubles.sync.Load(), m.troubles.collect.Load()
	switch {
	case sync != nil && (collect == nil || !postgres.IsEmpty(*sync)): // missing tables only follow from a failure to make them
		return *sync
	case collect != nil:
		return *collect
	}
	return nil
}

// Unavailable says why the database does not answer, as of the last heartbeat; nil: it does.
func (m *Member) Unavailable() error {
	if err := m.troubles.sync.Load(); err != nil {
		return *err
	}
	return nil
}

// Ping asks the database now.
func (m *Member) Ping(ctx context.Context) error {
	if err := m.Unavailable(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTime)
	defer cancel()
	return m.db.Ping(ctx)
}

func (t *Term) reportDatabase(r *catalog.Report) {
	state := t.database.Load()
	if state.cause != nil {
		r.Add(catalog.DatabaseUnusable, "", "%s", state.cause)
	}
	postgres.ReportEncoding(r, state.encoding)
}

package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// Times of the lease, which goes by the database's clock alone.
const (
	leaseLasts  = `INTERVAL '15 seconds'`
	renewEvery  = 3 * time.Second
	releaseTime = time.Second // people and systemd wait for the daemon to end
)

// The table is not in the store's schema, because migrations run under the lease. The lock is for two first starts at once.
const createLease = `SELECT pg_advisory_xact_lock(hashtext('custom-vault lease'));
CREATE TABLE IF NOT EXISTS lease (
  one    BOOLEAN PRIMARY KEY CHECK (one),
  holder TEXT NOT NULL,
  fence  BIGINT NOT NULL,
  until  TIMESTAMPTZ NOT NULL
);
INSERT INTO lease VALUES (true, '', 0, '-infinity') ON CONFLICT DO NOTHING`

// The fencing number is at least the time in milliseconds, so that a restored database does not give one out twice.
const takeFreeLease = `UPDATE lease SET holder=$1, until=clock_timestamp()+` + leaseLasts + `,
  fence=GREATEST(fence+1, CAST(EXTRACT(EPOCH FROM clock_timestamp())*1000 AS BIGINT))
  WHERE until<clock_timestamp() OR holder=$1 RETURNING fence`

// A standby that was promoted may not have heard of the holder's number, and has a lower one.
const renewLease = `UPDATE lease SET holder=$1, fence=$2, until=clock_timestamp()+` + leaseLasts + ` WHERE fence<=$2`

// lease is the right to write. One that has run out is renewed as long as nobody else has taken it.
type lease struct {
	db       *sql.DB // for nothing else, so that a busy store does not keep it from being renewed
	holder   string
	fence    int64
	lost     atomic.Bool
	stop     context.CancelFunc
	renewing sync.WaitGroup
}

// takeLease closes db if it fails, and else release does.
func takeLease(ctx context.Context, db *sql.DB, holder string) (*lease, error) {
	l := &lease{db: db, holder: holder}
	_, err := db.ExecContext(ctx, createLease)
	if err == nil {
		err = db.QueryRowContext(ctx, takeFreeLease, holder).Scan(&l.fence)
	}
	if errors.Is(err, sql.ErrNoRows) {
		if err = db.QueryRowContext(ctx, `SELECT holder FROM lease`).Scan(&holder); err == nil {
			err = fmt.Errorf("%w: the daemon of %s has its lease", store.ErrLocked, display.Word(holder, 200))
		}
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.renewing.Go(func() {
		for wait.For(ctx, renewEvery) {
			_ = l.renew(ctx, db) // the next write reports a database that is away
		}
	})
	return l, nil
}

type execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// renew locks the lease's row until the transaction ends. So transactions run one after the other, and nobody takes the lease
// during one.
func (l *lease) renew(ctx context.Context, in execer) error {
	result, err := in.ExecContext(ctx, renewLease, l.holder, l.fence)
	if err != nil {
		return err
	}
	renewed, err := result.RowsAffected()
	if err == nil && renewed == 0 {
		l.lost.Store(true)
	}
	return errors.Join(err, l.check())
}

func (l *lease) check() error {
	if l.lost.Load() {
		return store.ErrTakenOver
	}
	return nil
}

func (l *lease) release() error {
	l.stop()
	l.renewing.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), releaseTime)
	defer cancel()
	_, _ = l.db.ExecContext(ctx, `UPDATE lease SET until='-infinity' WHERE fence=$1`, l.fence) // or it runs out
	return l.db.Close()
}

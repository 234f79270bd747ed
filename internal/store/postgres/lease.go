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

// LeaseTime is how long a lease lasts without renewal, by the database's clock. So long takes a takeover after a crash.
const LeaseTime = 15 * time.Second

const (
	leaseLasts  = `INTERVAL '15 seconds'`
	renewEvery  = time.Second
	releaseTime = time.Second // people and systemd wait for the daemon to end
)

// timeline changes when a standby is promoted, which may lack the last commits. See noteTimeline.
const timeline = `current_setting('custom_vault.timeline')`

// The fencing number is at least the time in milliseconds, so that a restored database does not give one out twice.
const takeFreeLease = `UPDATE lease SET holder=$1, until=clock_timestamp()+` + leaseLasts + `, timeline=` + timeline + `,
  fence=GREATEST(fence+1, CAST(EXTRACT(EPOCH FROM clock_timestamp())*1000 AS BIGINT))
  WHERE until<clock_timestamp() OR holder=$1 RETURNING fence`

// A failover ends the lease, so that its holder forgets what the new primary never got.
const renewLease = `UPDATE lease SET until=clock_timestamp()+` + leaseLasts + ` WHERE fence=$1 AND timeline=` + timeline

// lease is the right to write. One that has run out is renewed as long as nobody else has taken it.
type lease struct {
	db       *sql.DB // for nothing else, so that a busy store does not keep it from being renewed
	fence    int64
	renewed  atomic.Pointer[time.Time] // when the last renewal that succeeded was sent
	lost     atomic.Bool
	stop     context.CancelFunc
	renewing sync.WaitGroup
}

// takeLease closes db if it fails, and else release does.
func takeLease(ctx context.Context, db *sql.DB, holder string) (*lease, error) {
	l := &lease{db: db}
	err := createShared(ctx, db)
	if l.renewed.Store(new(time.Now())); err == nil {
		err = db.QueryRowContext(ctx, takeFreeLease, holder).Scan(&l.fence)
	}
	if errors.Is(err, sql.ErrNoRows) {
		const name = `SELECT COALESCE((SELECT name FROM managers WHERE id=holder), holder) FROM lease`
		if err = db.QueryRowContext(ctx, name).Scan(&holder); err == nil {
			err = fmt.Errorf("%w: the daemon of %s has its lease", store.ErrLocked, display.Word(holder, 200))
		}
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.renewing.Go(func() {
		for wait.For(ctx, renewEvery) {
			if sent := time.Now(); l.renew(ctx, db) == nil { // the next write reports a database that is away
				l.renewed.Store(&sent)
			}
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
	result, err := in.ExecContext(ctx, renewLease, l.fence)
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

// held compares no clocks: the database's time for the lease began after the renewal was sent.
func (l *lease) held() store.Lease {
	return store.Lease{Fence: l.fence, Until: l.renewed.Load().Add(LeaseTime)}
}

func (l *lease) release() error {
	l.stop()
	l.renewing.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), releaseTime)
	defer cancel()
	_, _ = l.db.ExecContext(ctx, `UPDATE lease SET until='-infinity' WHERE fence=$1`, l.fence) // or it runs out
	return l.db.Close()
}

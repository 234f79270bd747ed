package publish

import (
	"context"
	"errors"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/wait"
)

// Bundle is what leaves at once, to a destination that acknowledges events: one event, or several that one message
// tells of.
type Bundle struct {
	Rows []event.Row
	// NotBefore keeps the bundle in the outbox until then, so that more events can join. It does not wait if the batch is
	// full: others may be waiting behind it.
	NotBefore time.Time
	// Send fails unless the events have arrived. An *event.LossError and an *AsideError are about these events alone.
	// After any other error the destination takes nothing at present.
	Send func(context.Context) error
}

// Bundler takes events to a destination that acknowledges them. It may tell of several in one message.
type Bundler interface {
	Destination
	// Bundle puts events that are due together. Each row belongs to one bundle.
	Bundle(rows []event.Row) []Bundle
}

// NewAcknowledged makes the publisher of a destination that acknowledges events. It starts nothing.
func NewAcknowledged(cfg Config, outbox Outbox, bundler Bundler) (*Publisher, error) {
	p, err := newPublisher(cfg, outbox, bundler)
	if err == nil {
		p.bundler = bundler
	}
	return p, err
}

// AsideError is about one bundle, which the destination does not take at present, though it may take others. Where it
// does, the bundle follows later.
type AsideError struct{ Err error }

func (e *AsideError) Error() string { return e.Err.Error() }

func (e *AsideError) Unwrap() error { return e.Err }

// markEvery is how long what has arrived may wait until the outbox knows. After a crash it is sent again.
const markEvery = 100 * time.Millisecond

// gatherPause keeps a publisher from reading the same gathered rows again for each new event.
const gatherPause = 100 * time.Millisecond

// mostAside is how many bundles in a row may fail. Then the last one of the batch shows whether the destination takes
// any. If it takes none, all keep their place.
const mostAside = 4

// round is what became of the bundles of one batch.
type round struct {
	arrived []event.Row
	since   time.Time // that the first of them has arrived
	aside   []event.Row
	failed  int // bundles in a row
	last    error
}

// deliver sends events to a destination that acknowledges them. Nothing is written before: what the outbox does not
// know as arrived is sent again at once, also after a crash, with the same id.
func (p *Publisher) deliver(ctx context.Context, rows []event.Row) error {
	r, bundles := new(round), p.bundler.Bundle(rows)
	if len(rows) < p.cfg.Batch {
		bundles = p.holdBack(bundles)
	}
	if len(bundles) == 0 {
		wait.For(ctx, min(gatherPause, p.untilNextLook()))
	}
	for i, bundle := range bundles {
		if r.failed >= mostAside && i < len(bundles)-1 {
			continue
		}
		if err := p.awaitPace(ctx, r); err != nil {
			return err
		}
		if err := p.deliverOne(ctx, bundle, r); err != nil {
			return errors.Join(err, p.mark(ctx, r))
		}
		if len(r.arrived) > 0 && time.Since(r.since) >= markEvery {
			if err := p.mark(ctx, r); err != nil {
				return err
			}
		}
	}
	return errors.Join(p.mark(ctx, r), r.last)
}

// holdBack returns the bundles that may leave now, and notes when the first of the others may.
func (p *Publisher) holdBack(bundles []Bundle) (ready []Bundle) {
	now := time.Now()
	for _, bundle := range bundles {
		switch {
		case !bundle.NotBefore.After(now):
			ready = append(ready, bundle)
		case p.heldUntil.IsZero() || bundle.NotBefore.Before(p.heldUntil):
			p.heldUntil = bundle.NotBefore
		}
	}
	return ready
}

// untilNextLook is how long the publisher may sleep.
func (p *Publisher) untilNextLook() time.Duration {
	if p.heldUntil.IsZero() {
		return p.cfg.Poll
	}
	return min(p.cfg.Poll, time.Until(p.heldUntil))
}

// beatEvery is how often a publisher that waits for its pace shows that it goes on.
const beatEvery = 10 * time.Second

// awaitPace waits until the destination bears one more message. What has arrived is not kept waiting for that.
func (p *Publisher) awaitPace(ctx context.Context, r *round) error {
	reserved := p.pace.Reserve()
	if reserved.Delay() <= 0 {
		return nil
	}
	if reserved.Delay() >= markEvery {
		if err := p.mark(ctx, r); err != nil {
			return err
		}
	}
	for left := reserved.Delay(); left > 0; left = reserved.Delay() {
		if !wait.For(ctx, min(left, beatEvery)) {
			reserved.Cancel()
			return ctx.Err()
		}
		p.cfg.Report(Heartbeat{p.cfg.To})
	}
	return nil
}

// deliverOne sends one bundle. An error says that the destination takes nothing at present.
func (p *Publisher) deliverOne(ctx context.Context, bundle Bundle, r *round) error {
	err := bundle.Send(ctx)
	finish, cancel := finishing(ctx)
	defer cancel()
	var never *event.LossError
	var aside *AsideError
	switch {
	case errors.As(err, &never):
		return p.giveUpAll(finish, bundle.Rows, never.Loss)
	case errors.As(err, &aside):
		r.aside, r.last = append(r.aside, bundle.Rows...), p.refusal(ctx, aside.Err)
		r.failed++
		return nil
	case err != nil:
		return p.refusal(ctx, err)
	}
	p.accepted()
	for _, row := range bundle.Rows {
		p.cfg.Report(Sent{p.cfg.To, row, time.Now()})
	}
	if len(r.arrived) == 0 {
		r.since = time.Now()
	}
	r.arrived, r.failed, r.last = append(r.arrived, bundle.Rows...), 0, nil
	return p.putAside(finish, r)
}

// mark tells the outbox what has arrived.
func (p *Publisher) mark(ctx context.Context, r *round) error {
	done := r.arrived
	if r.arrived = nil; len(done) == 0 {
		return nil
	}
	finish, cancel := finishing(ctx)
	defer cancel()
	return p.outboxError(finish, "mark as arrived", p.outbox.MarkArrived(finish, idsOf(done), time.Now()))
}

func (p *Publisher) giveUpAll(ctx context.Context, rows []event.Row, loss event.Loss) error {
	for _, row := range rows {
		if err := p.giveUp(ctx, row, loss); err != nil {
			return err
		}
	}
	return nil
}

// longestAside bounds how long a bundle may wait that was put aside.
const longestAside = 30 * time.Minute

// putAside lets others go first. Who waits twice as long each time waits no longer than the trouble has lasted.
func (p *Publisher) putAside(ctx context.Context, r *round) error {
	aside, now := r.aside, time.Now()
	r.aside = nil
	for _, row := range aside {
		if row.Attempts+1 >= p.cfg.MaxSends {
			if err := p.giveUp(ctx, row, event.LossRefused); err != nil {
				return err
			}
			continue
		}
		again := now.Add(min(p.cfg.SeenWithin<<min(row.Attempts, 10), longestAside))
		if err := p.outbox.MarkSent(ctx, []string{row.EventID}, now, again); err != nil {
			return p.outboxError(ctx, "put aside", err)
		}
	}
	return nil
}

// expireEvery is how often the outbox is searched for events that are given up because they wait too long, or are too
// many.
const expireEvery = 10 * time.Second

// giveUpOld gives up what is of no use any more. So a dead destination costs no more than Most events.
func (p *Publisher) giveUpOld(ctx context.Context) error {
	now := time.Now()
	if p.cfg.Most == 0 || now.Sub(p.checked) < expireEvery {
		return nil
	}
	late, over, err := p.outbox.GiveUp(ctx, now.Add(-p.cfg.GiveUpAfter), p.cfg.Most)
	if err != nil {
		return p.outboxError(ctx, "give up old events", err)
	}
	p.checked = now
	for loss, n := range map[event.Loss]int{event.LossLate: late, event.LossFull: over} {
		if n > 0 {
			p.cfg.Report(GaveUpOld{p.cfg.To, n, loss})
		}
	}
	return nil
}

func idsOf(rows []event.Row) []string {
	list := make([]string, len(rows))
	for i, row := range rows {
		list[i] = row.EventID
	}
	return list
}

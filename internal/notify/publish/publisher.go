package publish

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

// What a zero value in Config stands for.
const (
	// DefaultPerSecond: analysisd lost nothing at 2,000 events of 1 kB a second, and 92 % of what an unpaced sender
	// sent.
	DefaultPerSecond  = 1500
	DefaultSeenWithin = 60 * time.Second
	DefaultMaxSends   = 5
	DefaultBatch      = 50
	DefaultPoll       = time.Second
)

// afterFailure is when a batch is tried again that the outbox or the destination refused.
var afterFailure = wait.Pace{First: 100 * time.Millisecond, Most: 5 * time.Second}

// finishTimeout bounds what still has to be written to the outbox when Run is told to end.
const finishTimeout = 2 * time.Second

// burst is how many events may leave at once after a pause: as many datagrams as the kernel queues for a socket by
// default (net.unix.max_dgram_qlen 10).
const burst = 10

// Config says how fast, and for how long, to try.
type Config struct {
	// To is the destination's name in reports.
	To event.Destination
	// PerSecond is the steady pace; up to Burst events may leave at once after a pause, 10 if it is 0.
	PerSecond float64
	Burst     int
	// SeenWithin is how long an event may take until it is known to have arrived. Then it is sent again, MaxSends times
	// in all.
	SeenWithin time.Duration
	MaxSends   int
	// ReadUntil says until when alerts.json was read: what was written before is read, and its events are marked as
	// seen. An event whose time is over only after that may be among the lines that are left, and is not sent again
	// yet. nil stands for now.
	ReadUntil func() time.Time
	// Most and GiveUpAfter bound what waits for a destination that acknowledges events: how many of them, and for how
	// long. Most 0: without a bound.
	Most        int
	GiveUpAfter time.Duration
	// Batch is how many rows are taken at a time. After a crash as many may have to wait for SeenWithin.
	Batch int
	// Poll is how often the outbox is looked at when nobody calls Wake.
	Poll time.Duration
	// Report takes what happens; nil for nobody.
	Report report.Func
}

// Publisher sends what is due in the outbox.
type Publisher struct {
	cfg     Config
	outbox  Outbox
	to      Destination
	sender  Sender  // nil: bundler sends
	bundler Bundler // nil: sender does
	wake    wait.Signal
	pace    *rate.Limiter
	refused bool      // the destination has taken nothing since it refused
	checked time.Time // for old events

	heldUntil time.Time // when the first bundle that the last batch held back may leave; zero: it held none
}

// New makes the publisher of a destination that acknowledges nothing: only the event's echo in alerts.json proves that
// it has arrived. It starts nothing.
func New(cfg Config, outbox Outbox, sender Sender) (*Publisher, error) {
	p, err := newPublisher(cfg, outbox, sender)
	if err == nil {
		p.sender = sender
	}
	return p, err
}

func newPublisher(cfg Config, outbox Outbox, to Destination) (*Publisher, error) {
	setDefault(&cfg.PerSecond, DefaultPerSecond)
	setDefault(&cfg.Burst, burst)
	setDefault(&cfg.SeenWithin, DefaultSeenWithin)
	setDefault(&cfg.MaxSends, DefaultMaxSends)
	setDefault(&cfg.Batch, DefaultBatch)
	setDefault(&cfg.Poll, DefaultPoll)
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	if cfg.ReadUntil == nil {
		cfg.ReadUntil = time.Now
	}
	if cfg.PerSecond < 0 || cfg.SeenWithin < 0 || cfg.MaxSends < 0 || cfg.Batch < 0 || cfg.Burst < 0 || cfg.Most < 0 || cfg.GiveUpAfter < 0 || cfg.Poll < 0 {
		return nil, errors.New("publisher: a setting is negative")
	}
	return &Publisher{cfg: cfg, outbox: outbox, to: to, wake: wait.NewSignal(), pace: rate.NewLimiter(rate.Limit(cfg.PerSecond), cfg.Burst)}, nil
}

func setDefault[T int | float64 | time.Duration](v *T, standard T) {
	if *v == 0 {
		*v = standard
	}
}

// Wake says that there may be something in the outbox. It never blocks.
func (p *Publisher) Wake() { p.wake.Give() }

// Run publishes until ctx ends; then it finishes the event in hand, gives the rest of its batch back, and returns nil.
// It starts no goroutine. It must not be called twice at a time.
func (p *Publisher) Run(ctx context.Context) error {
	defer func() { _ = p.to.Close() }()
	for ctx.Err() == nil {
		var rows int
		err := afterFailure.Retry(ctx, func() (err error) {
			rows, err = p.batch(ctx)
			return err
		}, nil) // what failed is reported where it fails
		if err == nil && rows < p.cfg.Batch {
			p.wake.Within(ctx, p.untilNextLook())
		}
	}
	return nil
}

// batch sends what is due, at most one batch, and says how many rows that were.
func (p *Publisher) batch(ctx context.Context) (int, error) {
	p.heldUntil = time.Time{}
	if err := p.giveUpOld(ctx); err != nil {
		return 0, err
	}
	// Before the outbox is touched: while the destination takes nothing, nothing is written to it.
	if err := p.to.Ready(); err != nil {
		return 0, p.refusal(ctx, err)
	}
	now := time.Now()
	p.cfg.Report(Heartbeat{p.cfg.To})
	rows, err := p.outbox.Due(ctx, p.lookedUntil(now), p.cfg.Batch)
	p.cfg.Report(Heartbeat{p.cfg.To})
	if err != nil || len(rows) == 0 {
		return 0, p.outboxError(ctx, "what is due", err)
	}
	if p.bundler != nil {
		return len(rows), p.deliver(ctx, rows)
	}
	ready, err := p.encode(ctx, rows)
	if err != nil || len(ready) == 0 {
		return len(rows), err
	}
	if err := p.outbox.MarkSent(ctx, ids(ready), now, now.Add(p.cfg.SeenWithin)); err != nil {
		return 0, p.outboxError(ctx, "mark as sent", err)
	}
	p.cfg.Report(Heartbeat{p.cfg.To})
	return len(rows), p.send(ctx, ready)
}

// longestBehind is how long an event may wait because alerts.json is not read to its end, or not at all: a broken file
// must not have the outbox grow for ever.
const longestBehind = 24 * time.Hour

// lookedUntil is the time until which it is known whether an event was seen. Events that were not sent yet are due at
// any time.
func (p *Publisher) lookedUntil(now time.Time) time.Time {
	read := p.cfg.ReadUntil()
	if earliest := now.Add(-longestBehind); read.Before(earliest) {
		return earliest
	}
	if read.After(now) {
		return now
	}
	return read
}

// encoded is a row in the form in which it is sent.
type encoded struct {
	event.Row
	message []byte
}

// encode encodes the rows, and gives up those that can never be sent or were sent often enough.
func (p *Publisher) encode(ctx context.Context, rows []event.Row) ([]encoded, error) {
	ready := make([]encoded, 0, len(rows))
	for _, row := range rows {
		loss := event.LossUnseen
		if row.Attempts < p.cfg.MaxSends {
			message, never := p.sender.Encode(row.Body)
			if never == nil {
				ready = append(ready, encoded{row, message})
				continue
			}
			loss = never.Loss
		}
		if err := p.giveUp(ctx, row, loss); err != nil {
			return nil, err
		}
	}
	return ready, nil
}

func (p *Publisher) giveUp(ctx context.Context, row event.Row, loss event.Loss) error {
	if err := p.outbox.MarkLost(ctx, row.EventID, loss); err != nil {
		return p.outboxError(ctx, "mark as fault", err)
	}
	p.cfg.Report(GivenUp{p.cfg.To, row, loss})
	return nil
}

// send sends events that are marked as sent, and takes the mark back from those that did not leave.
func (p *Publisher) send(ctx context.Context, events []encoded) error {
	for i, event := range events {
		err := p.pace.Wait(ctx)
		if err == nil {
			err = p.sendOne(ctx, event)
		}
		if err != nil {
			p.unsent(ctx, events[i:])
			return err
		}
	}
	return nil
}

func (p *Publisher) sendOne(ctx context.Context, ev encoded) error {
	err := p.sender.Send(ctx, ev.message)
	finish, cancel := finishing(ctx)
	defer cancel()
	var never *event.LossError
	switch {
	case errors.As(err, &never):
		return p.giveUp(finish, ev.Row, never.Loss)
	case err != nil:
		return p.refusal(ctx, err)
	}
	p.accepted()
	p.cfg.Report(Sent{p.cfg.To, ev.Row, time.Now()})
	return nil
}

// accepted reports the first event that left after the destination had refused.
func (p *Publisher) accepted() {
	if p.refused {
		p.refused = false
		p.cfg.Report(Accepted{p.cfg.To})
	}
}

// unsent gives rows back, also when ctx has ended. If that fails, they are sent again after SeenWithin.
func (p *Publisher) unsent(ctx context.Context, events []encoded) {
	finish, cancel := finishing(ctx)
	defer cancel()
	_ = p.outboxError(finish, "mark as unsent", p.outbox.MarkUnsent(finish, ids(events)))
}

// refusal reports that the destination takes nothing, unless ctx has ended.
func (p *Publisher) refusal(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return err
	}
	p.cfg.Report(Refused{p.cfg.To, err, p.refused})
	p.refused = true
	return err
}

// outboxError reports an error of the outbox, unless there is none or ctx has ended.
func (p *Publisher) outboxError(ctx context.Context, what string, err error) error {
	if err == nil {
		return nil
	}
	err = fmt.Errorf("outbox: %s: %w", what, err)
	if ctx.Err() == nil {
		p.cfg.Report(OutboxFailed{p.cfg.To, err})
	}
	return err
}

// finishing is a context for what must still be written when ctx has ended.
func finishing(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
}

func ids(events []encoded) []string {
	list := make([]string, len(events))
	for i, event := range events {
		list[i] = event.EventID
	}
	return list
}

package publish

import (
	"context"
	"time"

	"custom-vault/internal/domain/event"
)

// Destination is where events go.
type Destination interface {
	// Ready says whether the destination can take events. While it cannot, they wait, and the outbox is not written.
	Ready() error
	// Close ends the connection. The next event makes another.
	Close() error
}

// Sender takes events to a destination that does not say whether they have arrived.
type Sender interface {
	Destination
	// Encode gives an event the form in which it is sent. never is set for one that can never be sent.
	Encode(ev []byte) (message []byte, never *event.LossError)
	// Send sends one encoded event. An *event.LossError is about that event alone, which is given up. After any other
	// error the destination takes nothing at present, and the event is sent again.
	Send(ctx context.Context, message []byte) error
}

// Outbox keeps the events that are on their way to one destination. Every method is one transaction, durable when it
// returns.
type Outbox interface {
	// Due returns rows that are pending, and rows that were sent, are not known to have arrived, and are to be sent
	// again by now: at most limit of them, in the order in which they were put into the outbox.
	Due(ctx context.Context, now time.Time, limit int) ([]event.Row, error)
	// MarkSent says that these rows are about to be sent: state sent, one attempt more, due again at the time again.
	MarkSent(ctx context.Context, ids []string, at, again time.Time) error
	// MarkUnsent takes MarkSent back for rows that did not leave: state pending, one attempt less. They keep their
	// place in the order. A row that was seen meanwhile stays seen.
	MarkUnsent(ctx context.Context, ids []string) error
	// GiveUp gives up what waits since before a time, and the oldest of more than most events, and says how many these
	// were.
	GiveUp(ctx context.Context, before time.Time, most int) (late, over int, err error)
	// MarkArrived says that a destination which acknowledges events has acknowledged these.
	MarkArrived(ctx context.Context, ids []string, at time.Time) error
	// MarkLost gives a row up. A row that was seen meanwhile stays seen.
	MarkLost(ctx context.Context, id string, loss event.Loss) error
}

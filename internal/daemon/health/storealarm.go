package health

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/analysisd"
)

const (
	// remindEvery is how often Wazuh is told that the store still fails.
	remindEvery = time.Hour
	// overFor is how long the store has to work before Wazuh is told so: on a full disk, some writes succeed.
	overFor = 10 * time.Second
)

// storeAlarm tells Wazuh that the store fails, and when that is over. These events cannot go through the outbox, which is in
// the store. It is not safe for concurrent use.
type storeAlarm struct {
	fault   Fault     // zero: the store works, and Wazuh knows it
	told    time.Time // zero: not yet
	working time.Time // since when the fault is gone; zero: it is there
}

// update sends the event that is due. One that could not be sent is due again at the next call.
func (a *storeAlarm) update(now time.Time, faults []Fault, send func(event.Event) error) error {
	if at := slices.IndexFunc(faults, func(f Fault) bool { return f.Code == catalog.StoreFailing }); at >= 0 {
		if a.working = (time.Time{}); a.told.IsZero() {
			a.fault = faults[at]
		}
	} else if a.working.IsZero() {
		a.working = now
	}
	if a.fault.Code == "" {
		return nil
	}
	e := eventOf(event.KindFault, a.fault)
	switch {
	case a.told.IsZero():
	case a.working.IsZero() && now.Sub(a.told).Abs() >= remindEvery:
		e = event.StillUnhealthy(e, now)
	case !a.working.IsZero() && now.Sub(a.working).Abs() >= overFor:
		e = event.Recovered(e, a.working.Sub(a.fault.Since))
	default:
		return nil
	}
	if err := send(e); err != nil {
		return err
	}
	if a.told = now; e.Fault.Over {
		*a = storeAlarm{}
	}
	return nil
}

// SendDirect writes an event to analysisd's socket or to the indexer, once.
func SendDirect(ctx context.Context, manager config.Wazuh, e event.Event) error {
	if manager.Is5() {
		return sendFinding(ctx, manager.Indexer, e)
	}
	body, err := e.Encode()
	if err != nil {
		return err
	}
	socket := analysisd.New(manager.QueueSocket(), analysisd.DialectOf(manager.Version), 0)
	defer func() { _ = socket.Close() }() // a datagram is sent whole, or not at all
	frame, lost := socket.Encode(body)
	if lost != nil {
		return lost
	}
	return socket.Send(ctx, frame)
}

// findingTimeout keeps an indexer that hangs from delaying the health checks.
const findingTimeout = 5 * time.Second

func sendFinding(ctx context.Context, to config.Indexer, e event.Event) error {
	ctx, cancel := context.WithTimeout(ctx, findingTimeout)
	defer cancel()
	client, err := to.Client()
	if err != nil {
		return err
	}
	return errors.Join(client.PublishOne(ctx, e), client.Close())
}

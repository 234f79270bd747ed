package notify

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
)

// Routes says which events go to which destination.
func Routes(cfg config.Config) []event.Route {
	var routes []event.Route
	for _, to := range cfg.Destinations() {
		route := event.Route{To: event.Destination(to.Name), Level: to.Level, Clusters: to.Clusters, Actions: to.Actions}
		route.Digest = to.DailyDigest
		route.Pager = to.IsPager()
		for _, kind := range to.Events {
			route.Kinds = append(route.Kinds, event.Kind(kind))
		}
		routes = append(routes, route)
	}
	return routes
}

// atOnce is how many messages may leave at once after a pause.
const atOnce = 5

// Publisher makes the destination's own publisher, so that no destination waits for another. announce tells Wazuh, and
// so all other destinations, of events that do not arrive.
func (d *Destination) Publisher(outbox publish.Outbox, announce func(context.Context, event.Event)) (*publish.Publisher, error) {
	return publish.NewAcknowledged(publish.Config{
		To: event.Destination(d.cfg.Name), PerSecond: d.PerSecond(), Burst: atOnce, SeenWithin: 30 * time.Second, MaxSends: 1000,
		Most: d.cfg.Queue, GiveUpAfter: d.cfg.Keep, Batch: 100, Report: d.report,
	}, watchedOutbox{outbox, d, announce}, d)
}

type watchedOutbox struct {
	publish.Outbox
	receiver *Destination
	announce func(context.Context, event.Event)
}

// waitsLong is how long a destination may take nothing until others are told.
const waitsLong = 10 * time.Minute

// GiveUp implements publish.Outbox. The publisher calls it every few seconds.
func (t watchedOutbox) GiveUp(ctx context.Context, before time.Time, most int) (late, over int, err error) {
	late, over, err = t.Outbox.GiveUp(ctx, before, most)
	if late+over > 0 {
		t.lost(ctx)
	}
	if state := t.receiver.State(); state.Failure != nil && time.Since(state.Since) > waitsLong && t.receiver.ReportOnce(state.Since) {
		t.announce(ctx, event.Waiting(t.receiver.Name(), state.Failure.Error(), state.Since))
	}
	return late, over, err
}

// MarkLost implements publish.Outbox.
func (t watchedOutbox) MarkLost(ctx context.Context, id string, loss event.Loss) error {
	err := t.Outbox.MarkLost(ctx, id, loss)
	if err == nil {
		t.lost(ctx)
	}
	return err
}

func (t watchedOutbox) lost(ctx context.Context) {
	t.announce(ctx, event.Undeliverable(t.receiver.Name(), time.Now()))
}

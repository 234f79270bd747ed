package daemon

import (
	"context"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/store"
)

// notifyPeople makes the destinations besides Wazuh. Each has a publisher of its own, so that none waits for another.
func (inst *instance) notifyPeople() error {
	for _, to := range inst.cfg.Destinations() {
		name := event.Destination(to.Name)
		receiver, err := notify.New(to, inst.cas.notify[to.Name], inst.store.Outbox(name), inst.report)
		if err != nil {
			return err
		}
		inst.closers = append(inst.closers, receiver.Close)
		publisher, err := publish.NewAcknowledged(publish.Config{
			To: name, PerSecond: receiver.PerSecond(), Burst: 5, SeenWithin: 30 * time.Second, MaxSends: 1000,
			Most: to.Queue, GiveUpAfter: to.Keep, Batch: 100, Report: inst.report,
		}, watchedOutbox{inst.store.Outbox(name), inst, receiver}, receiver)
		if err != nil {
			return err
		}
		inst.receivers, inst.publishers[name] = append(inst.receivers, receiver), publisher
	}
	return nil
}

// routesOf says which events go to which destination.
func routesOf(cfg config.Config) []event.Route {
	var routes []event.Route
	for _, to := range cfg.Destinations() {
		route := event.Route{To: event.Destination(to.Name), Level: to.Level, Clusters: to.Clusters, Actions: to.Actions}
		for _, kind := range to.Events {
			route.Kinds = append(route.Kinds, event.Kind(kind))
		}
		routes = append(routes, route)
	}
	return routes
}

// route says from now on what goes where, and gives up what waits for destinations that there are no more.
func (inst *instance) route(ctx context.Context) {
	inst.store.Route(routesOf(inst.cfg))
	lost, err := inst.store.GiveUpOthers(ctx, slices.Collect(maps.Keys(inst.publishers)))
	switch {
	case err != nil:
		inst.log.WithError(err).Error("notify: events that wait for removed destinations stay in the store")
	case lost > 0:
		inst.log.WithField("events", lost).Warn("notify: events waited for destinations that the configuration does not name any more; they are given up")
	}
}

func (inst *instance) receiverStandings() []health.Receiver {
	var all []health.Receiver
	for _, receiver := range inst.receivers {
		state := receiver.State()
		r := health.Receiver{Name: receiver.Name(), Since: state.Since, LastSuccess: state.LastSuccess}
		if state.Failure != nil {
			r.Why = state.Failure.Error()
		}
		all = append(all, r)
	}
	return all
}

// watchedOutbox is the outbox of a destination besides Wazuh. It tells Wazuh, and so all other destinations, of events
// that do not arrive.
type watchedOutbox struct {
	store.Outbox
	inst     *instance
	receiver *notify.Destination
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
		t.publish(ctx, event.Waiting(t.receiver.Name(), state.Failure.Error(), state.Since))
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
	t.publish(ctx, event.Undeliverable(t.receiver.Name(), time.Now()))
}

// publish is not tried again where it fails: the fault stays in any case.
func (t watchedOutbox) publish(ctx context.Context, e event.Event) {
	message, err := event.MessageFor(event.Analysisd, e)
	if err == nil {
		err = t.inst.store.Commit(ctx, store.Commit{At: time.Now(), Events: []event.Message{message}})
	}
	if err != nil {
		t.inst.log.WithError(err).Error("notify: the event about notifications that do not arrive is missing")
		return
	}
	t.inst.wakePublishers()
}

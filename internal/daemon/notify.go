package daemon

import (
	"context"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/notify"
	"custom-vault/internal/store"
)

// notifyPeople makes the destinations besides Wazuh. Each has a publisher of its own, so that none waits for another.
func (inst *instance) notifyPeople() error {
	site := notify.Site{Console: inst.cfg.Console.URL, Dashboard: inst.cfg.Wazuh.Dashboard, Wazuh5: inst.cfg.Wazuh.Is5(), View: inst.viewOf}
	for _, to := range inst.cfg.Destinations() {
		name := event.Destination(to.Name)
		receiver, err := notify.New(to, inst.cas.Notify[to.Name], site, inst.store.Outbox(name), inst.report)
		if err != nil {
			return err
		}
		inst.closers = append(inst.closers, receiver.Close)
		publisher, err := receiver.Publisher(inst.store.Outbox(name), func(ctx context.Context, e event.Event) {
			if err := inst.publish(ctx, e); err != nil { // no retry: the fault stays in any case
				inst.log.WithError(err).Error("notify: the event about notifications that do not arrive is missing")
			}
		})
		if err != nil {
			return err
		}
		inst.receivers, inst.publishers[name] = append(inst.receivers, receiver), publisher
	}
	return nil
}

// viewOf reads an incident for a message about it.
func (inst *instance) viewOf(ctx context.Context, id string) (incidentview.View, error) {
	return casefile.ReadView(ctx, inst.store.Reader(), id, time.Now())
}

// route says from now on what goes where, and gives up what waits for destinations that there are no more.
func (inst *instance) route(ctx context.Context) {
	inst.store.Route(notify.Routes(inst.cfg))
	lost, err := inst.store.GiveUpOthers(ctx, slices.Collect(maps.Keys(inst.publishers)))
	switch {
	case err != nil:
		inst.log.WithError(err).Error("notify: events that wait for removed destinations stay in the store")
	case lost > 0:
		inst.log.WithField("events", lost).Warn("notify: events waited for destinations that the configuration does not name any more; " +
			"they are given up")
	}
}

// publish puts an event of the daemon's own into the outbox, for Wazuh and for the destinations that want it.
func (inst *instance) publish(ctx context.Context, e event.Event) error {
	message, err := event.MessageFor(event.Analysisd, e)
	if err == nil {
		err = inst.store.Commit(ctx, store.Commit{At: time.Now(), Events: []event.Message{message}})
	}
	if err == nil {
		inst.wakePublishers()
	}
	return err
}

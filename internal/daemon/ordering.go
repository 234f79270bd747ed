package daemon

import (
	"context"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Preview implements api.Service.
func (d *Daemon) Preview(ctx context.Context, who unixhttp.Peer, c response.Command) (p response.Preview, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return p, api.ErrStarting
	}
	if err := d.Check(who, access.Ordering(c.Action)); err != nil {
		return p, err
	}
	if p, err = inst.responder.Preview(ctx, c); err != nil {
		return p, fmt.Errorf("%w: %w", api.ErrHeld, err)
	}
	p.Drilled, err = inst.drilled(ctx, p.Cluster)
	return p, err
}

// Order implements api.Service. The order goes the way of every response: an intent, a plan, proof.
func (d *Daemon) Order(ctx context.Context, who unixhttp.Peer, c response.Command) (s response.Standing, err error) {
	intent, err := d.order(ctx, who, c)
	if err != nil {
		return s, err
	}
	d.monitor.current().responder.Wake()
	return response.StandingOfIntent(intent, false, ""), nil
}

// order keeps an order as an intent, if somebody may give it.
func (d *Daemon) order(ctx context.Context, who unixhttp.Peer, c response.Command) (intent response.Intent, err error) {
	if c.Why = display.Line(c.Why, maxWhy); strings.TrimSpace(c.Why) == "" {
		return intent, fmt.Errorf("%w: say why", api.ErrHeld)
	}
	preview, err := d.Preview(ctx, who, c)
	if err != nil {
		return intent, err
	}
	inst := d.monitor.current()
	c.By, c.Cluster = access.PersonOf(who).Name(nameOf), preview.Cluster
	now := time.Now()
	intent, err = response.NewCommanded(c, response.Trigger{}, now)
	if err != nil {
		return intent, err
	}
	return intent, inst.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}})
}

// Ordered implements api.Service.
func (d *Daemon) Ordered(ctx context.Context, plan string) (s response.Standing, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return s, api.ErrStarting
	}
	s, ok, err := inst.store.Ordered(ctx, plan)
	if err == nil && !ok {
		err = fmt.Errorf("%w: nobody has ordered %s", api.ErrUnknown, display.Word(plan, maxWhy))
	}
	return s, err
}

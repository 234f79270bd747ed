package response

import (
	"context"

	"custom-vault/internal/domain/escalation"
)

// The tests are a package of their own, since the store, with which they work, imports this one.
const (
	IdleLook     = pollEvery
	SettleTime   = settleTime
	OrdersAtOnce = ordersAtOnce
	LeaveTime    = leaveTime
)

// Work works for one lane until nothing is left to do.
func (r *Responder) Work(ctx context.Context, lane Lane) error { return r.serveOnce(ctx, lane) }

// Says tells what an authority allows, and by whose order.
func (a Authority) Says() (escalation.Action, string) { return a.action, a.orderedBy }

package responder

import (
	"bytes"
	"context"
	"slices"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// Adopt takes over what people have ordered at another manager without the store, from the text of its spool. Goals that known finds
// stay as they are: whoever has led since has gone on from their stored step. What rules asked for was never sent unless it was stored.
func (r *Responder) Adopt(ctx context.Context, spool []byte, known func(ctx context.Context, plan string) (bool, error)) error {
	file, err := parseSpool(spool)
	if err != nil {
		return err
	}
	adopted := response.Change{At: file.Change.At}
	for _, plan := range file.Change.Plans {
		stored, err := known(ctx, plan.ID)
		if err != nil {
			return err
		}
		if !stored && plan.Commanded {
			adopted = merged(adopted, partOf(file.Change, plan))
		}
	}
	if len(adopted.Plans) == 0 {
		return nil
	}
	if err := r.Store.SaveGoals(ctx, adopted); err != nil {
		return err
	}
	for _, plan := range adopted.Plans {
		if revoked, ok := response.RevocationOf(plan); ok && r.Took != nil && plan.State != response.PlanRunning {
			r.Took(revoked)
		}
	}
	r.step(response.Restored{Plans: adopted.Plans, Holds: adopted.Holds, Fence: file.Change.Fence})
	if r.Stored != nil {
		r.Stored()
	}
	return nil
}

// partOf is what a change says of one plan.
func partOf(c response.Change, plan response.Plan) response.Change {
	return response.Change{
		Plans:   []response.Plan{plan},
		Intents: those(c.Intents, func(i response.Intent) bool { return i.ID == plan.Intent }),
		Holds:   those(c.Holds, func(h response.Hold) bool { return h.Plan == plan.ID }),
		Entries: those(c.Entries, func(e ledger.Entry) bool { return e.Act == plan.ID || e.Act == plan.Intent }),
		Events:  those(c.Events, func(m event.Message) bool { return bytes.Contains(m.Body, []byte(plan.ID)) }),
	}
}

func those[T any](all []T, fits func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !fits(one) })
}

package responder

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// Adopt takes over what people have ordered at another manager without the store, from the text of its spool. Goals that known finds
// stay as they are: whoever has led since has gone on from their stored step, and only gets a hold that it lacks, without
// which the entity would stay disabled. What rules asked for was never sent unless it was stored.
func (r *Responder) Adopt(ctx context.Context, spool []byte, known func(ctx context.Context, plan string) (bool, error)) error {
	file, err := parseSpool(spool)
	if err != nil {
		return err
	}
	r.adopting.Lock() // the file and its copy may come at once
	defer r.adopting.Unlock()
	lacking, err := r.lackingHolds(ctx, file.Change.Holds)
	if err != nil {
		return err
	}
	adopted := response.Change{At: file.Change.At}
	for _, plan := range file.Change.Plans {
		stored, err := known(ctx, plan.ID)
		if err != nil {
			return err
		}
		if !plan.Commanded {
			continue
		}
		if !stored {
			adopted = merged(adopted, partOf(file.Change, plan))
		}
		adopted.Holds = append(adopted.Holds, those(lacking, func(h response.Hold) bool { return h.Plan == plan.ID })...)
	}
	if len(adopted.Plans)+len(adopted.Holds) == 0 {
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

// lackingHolds are those that the core does not have, once it has all that are stored.
func (r *Responder) lackingHolds(ctx context.Context, holds []response.Hold) ([]response.Hold, error) {
	select {
	case <-r.ready:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	r.Memory.mu.Lock()
	defer r.Memory.mu.Unlock()
	if !r.Memory.restored {
		return nil, errors.New("the stored responses are not read yet")
	}
	return slices.DeleteFunc(slices.Clone(holds), r.Memory.state.KnowsHold), nil
}

// partOf is what a change says of one plan, without its holds.
func partOf(c response.Change, plan response.Plan) response.Change {
	return response.Change{
		Plans:   []response.Plan{plan},
		Intents: those(c.Intents, func(i response.Intent) bool { return i.ID == plan.Intent }),
		Entries: those(c.Entries, func(e ledger.Entry) bool { return e.Act == plan.ID || e.Act == plan.Intent }),
		Events:  those(c.Events, func(m event.Message) bool { return bytes.Contains(m.Body, []byte(plan.ID)) }),
	}
}

func those[T any](all []T, fits func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !fits(one) })
}

package responder

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// What people ask of the responder. None of it needs a store that can be written: it is written down when it can be.

// answerWaits is how long an answer waits until what it tells is stored.
const answerWaits = 2 * time.Second

// withState calls do under the lock of the core, and waits a moment until its steps are stored, or else journals them.
func (r *Responder) withState(ctx context.Context, do func(*response.State)) error {
	r.Patience.Hurry()
	select {
	case <-r.ready:
	case <-ctx.Done():
		return ctx.Err()
	}
	r.Memory.mu.Lock()
	do(&r.Memory.state)
	outputs := r.enqueue(response.Output{}, time.Now())
	r.Memory.mu.Unlock()
	r.secure(ctx, outputs, answerWaits)
	return nil
}

// Preview says what a person's order would lead to.
func (r *Responder) Preview(ctx context.Context, c response.Command) (response.Preview, error) {
	return r.Site.Preview(c, r.guards(ctx))
}

// Order has a person's order pursued.
func (r *Responder) Order(ctx context.Context, intent response.Intent) error {
	return r.withState(ctx, func(*response.State) {
		r.enqueue(response.Output{Intents: []response.Intent{intent}}, time.Now())
		r.stepLocked(response.Requested{Intent: intent})
	})
}

// Standing says how a goal stands; ok is false for one that has ended long ago, or that nobody has asked for.
func (r *Responder) Standing(ctx context.Context, plan string) (s response.Standing, ok bool, err error) {
	err = r.withState(ctx, func(state *response.State) {
		if g := state.Goal(plan); g != nil {
			s, ok = g.Standing(), true
		}
	})
	s.Unstored = r.Memory.queue.fails() || r.Memory.queue.lag() >= answerWaits
	return s, ok, err
}

// Release ends the watch over a sealed cluster, or says why it does not.
func (r *Responder) Release(ctx context.Context, release response.Released) (refusal string, err error) {
	err = r.withState(ctx, func(state *response.State) {
		refusal = state.RefusesRelease(release)
		r.stepLocked(release)
	})
	return refusal, err
}

// undoTime is how long a person waits for an entity to be enabled.
const undoTime = 8 * time.Second

// Undo enables again whom an incident or a plan has disabled, or an entity by its id, and says for each how that has
// ended. After an error the daemon goes on trying.
func (r *Responder) Undo(ctx context.Context, of, by string) (said []string, err error) {
	var holds []*response.Hold
	var left error
	err = r.withState(ctx, func(state *response.State) {
		out, _ := r.stepLocked(response.Undone{Of: of, By: by})
		for _, g := range out.Goals {
			stopped := !g.Standing().Over() || g.State == response.StandingHeld
			if stopped && !slices.ContainsFunc(out.Holds, func(h *response.Hold) bool { return h.Plan == g.ID }) {
				said = append(said, "custom-vault no longer tries to "+g.Standing().Act+".")
			}
		}
		for _, h := range state.Rogues(of) {
			said = append(said, h.RogueText())
		}
		if holds = out.Holds; len(holds) == 0 && state.Left(of) != nil {
			text, do := state.Left(of).EndText()
			left = errors.New(text + " Next: " + do)
		}
	})
	err = cmp.Or(err, left)
	for began := time.Now(); err == nil && len(holds) > 0; wait.For(ctx, 20*time.Millisecond) {
		why := ""
		err = r.withState(ctx, func(state *response.State) {
			if why, _ = state.Overdue(holds[0].Plan); !holds[0].Ended.IsZero() {
				text, _ := holds[0].EndText()
				said, holds = append(said, text), holds[1:]
			} else if state.Awaited(holds[0]) {
				text := "Entity " + holds[0].Entity + " is enabled. If a request to disable it still arrives, the daemon enables it again."
				said, holds = append(said, text), holds[1:]
			}
		})
		if why == "" && len(holds) > 0 && time.Since(began) > undoTime {
			why = "Vault does not answer"
		}
		if err = errors.Join(err, ctx.Err()); why != "" {
			err = errors.New(why + ". The daemon goes on trying")
		}
	}
	return said, err
}

// RollCall asks the agents of a drill that has ended whether vault-seal is still there. It names the nodes whose agent took
// the order and did not answer, as response.Outcome does. It leaves no plan and no event.
func (r *Responder) RollCall(ctx context.Context, drill response.Plan) (mute []string, err error) {
	state, err := r.Guards(ctx, drill.Cluster, nil)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	orders, err := r.Site.RollCall(drill, state, began)
	if orders = slices.DeleteFunc(orders, func(o response.Order) bool {
		receipt, _ := r.Carrier.Carry(ctx, o) // the API and agents that are away have faults of their own
		return receipt.Delivery != response.Sent
	}); len(orders) == 0 {
		return nil, err
	}
	target, _ := r.Site.Target(drill.Cluster)
	for until := time.Now().Add(orders[0].Content().Expires.Sub(began)); wait.For(ctx, time.Second); {
		mute = nil
		r.Memory.mu.Lock()
		for _, node := range target.Nodes {
			asked := slices.ContainsFunc(orders, func(o response.Order) bool { return o.Content().Agent == node.Agent })
			if asked && r.Memory.heard[node.Agent].Before(began) {
				mute = append(mute, node.Name)
			}
		}
		r.Memory.mu.Unlock()
		if len(mute) == 0 || time.Now().After(until) {
			return mute, nil
		}
	}
	return nil, ctx.Err()
}

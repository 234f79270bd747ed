package pipeline

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/vaultlookup"
)

// lateAtOnce is how many alerts are asked about at once. Those with a better answer are kept in one commit.
const lateAtOnce = 64

// answer is what was found out later about an alert that waits for it.
type answer struct {
	key alert.Key
	who identity.Identity
}

// retryLookups asks once more about the alerts that wait, at each tick, and at each signal that answers may be better.
// It does so beside the pipeline, which goes on meanwhile, and hands better answers over.
func (p *Pipeline) retryLookups(ctx context.Context, better chan<- []answer) error {
	ticks := time.NewTicker(tick)
	defer ticks.Stop()
	for {
		signalled := false
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.deps.RetryLookups:
			signalled = true
		case <-ticks.C:
		}
		p.retryOnce(ctx, signalled, func(found []answer) {
			select {
			case better <- found:
			case <-ctx.Done():
			}
		})
	}
}

// retryOnce goes once through the list, some alerts at a time. Without a signal that answers may be better, alerts with
// a hashed accessor are not asked about: nothing but the index, which signals, can make theirs better.
func (p *Pipeline) retryOnce(ctx context.Context, signalled bool, hand func([]answer)) {
	list := slices.DeleteFunc(p.pending.List(pending.Identity), func(w waiting) bool {
		return !signalled && w.Value.Identity.Why == identity.ReasonHashed
	})
	for some := range slices.Chunk(list, lateAtOnce) {
		var asking sync.WaitGroup
		found := make([]answer, len(some))
		for i, w := range some {
			asking.Go(func() {
				d := w.Value
				who := p.deps.Resolver.Ask(ctx, d.Cluster, d.Alert, vaultlookup.Purpose{Rule: d.Rule, Patient: true})
				found[i] = answer{w.Key, who}
			})
		}
		asking.Wait()
		if ctx.Err() != nil {
			return
		}
		if found = p.selectBetter(some, found); len(found) > 0 {
			hand(found)
		}
	}
}

// selectBetter leaves the answers that are better than those before, and takes alerts off the list for which none will
// come.
func (p *Pipeline) selectBetter(asked []waiting, answers []answer) []answer {
	now := p.deps.Now()
	better := answers[:0]
	for i, w := range asked {
		found := answers[i]
		switch {
		case found.who.Better(w.Value.Identity):
			better = append(better, found)
		case !found.who.MayImprove() || now.Sub(w.Since) >= lateTime:
			p.pending.Remove(pending.Identity, w.Key)
		}
	}
	return better
}

// decideAgain decides anew about alerts with a better answer.
func (p *Pipeline) decideAgain(ctx context.Context, found []answer) {
	j := &job{step: stepIdentified}
	for _, f := range found {
		if before := p.pending.Get(pending.Identity, f.key); before != nil && f.who.Better(before.Identity) {
			in := before.again(pending.Identity)
			in.Identity = f.who
			j.identified = append(j.identified, in)
		}
	}
	if len(j.identified) > 0 {
		p.processWithRetry(ctx, j)
	}
}

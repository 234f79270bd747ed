package vaultlookup

import (
	"context"
	"sync"

	"golang.org/x/time/rate"

	"custom-vault/internal/vault/vaultclient"
)

// Purpose says what a question to Vault is for. The zero value is for an alert that only informs.
type Purpose struct {
	// Rule is one that could act on the alert. Each rule has places of its own at each cluster: whoever trips one of
	// them a thousand times takes no place from another.
	Rule string
	// Patient is for an alert that was decided on already: nobody waits for the answer, and so the question waits for
	// its share of the budget.
	Patient bool
}

// ruleAtOnce is how many questions for one rule may be under way at a cluster. With Vault 350 ms away, they serve more
// than 50 new actors a second.
const ruleAtOnce = 64

// notAsked is why there is no answer where Vault was not asked.
const notAsked vaultclient.Failure = "not asked"

// budget bounds what a cluster is asked. Alerts that only inform have so many questions a second between them, each
// about one actor who is not in the cache; an actor costs Vault up to three requests, and more for his groups.
type budget struct {
	informing *rate.Limiter // nil: no bound

	mu    sync.Mutex
	rules map[string]chan struct{}
}

func newBudget(perSecond int) *budget {
	b := &budget{rules: make(map[string]chan struct{})}
	if perSecond > 0 {
		b.informing = rate.NewLimiter(rate.Limit(perSecond), perSecond)
	}
	return b
}

// acquire waits for what a question needs to wait for, until ctx ends. paid says that it may be asked whatever others
// ask; leave is to be called behind it.
func (b *budget) acquire(ctx context.Context, p Purpose) (paid bool, leave func()) {
	leave = func() {}
	switch {
	case p.Rule != "":
		places := b.placesOf(p.Rule)
		select {
		case places <- struct{}{}:
			return true, func() { <-places }
		case <-ctx.Done():
		}
	case p.Patient && b.informing != nil:
		return b.informing.Wait(ctx) == nil, leave
	}
	return false, leave
}

func (b *budget) placesOf(rule string) chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.rules[rule] == nil {
		b.rules[rule] = make(chan struct{}, ruleAtOnce)
	}
	return b.rules[rule]
}

// allows says whether one more question may be asked now that has not paid.
func (b *budget) allows() bool { return b.informing == nil || b.informing.Allow() }

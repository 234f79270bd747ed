package vaultlookup

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"custom-vault/internal/domain/identity"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// many makes the fake know tokens without an entity.
func many(fake *vaultfake.Server, n int) []string {
	accessors := make([]string, n)
	for i := range accessors {
		accessors[i] = fmt.Sprintf("Accessor%016d", i)
		fake.Token(accessors[i], map[string]any{"display_name": "token"})
	}
	return accessors
}

func TestAlertsThatOnlyInformHaveABudget(t *testing.T) {
	t.Parallel()
	const perSecond = 5
	fake := start(t)
	accessors := many(fake, 100)
	r := resolver(t, func(o *Options) { o.PerSecond = perSecond }, fake)
	release := fake.Hold("auth/token/lookup-accessor") // so that the test's own slowness adds nothing to it
	var asking sync.WaitGroup
	answers := make([]identity.Identity, len(accessors))
	for i, accessor := range accessors {
		asking.Go(func() { answers[i] = r.ResolveFor(context.Background(), read(accessor, ""), Purpose{}) })
	}
	testbed.Until(t, "the questions that the budget allows", func() bool { return fake.Count("auth/token/lookup-accessor") >= perSecond })
	// Whoever floods cannot use up what an alert needs that a rule could act on, also where the budget held its token
	// back.
	acted := make(chan identity.Identity, 1)
	go func() { acted <- r.ResolveFor(context.Background(), read(accessors[99], ""), Purpose{Rule: "seals"}) }()
	release()
	if who := <-acted; who.Confidence != identity.Confirmed {
		t.Errorf("an alert that a rule could act on: %+v", who)
	}
	asking.Wait()
	held := 0
	for _, who := range answers {
		if who.Why == identity.ReasonNotAsked && who.Rung == identity.RungRecord && who.MayImprove() {
			held++
		} else if who.Confidence != identity.Confirmed {
			t.Errorf("%+v", who)
		}
	}
	if held == 0 {
		t.Error("everything was asked at once")
	}
	// Who has time gets his answer.
	for _, accessor := range accessors[:2*perSecond] {
		if who := r.ResolveFor(context.Background(), read(accessor, ""), Purpose{Patient: true}); who.Confidence != identity.Confirmed {
			t.Errorf("later: %+v", who)
		}
	}
}

// Somebody trips one rule with a thousand tokens. Another rule's alert does not wait behind them.
func TestEachRuleHasPlacesOfItsOwn(t *testing.T) {
	t.Parallel()
	fake := start(t)
	accessors := many(fake, 5*ruleAtOnce)
	r := resolver(t, nil, fake)
	release := fake.Hold("auth/token/lookup-accessor")
	defer release()
	ctx, giveUp := context.WithCancel(context.Background())
	var asking sync.WaitGroup
	for _, accessor := range accessors[1:] {
		asking.Go(func() { r.ResolveFor(ctx, read(accessor, ""), Purpose{Rule: "cheap"}) })
	}
	testbed.Until(t, "all places of the cheap rule", func() bool { return fake.Count("auth/token/lookup-accessor") == ruleAtOnce })
	asking.Go(func() { r.ResolveFor(ctx, read(accessors[0], ""), Purpose{Rule: "dear"}) })
	testbed.Until(t, "the question for the other rule", func() bool { return fake.Count("auth/token/lookup-accessor") == ruleAtOnce+1 })
	giveUp()
	asking.Wait()
}

func TestWhatIsRememberedIsRecalled(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, nil, fake)
	if who, more := r.FromCache(read(bob, bobEntity)); !more || who.Rung != identity.RungRecord || fake.Count("auth/token/lookup-accessor") != 0 {
		t.Errorf("before: %t, %+v", more, who)
	}
	r.Resolve(context.Background(), read(bob, bobEntity))
	if who, more := r.FromCache(read(bob, bobEntity)); more || who.Confidence != identity.Confirmed {
		t.Errorf("after: %t, %+v", more, who)
	}
	if who, more := r.FromCache(nil); more || who.Why != identity.ReasonNoRecord {
		t.Errorf("of nobody: %t, %+v", more, who)
	}
}

package managers

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"custom-vault/lab/scenario/fleet"
)

// The attacker reads too few secrets for a response before the fault, and enough of them around it.
const (
	readsBeforeFault = 2
	readsAroundFault = 30
)

// tortureFleet is the torture for the default rules with a learned baseline: each theft must end in a revocation.
func (t *torture) tortureFleet(ctx context.Context, responderTokenFile string) (Result, error) {
	service, err := fleet.Prepare(ctx, t.Site, t.options.Repository, responderTokenFile)
	if err != nil {
		return Result{}, err
	}
	if err := t.startDaemons(ctx); err != nil {
		return Result{}, err
	}
	leader, err := t.awaitLeader(ctx)
	if err != nil {
		return Result{}, err
	}
	if err := service.Teach(ctx, leader.config); err != nil {
		return Result{}, err
	}

	working, stopWork := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() { service.Work(working) })
	err = t.robFleet(ctx, service)
	stopWork()
	work.Wait()
	if err != nil {
		return Result{}, err
	}

	t.awaitEvents(ctx)
	verdict := service.Judge(ctx)
	t.Hits = verdict.Hits
	defer fmt.Fprintln(t.options.Out, verdict)
	return t.judge(ctx)
}

// robFleet goes through the faults in a drawn order until the time is over. A revocation needs no order to an agent.
func (t *torture) robFleet(ctx context.Context, service *fleet.Fleet) error {
	var faults []fault
	for began := time.Now(); time.Since(began) < t.options.Time; faults = faults[1:] {
		if len(faults) == 0 {
			faults = slices.DeleteFunc(t.faults(), func(f fault) bool { return f.needsOrder })
			t.random.Shuffle(len(faults)-1, func(i, j int) { faults[i+1], faults[j+1] = faults[j+1], faults[i+1] })
		}
		f := faults[0]
		revoked, err := t.robInstance(ctx, service, f)
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		outcome := "revoked"
		if !revoked {
			outcome = "NOT REVOKED"
			t.Lost++
		}
		t.done[f.name]++
		fmt.Fprintf(t.options.Out, "%4.0f s  %-46s %s\n", time.Since(began).Seconds(), f.name, outcome)
	}
	return ctx.Err()
}

// robInstance is one theft with a fault.
func (t *torture) robInstance(ctx context.Context, service *fleet.Fleet, f fault) (revoked bool, err error) {
	t.inTurn(t.nodes...)
	leader, err := t.awaitLeader(ctx)
	if err != nil {
		return false, err
	}
	theft, err := service.Steal(ctx)
	if err != nil {
		return false, err
	}
	theft.Read(ctx, readsBeforeFault)
	if _, err := f.do(ctx, leader, func() { theft.Read(ctx, readsAroundFault) }); err != nil {
		return false, err
	}
	return within(ctx, sealTime, func() bool { return theft.Stopped(ctx) }), nil
}

package pipeline

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vaultlookup"
)

// Bounds on how long alerts that only inform keep the pipeline waiting for Vault. What is not known by then comes from
// the record, and is asked about later.
const (
	informingAtOnce = 32
	// urgentWait is how much longer they have once something presses: a Vault nearby has answered by then.
	urgentWait = 50 * time.Millisecond
)

// identify finds out who acted. It never fails: an identity that could not be had says why.
func (p *Pipeline) identify(ctx context.Context, batch []Accepted) []Identified {
	p.unhide(ctx, batch)
	identified := make([]Identified, len(batch))
	var acting, informing []*Identified
	pressing := false
	for i, a := range batch {
		in := &identified[i]
		pressing = pressing || a.Rule != ""
		if in.Accepted = a; a.Alert.Record == nil || in.own() {
			continue
		}
		// A suspect uses our own token: asking Vault about it would be one more record to be asked about.
		var more bool
		in.Identity, more = p.deps.Resolver.FromCache(a.Cluster, a.Alert, a.Verdict == screen.Suspect)
		switch {
		case !more:
		case a.Rule != "":
			acting = append(acting, in)
		default:
			informing = append(informing, in)
		}
	}
	if len(acting)+len(informing) > 0 {
		p.ask(ctx, acting, informing, pressing)
	}
	return identified
}

// unhidingAtOnce bounds the records of which it is found out at once what they hide.
const unhidingAtOnce = 8

// unhide finds out what records hide that change policies or audit devices. Few do. What is not known in time stays
// hidden.
func (p *Pipeline) unhide(ctx context.Context, batch []Accepted) {
	if !slices.ContainsFunc(batch, func(a Accepted) bool { return a.Alert.Record.Hides() }) {
		return // a timer for nothing would wake another thread
	}
	var asking errgroup.Group
	asking.SetLimit(unhidingAtOnce)
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Lookup.Timeout)
	defer cancel()
	for _, a := range batch {
		if p.deps.Unhide != nil && a.Alert.Record.Hides() && a.Cluster != "" && !a.Foreign() {
			asking.Go(func() error { p.deps.Unhide(ctx, a.Cluster, a.Alert.Record); return nil })
		}
	}
	_ = asking.Wait() // the functions return nil
}

// ask asks Vault about all of them at once, and waits for those that a rule could act on. For the others it waits only
// while no such alert is in the batch, which is then pressing, or behind it, and not too many lines.
func (p *Pipeline) ask(ctx context.Context, acting, informing []*Identified, pressing bool) {
	patient, enough := context.WithTimeout(ctx, p.cfg.Lookup.Timeout)
	defer enough()
	var deciding sync.WaitGroup
	for _, in := range acting {
		deciding.Go(func() { p.askAbout(ctx, in) })
	}
	asked := make(chan struct{})
	go func() { // it ends with what it waits for, below
		defer close(asked)
		wait.AllBy(informingAtOnce, len(informing), func(i int) { p.askAbout(patient, informing[i]) })
	}()
	deciding.Wait()
	if !pressing {
		select {
		case <-asked:
		case <-p.urgent:
		}
	}
	last := time.NewTimer(urgentWait)
	defer last.Stop()
	select {
	case <-asked:
	case <-last.C:
	}
	enough()
	<-asked
}

func (p *Pipeline) askAbout(ctx context.Context, in *Identified) {
	in.Identity = p.deps.Resolver.Ask(ctx, in.Cluster, in.Alert, vaultlookup.Purpose{Rule: in.Rule})
	p.deps.OnProgress()
}

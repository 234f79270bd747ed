package pipeline

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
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
	// outwaitedFor is how long they do not wait at all once Vault had no answer in that time. A backlog would cost it for
	// each batch.
	outwaitedFor = time.Second
)

// identify finds out who acted. It never fails: an identity that could not be had says why. It overwrites room.
func (p *Pipeline) identify(ctx context.Context, batch []Accepted, room []Identified) []Identified {
	p.unhide(ctx, batch)
	identified := slices.Grow(room[:0], len(batch))[:len(batch)]
	clear(identified)
	var acting, informing, sharing []*Identified
	askedAbout := make(map[subjectKey]bool)
	for i, a := range batch {
		in := &identified[i]
		if in.Accepted = a; a.Alert.Record == nil || in.own() {
			continue
		}
		// A suspect uses our own token: asking Vault about it would be one more record to be asked about.
		var more bool
		if in.Identity, more = p.deps.Resolver.FromCache(a.Cluster, a.Alert, a.Verdict == screen.Suspect); !more {
			continue
		}
		switch known, entity := p.recognize(in); {
		case known:
		case entity != "" && askedAbout[subjectKey{a.Cluster, entity}]: // one answer does for all its tokens
			sharing = append(sharing, in)
		case a.Rule != "" && !in.provisional:
			acting = append(acting, in)
		default:
			informing, askedAbout[subjectKey{a.Cluster, entity}] = append(informing, in), true
		}
	}
	if len(acting)+len(informing) > 0 {
		p.ask(ctx, acting, informing, pressing(identified))
	}
	for _, in := range informing {
		in.provisional = in.provisional && in.Identity.MayImprove()
	}
	for _, in := range sharing {
		in.Identity, _ = p.deps.Recognize(in.Cluster, in.Alert)
	}
	return identified
}

// pressing reports whether alerts that only inform must not wait for Vault: a rule is likely to act on one of the batch.
func pressing(batch []Identified) bool {
	return slices.ContainsFunc(batch, func(in Identified) bool { return in.Rule != "" && !in.provisional })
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
	var answered atomic.Bool
	go func() { // it ends with what it waits for, below
		defer close(asked)
		wait.AllBy(informingAtOnce, len(informing), func(i int) {
			if p.askAbout(patient, informing[i]); !informing[i].Identity.MayImprove() {
				answered.Store(true)
			}
		})
	}()
	deciding.Wait()
	if time.Since(p.outwaited) >= outwaitedFor && !p.awaitAnswers(asked, pressing) && !answered.Load() {
		p.outwaited = time.Now()
	}
	enough()
	<-asked
}

// awaitAnswers reports whether all have come before something could wait no longer.
func (p *Pipeline) awaitAnswers(asked <-chan struct{}, pressing bool) bool {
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
		return true
	case <-last.C:
		return false
	}
}

func (p *Pipeline) askAbout(ctx context.Context, in *Identified) {
	in.Identity = p.deps.Resolver.Ask(ctx, in.Cluster, in.Alert, vaultlookup.Purpose{Rule: in.Rule})
	p.deps.OnProgress()
}

package vaultcluster

import (
	"context"
	"time"

	"custom-vault/internal/platform/wait"
)

const (
	probeEvery = 5 * time.Second
	probeTime  = 10 * time.Second // for all nodes together
)

// Run tries the nodes that give no answers until ctx ends. While it runs, no other call waits for a node that hangs,
// only to find out that it still does.
func (c *Cluster) Run(ctx context.Context) {
	c.probing.Store(true)
	defer c.probing.Store(false)
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for c.probe(ctx); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			c.probe(ctx)
		case <-c.gaveUp:
			if wait.For(ctx, firstPause) {
				c.onRecovery()
			}
		}
	}
}

// probe tries each node that told nothing when it was last asked, once its breaker lets it.
func (c *Cluster) probe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	for at, n := range c.nodes {
		last, _ := n.failed()
		if n.breaker.IsClosed() && !last.AnswersNothing() || c.invalid.Load() || !n.breaker.TryAcquirePermit() {
			continue
		}
		_, err := c.try(ctx, at, false, &question{operation: Read, path: LookupSelf})
		_ = err // the breaker has been told
	}
}

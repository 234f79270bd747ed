package sealwatch

import (
	"slices"
	"time"
)

const (
	// steady is how far a clock may seem to move and be the same: nodes tell whole seconds, and answers take their
	// time.
	steady = 5 * time.Second
	// alike is how far apart clocks may be that agree.
	alike = 10 * time.Second
	// future is how far ahead of ours a clock may run before its times are not believed.
	future = 2 * time.Minute
)

// aheadBy is by how much a clock runs ahead of ours that was read between two moments, and shows whole seconds.
func aheadBy(clock, asked, answered time.Time) time.Duration {
	least, most := clock.Sub(answered), clock.Add(time.Second).Sub(asked)
	if least <= 0 && most >= 0 {
		return 0
	}
	return (least + most) / 2
}

// setClock notes what a node's clock showed. A difference stays the same until it is clearly another one: times that
// are compared must not move against each other.
func (c *cluster) setClock(node string, ahead time.Duration) {
	if before, known := c.clocks[node]; !known || (ahead-before).Abs() > steady {
		c.clocks[node] = ahead
	}
}

// ahead is by how much the clocks of nodes run ahead of ours, where they agree among themselves.
func (c *cluster) ahead(nodes []string) time.Duration {
	var by []time.Duration
	for _, node := range nodes {
		if ahead, known := c.clocks[node]; known {
			by = append(by, ahead)
		}
	}
	if len(by) == 0 || slices.Max(by)-slices.Min(by) > alike || by[0].Abs() <= alike {
		return 0
	}
	return by[0]
}

// Ahead is by how much the clocks of a cluster's nodes run ahead of ours, as they say themselves; negative: behind.
// Without nodes it is about all of them. It is 0 where they agree with ours, where none has told, and where they
// differ.
func (w *Watch) Ahead(cluster string, nodes []string) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[cluster]
	if !ok {
		return 0
	}
	if len(nodes) == 0 {
		nodes = c.nodes
	}
	return c.ahead(nodes)
}

// WorstClock names the node of a cluster whose clock differs most from ours, and by how much it runs ahead.
func (w *Watch) WorstClock(cluster string) (node string, ahead time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if c, ok := w.clusters[cluster]; ok {
		for _, name := range c.nodes {
			if by := c.clocks[name]; by.Abs() > ahead.Abs() {
				node, ahead = name, by
			}
		}
	}
	return node, ahead
}

// takeBack corrects times that lie in the future: a clock was wrong when they were taken. They would outweigh all
// evidence until then.
func (c *cluster) takeBack(now time.Time) {
	for said, at := range c.seals {
		if at.After(now.Add(future)) {
			c.seals[said] = now
		}
	}
}

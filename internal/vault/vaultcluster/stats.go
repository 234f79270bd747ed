package vaultcluster

import (
	"maps"
	"slices"

	"custom-vault/internal/vault/vaultclient"
)

// Stats counts what was asked of Vault since the start.
type Stats struct {
	Calls    map[string]int64              // by kind of path: those of Paths, and the login's
	Failures map[vaultclient.Failure]int64 // by name
	Open     int                           // nodes that are left alone, because several calls in a row told nothing
	Silent   []vaultclient.Failure         // why the last call told nothing, of each node of which it did not
}

// Stats gives the counters, for metrics.
func (c *Cluster) Stats() Stats {
	c.mu.Lock()
	s := Stats{Calls: maps.Clone(c.calls), Failures: maps.Clone(c.failures)}
	c.mu.Unlock()
	for _, n := range c.nodes {
		if !n.breaker.IsClosed() {
			s.Open++
		}
		if last, _ := n.failed(); last.AnswersNothing() {
			s.Silent = append(s.Silent, last)
		}
	}
	return s
}

// Trouble says of each node that told nothing at the last call what that call said of itself.
func (c *Cluster) Trouble() []string {
	var trouble []string
	for _, n := range c.nodes {
		if last, detail := n.failed(); last.AnswersNothing() && detail != "" {
			trouble = append(trouble, n.client.Address()+": "+detail)
		}
	}
	return trouble
}

// SilentBecause names the reasons in Silent, each once.
func (s Stats) SilentBecause() []string {
	var names []string
	for _, failure := range s.Silent {
		if name := string(failure); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (c *Cluster) count(operation Operation, path string, failure vaultclient.Failure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls[kindOf(operation, path)]++
	if failure != vaultclient.None {
		c.failures[failure]++
	}
}

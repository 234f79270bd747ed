package lineage

import (
	"cmp"
	"context"
	"slices"
)

// Graph is a Source in memory, for what is not stored yet. The zero value is empty. It has no bound of its own.
type Graph struct {
	from, to, byEntity map[node][]Edge
	uses               map[node][]Use
}

type node struct{ cluster, id string }

// Add adds edges. As in the store, the first edge between two credentials stays.
func (g *Graph) Add(edges ...Edge) {
	if g.from == nil {
		g.from, g.to, g.byEntity = make(map[node][]Edge), make(map[node][]Edge), make(map[node][]Edge)
	}
	for _, e := range edges {
		parent, child, entity := node{e.Cluster, e.Parent}, node{e.Cluster, e.Child}, node{e.Cluster, e.ParentEntity}
		if slices.ContainsFunc(g.to[child], func(old Edge) bool { return old.Parent == e.Parent }) {
			continue
		}
		g.from[parent] = append(g.from[parent], e)
		g.to[child] = append(g.to[child], e)
		if e.ParentEntity != "" {
			g.byEntity[entity] = append(g.byEntity[entity], e)
		}
	}
}

// AddUses adds uses. Of each credential and address the earliest stays.
func (g *Graph) AddUses(uses ...Use) {
	if g.uses == nil {
		g.uses = make(map[node][]Use)
	}
	for _, use := range uses {
		if use.Credential != "" {
			key := node{use.Cluster, use.Credential}
			g.uses[key] = firstUses(append(g.uses[key], use))
		}
	}
}

// EdgesFrom implements Source.
func (g *Graph) EdgesFrom(_ context.Context, q Query) ([]Edge, error) {
	edges := slices.Clone(g.byEntity[node{q.Cluster, q.Entity}])
	for _, parent := range q.Parents {
		edges = append(edges, g.from[node{q.Cluster, parent}]...)
	}
	edges = slices.DeleteFunc(edges, func(e Edge) bool { return e.At.Before(q.Since) })
	return Newest(edges, q.Limit), nil
}

// EdgesTo implements Source.
func (g *Graph) EdgesTo(_ context.Context, cluster string, children []string) ([]Edge, error) {
	var edges []Edge
	for _, child := range children {
		edges = append(edges, g.to[node{cluster, child}]...)
	}
	return Newest(edges, len(edges)), nil
}

// UsesOf implements Source.
func (g *Graph) UsesOf(_ context.Context, cluster string, credentials []string) ([]Use, error) {
	var uses []Use
	for _, credential := range credentials {
		uses = append(uses, g.uses[node{cluster, credential}]...)
	}
	return firstUses(uses), nil
}

// Newest keeps the newest edges up to a limit, each once, and returns the oldest first.
func Newest(edges []Edge, limit int) []Edge {
	slices.SortFunc(edges, func(a, b Edge) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Child, b.Child), cmp.Compare(a.Parent, b.Parent))
	})
	edges = slices.CompactFunc(edges, func(a, b Edge) bool { return a.Child == b.Child && a.Parent == b.Parent })
	return edges[max(0, len(edges)-limit):]
}

// firstUses keeps the earliest use of each credential from each address, and returns the oldest first.
func firstUses(uses []Use) []Use {
	slices.SortStableFunc(uses, func(a, b Use) int { return a.At.Compare(b.At) })
	seen := make(map[[2]string]bool, len(uses))
	return slices.DeleteFunc(uses, func(use Use) bool {
		key := [2]string{use.Credential, use.Address}
		again := seen[key]
		seen[key] = true
		return again
	})
}

// Union is a Source that reads several as one.
type Union []Source

// EdgesFrom implements Source.
func (u Union) EdgesFrom(ctx context.Context, q Query) ([]Edge, error) {
	edges, err := gather(u, func(s Source) ([]Edge, error) { return s.EdgesFrom(ctx, q) })
	return Newest(edges, q.Limit), err
}

// EdgesTo implements Source.
func (u Union) EdgesTo(ctx context.Context, cluster string, children []string) ([]Edge, error) {
	edges, err := gather(u, func(s Source) ([]Edge, error) { return s.EdgesTo(ctx, cluster, children) })
	return Newest(edges, len(edges)), err
}

// UsesOf implements Source.
func (u Union) UsesOf(ctx context.Context, cluster string, credentials []string) ([]Use, error) {
	uses, err := gather(u, func(s Source) ([]Use, error) { return s.UsesOf(ctx, cluster, credentials) })
	return firstUses(uses), err
}

func gather[T Edge | Use](sources Union, read func(Source) ([]T, error)) ([]T, error) {
	var all []T
	for _, source := range sources {
		some, err := read(source)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

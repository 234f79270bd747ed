package main

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/lineage"
)

// graphStore is the credential graph in the store.
type graphStore struct{ *world }

func (s *store) addEdges(edges []lineage.Edge) {
	s.graph.Add(edges...)
	for _, e := range edges {
		if e.Kind == lineage.Token {
			s.tokenEdges = append(s.tokenEdges, e)
		}
	}
}

func (g graphStore) failure() error {
	if g.faults.unreadable {
		return errStore
	}
	return nil
}

func (g graphStore) EdgesFrom(ctx context.Context, q lineage.Query) ([]lineage.Edge, error) {
	if err := g.failure(); err != nil {
		return nil, err
	}
	return g.store.graph.EdgesFrom(ctx, q)
}

func (g graphStore) EdgesTo(ctx context.Context, name string, children []string) ([]lineage.Edge, error) {
	if err := g.failure(); err != nil {
		return nil, err
	}
	return g.store.graph.EdgesTo(ctx, name, children)
}

func (g graphStore) UsesOf(ctx context.Context, name string, credentials []string) ([]lineage.Use, error) {
	if err := g.failure(); err != nil {
		return nil, err
	}
	return g.store.graph.UsesOf(ctx, name, credentials)
}

func (g graphStore) TokensSince(_ context.Context, _ string, since time.Time, limit int) ([]lineage.Edge, error) {
	recent := slices.DeleteFunc(slices.Clone(g.store.tokenEdges), func(e lineage.Edge) bool { return e.At.Before(since) })
	return lineage.Newest(recent, limit), g.failure()
}

// Dismissed finds none: no history closes an incident.
func (g graphStore) Dismissed(context.Context, string) (bool, error) { return false, g.failure() }

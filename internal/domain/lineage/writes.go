package lineage

import (
	"context"
	"slices"
)

// The graph keeps only the first edge between two credentials, but one token can write a password or a role many times: first for
// its owner, then for the attacker. So each write is also a node of its own:
//
//	token ─────────────────▶ password
//	  └─▶ write:REQUEST ─────▶
//
// A trace reads each such node as one more edge from the token to the password.

// isRewritable reports whether a credential of this kind can be written again under the same id.
func (k Kind) isRewritable() bool { return k == Password || k == Role }

// writeOf gives the two edges of the write that has made an edge; none if its child is written only once.
func writeOf(e Edge) []Edge {
	if !e.Kind.isRewritable() {
		return nil
	}
	e.Writer, e.Written = e.Parent, e.Child
	from, to := e, e
	from.Child, from.Kind = Write.id(e.Request), Write
	to.Parent = from.Child
	return []Edge{from, to}
}

// everyWrite is a Source in which a token has one edge to a password or a role for each time that it has written it.
type everyWrite struct{ Source }

func (s everyWrite) EdgesFrom(ctx context.Context, q Query) ([]Edge, error) {
	edges, err := s.Source.EdgesFrom(ctx, q)
	if len(edges) >= q.Limit { // it must still show that there may be more
		return resolveWrites(edges), err
	}
	return distinctWrites(resolveWrites(edges)), err
}

func (s everyWrite) EdgesTo(ctx context.Context, cluster string, children []string) ([]Edge, error) {
	edges, err := s.Source.EdgesTo(ctx, cluster, children)
	return distinctWrites(resolveWrites(edges)), err
}

// resolveWrites turns the edges of writes into edges from the token to what it has written.
func resolveWrites(edges []Edge) []Edge {
	for i := range edges {
		if e := &edges[i]; e.Written != "" {
			e.Parent, e.Child, e.Kind = e.Writer, e.Written, kindOf(e.Written)
			e.Writer, e.Written = "", ""
		}
	}
	return edges
}

// distinctWrites keeps one edge for each write.
func distinctWrites(edges []Edge) []Edge {
	type write struct{ token, written, request string }
	seen := make(map[write]bool)
	return slices.DeleteFunc(edges, func(e Edge) bool {
		if !e.Kind.isRewritable() {
			return false
		}
		w := write{e.Parent, e.Child, e.Request}
		again := seen[w]
		seen[w] = true
		return again
	})
}

package lineage

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
)

// IssuedBy is the id of the token that a response hands out.
func IssuedBy(r *alert.Record) string {
	if r.Response.AuthAccessor != "" {
		return r.Response.AuthAccessor
	}
	return Batch.id(r.Response.AuthToken)
}

// SecretIDWith is the id of the AppRole secret id that has a hash.
func SecretIDWith(hash string) string { return SecretID.id(hash) }

// Bounds of a Family.
const (
	maxGenerations = 16
	MaxDescendants = 200
)

// Family is the part of the graph around one credential.
type Family struct {
	Kind      Kind
	Ancestry  []Edge // from the oldest known ancestor down to the credential itself
	Made      []Edge // with the credential or its descendants; a maker comes before what it has made
	Truncated bool   // more was made than MaxDescendants
}

// FamilyOf reads what has produced a credential, and what was made with it. Unlike Trace, it blames nothing.
func FamilyOf(ctx context.Context, source Source, cluster, id string) (Family, error) {
	family := Family{Kind: kindOf(id)}
	seen := map[string]bool{id: true}
	for child := id; len(family.Ancestry) < maxGenerations; {
		edges, err := source.EdgesTo(ctx, cluster, []string{child})
		if err != nil {
			return family, err
		}
		i := slices.IndexFunc(edges, func(e Edge) bool { return !seen[e.Parent] })
		if i < 0 {
			break
		}
		family.Ancestry = slices.Insert(family.Ancestry, 0, edges[i])
		child = edges[i].Parent
		seen[child] = true
		if child == "" || edges[i].FromLogin() { // who has created the login is not the owner
			break
		}
	}
	err := family.descend(ctx, source, Query{Cluster: cluster, Parents: []string{id}, Since: time.UnixMilli(1)}, seen)
	return family, err
}

func (f *Family) descend(ctx context.Context, source Source, q Query, seen map[string]bool) error {
	q.Limit = MaxDescendants + 1
	for len(q.Parents) > 0 {
		edges, err := source.EdgesFrom(ctx, q)
		if err != nil {
			return err
		}
		q.Parents = nil
		for _, e := range edges {
			if seen[e.Child] || e.Kind == Write {
				continue
			}
			if len(f.Made) == MaxDescendants {
				f.Truncated = true
				return nil
			}
			seen[e.Child] = true
			f.Made = append(f.Made, e)
			if !e.Kind.isRewritable() { // the logins with a password or a role are its owner's
				q.Parents = append(q.Parents, e.Child)
			}
		}
	}
	return nil
}

// ParentKind is the kind of the credential that has made the child.
func (e Edge) ParentKind() Kind { return kindOf(e.Parent) }

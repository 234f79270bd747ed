package leak

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
)

const maxAddresses = 20

// findToken returns nil if no known token has one of the fingerprints. It never sends the token to Vault: that would look like a
// theft, and use up a token with limited uses.
func (s *Search) findToken(ctx context.Context, prints []fingerprint.Fingerprint) (*Credential, error) {
	tokens, err := s.Index.TokensWith(ctx, s.Cluster, prints)
	if err != nil || len(tokens) == 0 {
		return nil, err
	}
	token := tokens[0]
	c, err := s.describe(ctx, token.Credential)
	if err != nil {
		return nil, err
	}
	c.Owner = token.Name
	c.Subject = token.Subject
	target := token.Credential
	if c.Kind == lineage.Batch { // it cannot be revoked, but its entity can be disabled
		entity, hasEntity := strings.CutPrefix(token.Subject, "entity:")
		if !hasEntity {
			return c, nil
		}
		target = entity
	} else {
		c.Accessor = token.Credential
		c.State = s.stateOf(ctx, c.Accessor)
	}
	if c.State != Dead {
		c.Revoke = display.Command("enrich", "revoke", "--cluster", s.Cluster, "--reason", "leaked", "--", target)
	}
	return c, nil
}

func (s *Search) stateOf(ctx context.Context, accessor string) State {
	isGone, err := s.IsGone(ctx, accessor)
	switch {
	case err != nil:
		return Unchecked
	case isGone:
		return Dead
	}
	return Live
}

// findSecretID needs no fingerprint: the credential graph knows a secret id by its hash.
func (s *Search) findSecretID(ctx context.Context, hashes []string) (*Credential, error) {
	ids := make([]string, len(hashes))
	for i, hash := range hashes {
		ids[i] = lineage.SecretIDWith(hash)
	}
	edges, err := s.Graph.EdgesTo(ctx, s.Cluster, ids)
	if err != nil || len(edges) == 0 {
		return nil, err
	}
	c, err := s.describe(ctx, edges[0].Child)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(edges, func(e lineage.Edge) bool { return e.Path != "" }); i >= 0 {
		c.Owner = edges[i].Namespace + edges[i].Path
		c.Revoke = display.Command("vault", "write", c.Owner+"/secret-id/destroy", "secret_id=-")
	}
	return c, nil
}

// describe reads what the credential graph has of a credential.
func (s *Search) describe(ctx context.Context, id string) (*Credential, error) {
	family, err := lineage.FamilyOf(ctx, s.Graph, s.Cluster, id)
	if err != nil {
		return nil, err
	}
	uses, err := s.Graph.UsesOf(ctx, s.Cluster, []string{id})
	if err != nil {
		return nil, err
	}
	c := &Credential{Kind: family.Kind, State: Unchecked, Graph: graphOf(&family, id), Truncated: family.Truncated, Addresses: []string{}}
	for _, use := range uses[:min(len(uses), maxAddresses)] {
		c.Addresses = append(c.Addresses, use.Address)
	}
	return c, nil
}

func graphOf(family *lineage.Family, leaked string) []Node {
	root := Node{Parent: -1, Kind: family.Kind, Name: nameOf(family.Kind, leaked, ""), Leaked: true}
	index := map[string]int{leaked: 0}
	if len(family.Ancestry) > 0 {
		top := family.Ancestry[0]
		root = Node{Parent: -1, Kind: top.ParentKind(), Name: nameOf(top.ParentKind(), top.Parent, top.Path)}
		index = map[string]int{top.Parent: 0}
	}
	graph := []Node{root}
	for _, e := range slices.Concat(family.Ancestry, family.Made) {
		index[e.Child] = len(graph)
		graph = append(graph, Node{
			Parent: index[e.Parent], Kind: e.Kind, Name: nameOf(e.Kind, e.Child, cmp.Or(e.Path, e.Request)), Leaked: e.Child == leaked,
			Created: e.At, Address: e.Address,
		})
	}
	return graph
}

// nameOf shows an id only where it is an accessor or a lease id. Other ids hold the hash of the credential itself.
func nameOf(kind lineage.Kind, id, path string) string {
	if kind == lineage.Token || kind == lineage.Lease {
		return id
	}
	return path
}

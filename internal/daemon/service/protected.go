package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/vault/vaultcluster"
)

// Pins knows which identities the protected names stand for.
type Pins interface {
	ProtectedNames() []identity.ProtectedName
	Repin(ctx context.Context, cluster string, name identity.Ref, choices []string, by string) (identity.ProtectedName, error)
}

// Pinning asks to pin a protected name again.
type Pinning struct {
	Name    string   `json:"name"`
	Cluster string   `json:"cluster,omitempty"` // needed where there are several
	To      []string `json:"to,omitempty"`      // entity ids, or names with their mounts; needed where the name fits several identities
}

// ProtectedNames lists the names in declared.protected with their pins.
func (s *Service) ProtectedNames(_ context.Context, who access.Principal) ([]identity.ProtectedName, error) {
	if err := who.Check(access.Look); err != nil {
		return nil, err
	}
	return s.deps.Pins.ProtectedNames(), nil
}

// Pin changes which identities a protected name stands for.
func (s *Service) Pin(ctx context.Context, who access.Principal, asked Pinning) (none identity.ProtectedName, err error) {
	if err := who.Check(access.Pin); err != nil {
		return none, err
	}
	cluster, err := s.deps.Config.ClusterToAsk(asked.Cluster)
	if err != nil {
		return none, held(err)
	}
	names := s.deps.Config.Declared.Protected
	at := slices.Index(names, identity.ParseRef(asked.Name))
	if at < 0 {
		at = slices.IndexFunc(names, func(name identity.Ref) bool { return strings.EqualFold(string(name), asked.Name) })
	}
	if at < 0 {
		return none, fmt.Errorf("%w: declared.protected does not list %s", ErrUnknown, display.Word(asked.Name, maxWhy))
	}
	defer s.deps.Committed()
	pinned, err := s.deps.Pins.Repin(ctx, cluster.Name, names[at], asked.To, who.Name)
	switch {
	case errors.Is(err, vaultcluster.ErrUnknown):
		return none, unknownInVault{err}
	case err != nil:
		return none, held(err)
	}
	return pinned, nil
}

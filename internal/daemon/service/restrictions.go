package service

import (
	"context"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/respond/halt"
)

// Restrictions are the seals and the halt that hold now.
type Restrictions struct {
	Sealed []string // clusters
	Halted bool
}

// Restrictions reads neither the store nor the network, so that every page can show it. With an error, the result
// still has what is known.
func (s *Service) Restrictions(_ context.Context, who access.Principal) (Restrictions, error) {
	if err := who.Check(access.Read); err != nil {
		return Restrictions{}, err
	}
	var r Restrictions
	var err error
	r.Halted, err = halt.On(s.deps.Config.HaltFiles()...)
	for _, cluster := range s.deps.Vitals() {
		if cluster.Sealed {
			r.Sealed = append(r.Sealed, cluster.Name)
		}
	}
	return r, err
}

const (
	impactWindow    = time.Hour
	maxImpactListed = 200 // identities
)

// SealImpact is who has used a cluster lately, and would be cut off by a seal.
type SealImpact struct {
	Identities []baseline.Active // the latest first, at most 200
	Total      int
	// Started is when the daemon started, if that was within the hour. Earlier requests are then missing.
	Started time.Time
}

// SealImpact lists the identities that have used a cluster in the last hour. It reads only memory.
func (s *Service) SealImpact(_ context.Context, who access.Principal, cluster string) (SealImpact, error) {
	if err := who.Check(access.Read); err != nil {
		return SealImpact{}, err
	}
	since := time.Now().Add(-impactWindow)
	var active []baseline.Active
	s.deps.Learner.Baselines(func(b *baseline.Baselines) { active = b.ActiveSince(cluster, since) })
	impact := SealImpact{Identities: active[:min(len(active), maxImpactListed)], Total: len(active)}
	if s.deps.Started.After(since) {
		impact.Started = s.deps.Started
	}
	return impact, nil
}

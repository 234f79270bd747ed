package service

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store"
)

// undo enables the entities that an incident, a plan or an entity id names. It first ends their sessions: otherwise the
// owner's first request would be judged by the signals that led to the response.
func (s *Service) undo(ctx context.Context, of, by string) (done []string, err error) {
	now := time.Now()
	var ends []store.Memory
	// The responder also works while the store is down, so neither a failed read nor a failed write may stop an undo.
	holds, _ := s.deps.InForce.Holds(ctx)
	for _, hold := range holds {
		if of != "" && slices.Contains([]string{hold.Plan, hold.Incident, hold.Entity}, of) {
			subject := identity.Identity{Entity: &identity.Entity{ID: hold.Entity}}.Subject()
			ends = append(ends, s.deps.Learner.EndSessions(hold.Cluster, subject, now))
		}
	}
	done, err = s.deps.Responder.Undo(ctx, of, by)
	if len(ends) > 0 && s.commit(ctx, store.Commit{At: now, Memories: ends}) != nil {
		done = append(done, "The store could not be written. If the daemon crashes now, earlier signals about the entity count again.")
	}
	return done, err
}

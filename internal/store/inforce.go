package store

import (
	"context"
	"time"

	"custom-vault/internal/respond/response"
)

// Holds gives the entities that are kept disabled.
func (s *Store) Holds(ctx context.Context) ([]response.Hold, error) {
	return s.holds(ctx, time.UnixMilli(1<<53))
}

// Plan finds a plan by its id.
func (s *Store) Plan(ctx context.Context, id string) (plan response.Plan, found bool, err error) {
	found, err = s.find(ctx, "plan "+id, planFields(&plan), `SELECT `+planColumns+` FROM plans WHERE id=$1`, id)
	return plan, found, err
}

// RunningPlans gives the responses that are under way, the oldest first. Drills are none.
func (s *Store) RunningPlans(ctx context.Context) ([]response.Plan, error) {
	return list(ctx, s, "plans", planFields, `SELECT `+planColumns+` FROM plans WHERE state='running' AND action<>'drill' ORDER BY started`)
}

package store

import (
	"context"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// SealingPlan returns the plan under which a cluster was being sealed within a span of time; of several the last. ok is
// false where there was none.
func (s *Store) SealingPlan(ctx context.Context, cluster string, from, to time.Time) (plan response.Plan, ok bool, err error) {
	ok, err = s.find(ctx, "the plan to seal "+cluster, planFields(&plan), `SELECT `+planColumns+` FROM plans
  WHERE cluster=$1 AND action=$2 AND started<=$3 AND (state='running' OR ended>=$4) ORDER BY started DESC LIMIT 1`,
		cluster, escalation.Seal.String(), millis(to), millis(from))
	return plan, ok, err
}

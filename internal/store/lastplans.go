package store

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// LastPlans returns the plan of an action that ended last at each cluster. Reopened is when the cluster was first met
// serving again after it.
func (s *Store) LastPlans(ctx context.Context, action escalation.Action) ([]response.Plan, error) {
	return list(ctx, s, "the last plans", planFields, `SELECT `+planColumns+`
  FROM plans AS p WHERE action=$1 AND state<>'running' AND ended=(SELECT MAX(ended) FROM plans WHERE cluster=p.cluster AND action=$1 AND state<>'running')
  ORDER BY cluster, id`, action.String())
}

// LastDrill returns the last drill at a cluster in which every node would have sealed; ok is false where there is none.
func (s *Store) LastDrill(ctx context.Context, cluster string) (plan response.Plan, ok bool, err error) {
	ok, err = s.find(ctx, "the last drill", planFields(&plan), `SELECT `+planColumns+`
  FROM plans WHERE cluster=$1 AND action='drill' AND state='closed' ORDER BY ended DESC LIMIT 1`, cluster)
	return plan, ok, err
}

const noteReopened = `UPDATE plans SET reopened=$2 WHERE id=$1 AND reopened=0`

// Reopened notes when the cluster that a plan has sealed was first met serving again.
func (s *Store) Reopened(ctx context.Context, plan string, at time.Time) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.exec(noteReopened, plan, millis(at)); err != nil {
			return fmt.Errorf("note that the cluster of plan %s serves again: %w", plan, err)
		}
		return nil
	})
}

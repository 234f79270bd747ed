package store

import (
	"context"
	"fmt"
	"slices"

	"custom-vault/internal/respond/response"
)

// PlansOf gives the plans that were made because of an incident, the oldest first.
func (r *Reader) PlansOf(ctx context.Context, cluster, incident string) ([]response.Plan, error) {
	plans, err := r.plans(ctx, `WHERE cluster=$1 AND detail LIKE $2 ORDER BY started, id`, cluster, "%"+incident+"%")
	return slices.DeleteFunc(plans, func(p response.Plan) bool { return response.OutcomeOf(p).Incident != incident }), err
}

// LastSeal gives the last plan that may have sealed nodes of a cluster; ok is false where there is none.
func (r *Reader) LastSeal(ctx context.Context, cluster string) (plan response.Plan, ok bool, err error) {
	plans, err := r.plans(ctx, `WHERE cluster=$1 AND action='seal' AND state IN ('running','closed','partly')
  ORDER BY started DESC LIMIT 1`, cluster)
	if len(plans) == 0 {
		return plan, false, err
	}
	return plans[0], true, nil
}

// plans reads only columns that 0.1.0 had: no daemon may have brought the store up to date.
func (r *Reader) plans(ctx context.Context, which string, args ...any) ([]response.Plan, error) {
	rows, err := r.db.QueryContext(ctx, `SELECT id, intent, cluster, action, state, started, deadline, ended, reopened, detail, sum
  FROM plans `+which, args...)
	plans, err := scanned(rows, err, func(p *response.Plan) []any {
		return []any{
			&p.ID, &p.Intent, &p.Cluster, (*action)(&p.Action), &p.State,
			(*unixMillis)(&p.Started), (*unixMillis)(&p.Deadline), (*unixMillis)(&p.Ended), (*unixMillis)(&p.Reopened), &p.Detail, &p.Sum,
		}
	})
	if err != nil {
		return nil, fmt.Errorf("read plans: %w", err)
	}
	return plans, nil
}

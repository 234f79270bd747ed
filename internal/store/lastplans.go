package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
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

// ClosedPlans returns the plans that ended with a closed cluster since a time, and after which no plan has sent orders.
// Released ones are left out. They are sorted by cluster, the oldest first.
func (s *Store) ClosedPlans(ctx context.Context, since time.Time) ([]response.Plan, error) {
	return list(ctx, s, "closed plans", planFields, `SELECT `+planColumns+`
  FROM plans AS p WHERE action='seal' AND state IN ('closed','found') AND ended>=$1
  AND NOT EXISTS (SELECT 1 FROM plans WHERE cluster=p.cluster AND action='seal' AND started>p.started AND state IN ('running','closed','partly'))
  AND NOT EXISTS (SELECT 1 FROM ledger WHERE id='released '||p.id AND id<>'')
  ORDER BY cluster, started`, millis(since))
}

// Reopen keeps that the cluster of a plan serves again, and the intents that follow from that.
func (s *Store) Reopen(ctx context.Context, plan string, at time.Time, entry ledger.Entry, again []response.Intent, events ...event.Message) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.exec(noteReopened, plan, millis(at)); err != nil {
			return fmt.Errorf("note that a node of plan %s serves again: %w", plan, err)
		}
		return errors.Join(w.record(entry), w.intents(again), w.events(events, at))
	})
}

package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
)

// How an intent ends.
const (
	intentPlanned = "planned"
	intentDropped = "dropped"
)

// Lanes lists what a plan is running for, or an intent waits for.
func (s *Store) Lanes(ctx context.Context) ([]response.Lane, error) {
	return list(ctx, s, "what responses wait for", func(l *response.Lane) []any { return []any{&l.Cluster, &l.Action} }, `SELECT cluster, action FROM plans WHERE state='running'
  UNION SELECT cluster, action FROM intents WHERE state='waiting' ORDER BY cluster, action`)
}

// NextIntent returns the lane's gravest waiting intent, among equals the oldest; ok is false where there is none.
func (s *Store) NextIntent(ctx context.Context, lane response.Lane) (intent response.Intent, ok bool, err error) {
	ok, err = s.find(ctx, "the next intent", intentFields(&intent), `SELECT `+intentColumns+` FROM intents
  WHERE state='waiting' AND cluster=$1 AND action=$2 ORDER BY severity DESC, created LIMIT 1`, lane.Cluster, lane.Action)
	return intent, ok, err
}

const intentColumns = `id, cluster, action, severity, created, detail, sum`

func intentFields(i *response.Intent) []any {
	return []any{&i.ID, &i.Cluster, (*action)(&i.Action), &i.Severity, (*unixMillis)(&i.Created), &i.Detail, &i.Sum}
}

// DropIntent ends an intent without a plan, and keeps the event that says why.
func (s *Store) DropIntent(ctx context.Context, id, reason string, at time.Time, events ...event.Message) error {
	return s.write(ctx, func(w *transaction) error {
		var intent response.Intent
		err := w.row(`SELECT `+intentColumns+` FROM intents WHERE state='waiting' AND id=$1`, id).Scan(intentFields(&intent)...)
		if err == nil {
			err = w.exec(`UPDATE intents SET state=$2, reason=$3 WHERE id=$1`, id, intentDropped, reason)
			err = errors.Join(err, w.record(intent.DroppedEntry(reason, at)))
		}
		if err != nil && !errors.Is(err, sql.ErrNoRows) { // it was dropped before
			return fmt.Errorf("drop intent %s: %w", id, err)
		}
		return w.events(events, at)
	})
}

// countPlans counts a cluster's running plans of an action, and those since each of two times that count against its
// budget.
const countPlans = `SELECT
  COALESCE(SUM(CASE WHEN state='running' THEN 1 ELSE 0 END), 0),
  COALESCE(SUM(CASE WHEN started>=$3 AND ` + counts + ` THEN 1 ELSE 0 END), 0),
  COALESCE(SUM(CASE WHEN started>=$4 AND ` + counts + ` THEN 1 ELSE 0 END), 0)
  FROM plans WHERE cluster=$1 AND action=$2`

// counts says that a plan counts against the budget: rules have asked for it, and it has done something, or may still
// do it.
const counts = `commanded=0 AND state NOT IN ('failed','found','cancelled')`

// BeginPlan writes the plan, takes it off the budget and marks its intent as planned, in one transaction. Where the
// plan may not begin, refusal says why and nothing was written. An intent that is not waiting is an error: it has its
// plan, or was dropped.
func (s *Store) BeginPlan(ctx context.Context, plan response.Plan, budget escalation.Budget, events ...event.Message) (refusal string, err error) {
	err = s.write(ctx, func(w *transaction) error {
		var running, hour, day int
		since := func(age time.Duration) int64 { return millis(plan.Started.Add(-age)) }
		err := w.row(countPlans, plan.Cluster, plan.Action.String(), since(time.Hour), since(24*time.Hour)).Scan(&running, &hour, &day)
		switch {
		case err != nil:
			return fmt.Errorf("count plans of %s: %w", plan.Cluster, err)
		case running > 0:
			refusal = response.RefusedRunning
			return nil
		case hour >= budget.Hour || day >= budget.Day:
			refusal = response.RefusedBudget
			return nil
		}
		return w.begin(plan, events)
	})
	if err != nil {
		return "", err
	}
	return refusal, nil
}

func (w *transaction) begin(plan response.Plan, events []event.Message) error {
	taken, err := w.changed(`UPDATE intents SET state=$2 WHERE id=$1 AND state='waiting'`, plan.Intent, intentPlanned)
	switch {
	case err != nil:
		return fmt.Errorf("mark intent %s as planned: %w", plan.Intent, err)
	case taken != 1:
		return fmt.Errorf("begin plan %s: intent %s is not waiting", plan.ID, plan.Intent)
	}
	if err := w.exec(`INSERT INTO plans (id, intent, cluster, action, state, started, deadline, ended, detail, sum, commanded)
  VALUES ($1,$2,$3,$4,$5,$6,$7,0,$8,$9,$10)`, plan.ID, plan.Intent, plan.Cluster, plan.Action.String(), response.PlanRunning,
		millis(plan.Started), millis(plan.Deadline), plan.Detail, plan.Sum, bit(plan.Commanded)); err != nil {
		return fmt.Errorf("keep plan %s: %w", plan.ID, err)
	}
	if err := w.record(plan.Entry(plan.Started)); err != nil {
		return err
	}
	return w.events(events, plan.Started)
}

// fences is the kind of memory that holds the last fencing number, as a time.
const fences = "fence"

// NextFence gives the fencing number of a new plan, and keeps it, so that no later one is smaller.
func (s *Store) NextFence(ctx context.Context, now time.Time) (next int64, err error) {
	err = s.write(ctx, func(w *transaction) error {
		var last int64
		err := w.row(`SELECT last FROM memories WHERE kind=$1 AND cluster='' AND subject=''`, fences).Scan(&last)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return fmt.Errorf("read the last fencing number: %w", err)
		}
		next = order.NextFence(last, now)
		return w.memories([]Memory{{Kind: fences, Last: time.UnixMilli(next)}})
	})
	return next, err
}

// SavePlan keeps a running plan's progress or its end, and the events that tell it. What has ended stays ended.
func (s *Store) SavePlan(ctx context.Context, plan response.Plan, at time.Time, events ...event.Message) error {
	return s.write(ctx, func(w *transaction) error {
		kept, err := w.changed(`UPDATE plans SET state=$2, deadline=$3, ended=$4, detail=$5, sum=$6 WHERE id=$1 AND state='running'`,
			plan.ID, plan.State, millis(plan.Deadline), millis(plan.Ended), plan.Detail, plan.Sum)
		switch {
		case err != nil:
			return fmt.Errorf("keep plan %s: %w", plan.ID, err)
		case kept != 1:
			return fmt.Errorf("keep plan %s: it is not running", plan.ID)
		}
		if err := w.record(plan.Entry(at)); err != nil {
			return err
		}
		return w.events(events, at)
	})
}

// RunningPlans returns the lane's plans that did not end: after a crash they are carried through.
func (s *Store) RunningPlans(ctx context.Context, lane response.Lane) ([]response.Plan, error) {
	return list(ctx, s, "running plans", planFields, `SELECT `+planColumns+` FROM plans WHERE state='running' AND cluster=$1 AND action=$2 ORDER BY started`, lane.Cluster, lane.Action)
}

const planColumns = `id, intent, cluster, action, state, started, deadline, ended, reopened, detail, sum, commanded`

func planFields(p *response.Plan) []any {
	return []any{
		&p.ID, &p.Intent, &p.Cluster, (*action)(&p.Action), &p.State,
		(*unixMillis)(&p.Started), (*unixMillis)(&p.Deadline), (*unixMillis)(&p.Ended), (*unixMillis)(&p.Reopened), &p.Detail, &p.Sum, &p.Commanded,
	}
}

// PlanState is how a cluster stands with the responses of one action.
type PlanState struct {
	Running bool      // a plan is under way
	Waiting bool      // an intent has no plan yet
	Used    int       // plans that count against the budget
	Closed  time.Time // when a plan last ended with every node sealed; zero: never
	Began   time.Time // when one last began; zero: never
}

const selectPlanState = `SELECT
  COALESCE(SUM(CASE WHEN state='running' THEN 1 ELSE 0 END), 0),
  COALESCE(SUM(CASE WHEN started>=$3 AND ` + counts + ` THEN 1 ELSE 0 END), 0),
  COALESCE(MAX(CASE WHEN state IN ('closed','found') THEN ended ELSE 0 END), 0),
  COALESCE(MAX(started), 0),
  (SELECT COUNT(*) FROM intents WHERE cluster=$1 AND action=$2 AND state='waiting')
  FROM plans WHERE cluster=$1 AND action=$2`

// PlanState tells how a cluster stands with an action. Used counts the plans that began since a time.
func (s *Store) PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (PlanState, error) {
	var state PlanState
	var running, waiting int
	fields := []any{&running, &state.Used, (*unixMillis)(&state.Closed), (*unixMillis)(&state.Began), &waiting}
	_, err := s.find(ctx, "how plans of "+cluster+" stand", fields, selectPlanState, cluster, action.String(), millis(since))
	state.Running, state.Waiting = running > 0, waiting > 0
	return state, err
}

// Ordered tells how a response stands, by the id of its plan: also one that a person has ordered, and that has none
// yet. ok is false where the store knows of none.
func (s *Store) Ordered(ctx context.Context, id string) (standing response.Standing, ok bool, err error) {
	var intent response.Intent
	var state, reason string
	waits, err := s.find(ctx, "order "+id, append(intentFields(&intent), &state, &reason),
		`SELECT `+intentColumns+`, state, reason FROM intents WHERE id=$1`, response.Commanded(id))
	if err != nil {
		return standing, false, err
	}
	if waits && state != intentPlanned {
		return response.StandingOfIntent(intent, state == intentDropped, reason), true, nil
	}
	var plan response.Plan
	ok, err = s.find(ctx, "plan "+id, planFields(&plan), `SELECT `+planColumns+` FROM plans WHERE id=$1`, id)
	return response.StandingOf(plan), ok, err
}

// Issued says whether the daemon of this store made a plan, or held back the intent for one.
func (s *Store) Issued(ctx context.Context, plan string) (bool, error) {
	var n int
	_, err := s.find(ctx, "whether plan "+plan+" is ours", []any{&n},
		`SELECT (SELECT COUNT(*) FROM plans WHERE id=$1) + (SELECT COUNT(*) FROM intents WHERE id=$1)`, plan)
	return n > 0, err
}

package store

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
)

// How an intent ends.
const (
	intentPlanned = "planned"
	intentDropped = "dropped"
)

// maxWaiting is how many intents are read at once.
const maxWaiting = 256

// WaitingIntents returns intents without a plan: the gravest first, among equals the oldest.
func (s *Store) WaitingIntents(ctx context.Context) ([]response.Intent, error) {
	return list(ctx, s, "intents that wait", intentFields,
		`SELECT `+intentColumns+` FROM intents WHERE state='waiting' ORDER BY severity DESC, created, id LIMIT $1`, maxWaiting)
}

const intentColumns = `id, cluster, action, severity, created, detail, sum`

func intentFields(i *response.Intent) []any {
	return []any{&i.ID, &i.Cluster, (*action)(&i.Action), &i.Severity, (*unixMillis)(&i.Created), &i.Detail, &i.Sum}
}

// fences is the kind of memory that holds the last fencing number, as a time.
const fences = "fence"

// Goals returns the plans and holds that last, and those that have ended or had their effect since a time. Plans that may
// have left credentials alive reach further back.
func (s *Store) Goals(ctx context.Context, since time.Time) (all response.Restored, err error) {
	all.Plans, err = list(ctx, s, "plans", func(p *response.Plan) []any { return append(planFields(p), &p.Released) },
		`SELECT `+planColumns+`, (SELECT COUNT(*) FROM ledger WHERE id='released '||p.id AND id<>'')
  FROM plans AS p WHERE state='running' OR ended>=$1 OR effect>=$1
  OR ended>=$2 AND action IN ('revoke','disable') AND state IN ('partly','failed') ORDER BY started, id`,
		millis(since), millis(since.Add(response.Remembered-response.WatchListed)))
	if err != nil {
		return all, err
	}
	if all.Holds, err = s.holds(ctx, since); err != nil {
		return all, err
	}
	_, err = s.find(ctx, "the last fencing number", []any{&all.Fence}, `SELECT last FROM memories WHERE kind=$1 AND cluster='' AND subject=''`, fences)
	return all, err
}

// What has ended stays ended. An intent has one plan, or the database refuses it.
const upsertPlan = `INSERT INTO plans (` + planColumns + `) VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13)
  ON CONFLICT (id) DO UPDATE SET state=excluded.state, deadline=excluded.deadline, ended=excluded.ended, effect=excluded.effect,
  reopened=CASE WHEN plans.reopened=0 THEN excluded.reopened ELSE plans.reopened END, detail=excluded.detail, sum=excluded.sum
  WHERE plans.state IN ('running', excluded.state)`

// SaveGoals keeps a change of the responses, with its entries and events, in one transaction.
func (s *Store) SaveGoals(ctx context.Context, c response.Change) error {
	const settle = `UPDATE intents SET state=$2, reason=$3 WHERE id=$1 AND state='waiting'`
	err := s.write(ctx, func(w *transaction) error {
		errs := []error{w.intents(c.Intents)} // after an error no statement runs
		for _, dropped := range c.Dropped {
			errs = append(errs, w.exec(settle, dropped.Intent, intentDropped, dropped.Reason))
		}
		for _, p := range c.Plans {
			errs = append(errs, w.exec(settle, p.Intent, intentPlanned, ""), w.exec(upsertPlan, p.ID, p.Intent, p.Cluster, p.Action.String(), p.State,
				millis(p.Started), millis(p.Deadline), millis(p.Ended), millis(p.Reopened), millis(p.Effect), p.Detail, p.Sum, bit(p.Commanded)))
		}
		if c.Fence > 0 {
			errs = append(errs, w.memories([]Memory{{Kind: fences, Last: time.UnixMilli(c.Fence)}}))
		}
		if err := cmp.Or(errs...); err != nil {
			return err
		}
		return cmp.Or(w.holds(c.Holds), w.record(c.Entries...), w.events(c.Events, c.At), w.askAgain(c.Outgrown))
	})
	if err != nil {
		return fmt.Errorf("store responses (%d): %w", len(c.Plans), err)
	}
	return nil
}

const planColumns = `id, intent, cluster, action, state, started, deadline, ended, reopened, effect, detail, sum, commanded`

func planFields(p *response.Plan) []any {
	return []any{
		&p.ID, &p.Intent, &p.Cluster, (*action)(&p.Action), &p.State,
		(*unixMillis)(&p.Started), (*unixMillis)(&p.Deadline), (*unixMillis)(&p.Ended), (*unixMillis)(&p.Reopened),
		(*unixMillis)(&p.Effect), &p.Detail, &p.Sum, &p.Commanded,
	}
}

// PlanState is how a cluster stands with the responses of one action.
type PlanState struct {
	Running bool      // a plan is under way
	Waiting bool      // an intent has no plan yet
	Used    int       // plans that rules asked for, and that have had an effect
	Closed  time.Time // when a plan last ended with every node sealed; zero: never
	Began   time.Time // when one last began; zero: never
}

const selectPlanState = `SELECT
  COALESCE(SUM(CASE WHEN state='running' THEN 1 ELSE 0 END), 0),
  COALESCE(SUM(CASE WHEN effect>0 AND effect>=$3 AND commanded=0 THEN 1 ELSE 0 END), 0),
  COALESCE(MAX(CASE WHEN state IN ('closed','found') THEN ended ELSE 0 END), 0),
  COALESCE(MAX(started), 0),
  (SELECT COUNT(*) FROM intents WHERE cluster=$1 AND action=$2 AND state='waiting')
  FROM plans WHERE cluster=$1 AND action=$2`

// PlanState tells how a cluster stands with an action. Used counts since a time.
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

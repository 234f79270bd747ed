package pipeline

import (
	"context"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Discard is the Store of a dry run: it knows nothing, and drops every commit.
type Discard struct{}

// discards lets the pipeline skip encoding rows that nobody reads, as log.Logger does for io.Discard.
func (Discard) discards() {}

// Known knows no alert.
func (Discard) Known(context.Context, []*alert.Alert) (map[alert.Key]bool, error) {
	return make(map[alert.Key]bool), nil
}

// GraveIncident knows no incident.
func (Discard) GraveIncident(context.Context, string, time.Time) (*incident.Incident, error) {
	return nil, nil
}

// LastIncidents knows no incident.
func (Discard) LastIncidents(context.Context, string, []string) (map[string]*incident.Incident, error) {
	return nil, nil
}

// PlanState knows no plan.
func (Discard) PlanState(context.Context, string, escalation.Action, time.Time) (store.PlanState, error) {
	return store.PlanState{}, nil
}

// Fates assumes that every act succeeds.
func (Discard) Fates(_ context.Context, intents []string) (map[string]observe.Fate, error) {
	fates := make(map[string]observe.Fate, len(intents))
	for _, id := range intents {
		fates[id] = observe.Met
	}
	return fates, nil
}

// SealingPlan knows no plan.
func (Discard) SealingPlan(context.Context, string, time.Time, time.Time) (response.Plan, bool, error) {
	return response.Plan{}, false, nil
}

// Issued says that a plan is ours: a dry run knows of none, and accuses nobody.
func (Discard) Issued(context.Context, string) (bool, error) { return true, nil }

// Questions knows of nothing that people were asked.
func (Discard) Questions(context.Context, string, time.Time) ([]escalation.Question, error) {
	return nil, nil
}

// EdgesFrom knows none.
func (Discard) EdgesFrom(context.Context, lineage.Query) ([]lineage.Edge, error) { return nil, nil }

// EdgesTo knows none.
func (Discard) EdgesTo(context.Context, string, []string) ([]lineage.Edge, error) { return nil, nil }

// UsesOf knows none.
func (Discard) UsesOf(context.Context, string, []string) ([]lineage.Use, error) { return nil, nil }

// Silences knows none.
func (Discard) Silences(context.Context, time.Time) ([]escalation.Silence, error) { return nil, nil }

// Commit keeps nothing.
func (Discard) Commit(context.Context, store.Commit) error { return nil }

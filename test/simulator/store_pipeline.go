package main

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	sql "custom-vault/internal/store"
)

// pipelineStore is the store as the pipeline sees it. It never says that a seal runs or has used the budget, as if the decision had come
// a moment too early: so the core has to ask those guards itself.
type pipelineStore struct {
	discarding
	graphStore
}

// discarding answers what the other parts of pipelineStore do not.
type discarding struct{ pipeline.Discard }

func (p pipelineStore) Known(_ context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	known := make(map[alert.Key]bool, len(alerts))
	for _, a := range alerts {
		known[a.Key] = p.store.alerts[a.Key]
	}
	for _, a := range alerts {
		p.store.alerts[a.Key] = true // no commit fails here
	}
	return known, nil
}

func (p pipelineStore) LastIncidents(_ context.Context, _ string, subjects []string) (map[string]*incident.Incident, error) {
	last := map[string]*incident.Incident{}
	for _, n := range p.store.incidents {
		if slices.Contains(subjects, n.Subject) {
			last[n.Subject] = &n
		}
	}
	return last, nil
}

func (p pipelineStore) Questions(_ context.Context, _ string, since time.Time) (questions []escalation.Question, _ error) {
	for _, a := range p.store.approvals {
		if a.State == approval.Waiting || (a.State == approval.Denied && !a.Ended.Before(since)) {
			questions = append(questions, a.Question())
		}
	}
	return questions, nil
}

func (p pipelineStore) Fates(_ context.Context, intents []string) (map[string]observe.Fate, error) {
	fates := make(map[string]observe.Fate, len(intents))
	for _, id := range intents {
		fates[id] = p.store.fate(id)
	}
	return fates, nil
}

func (s *store) fate(intent string) observe.Fate {
	i := slices.IndexFunc(s.plans, func(p response.Plan) bool { return p.Intent == intent })
	switch stored := s.intent(intent); {
	case stored != nil && !stored.taken, i >= 0 && s.plans[i].State == response.PlanRunning:
		return observe.Open
	case i < 0 || s.plans[i].Effect.IsZero():
		return observe.Void
	case s.plans[i].State == response.PlanClosed:
		return observe.Met
	}
	return observe.Partly
}

func (p pipelineStore) Commit(_ context.Context, c sql.Commit) error {
	s := &p.store
	s.addEdges(c.Edges)
	s.graph.AddUses(c.Uses...)
	for _, n := range c.Incidents {
		s.incidents = upsert(s.incidents, n, func(old *incident.Incident) bool { return old.ID == n.ID })
	}
	for _, memory := range c.Memories {
		if memory.Kind == pipeline.MemoryOfFindings {
			s.findings = upsert(s.findings, memory, func(old *sql.Memory) bool { return old.Subject == memory.Subject })
		}
	}
	for _, e := range c.Entries {
		s.record(e)
	}
	for _, intent := range c.Intents {
		if s.addIntent(intent) {
			p.judge.decided(&goal{wish: p.wishOf(intent.Action, triggerOf(intent))}, intent.ID)
		}
	}
	for _, a := range c.Approvals {
		s.keepApproval(a, c.At)
		p.judge.asked(a.ID, &goal{wish: p.wishOf(a.Proposal.Action, a.Trigger)})
		p.say("people are asked whether to %s", a.Proposal.Action)
	}
	return nil
}

package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	sql "custom-vault/internal/store"
)

var errStore = errors.New("the store fails")

// store is all that outlives a crash. Plans are kept as the core has encoded them.
type store struct {
	intents    []storedIntent
	plans      []response.Plan
	holds      []response.Hold
	fence      int64
	graph      lineage.Graph
	tokenEdges []lineage.Edge
	approvals  []approval.Approval
	entries    []ledger.Entry
	alerts     map[alert.Key]bool
	incidents  []incident.Incident
	findings   []sql.Memory
	// closed is when the whole cluster was last known to be sealed.
	closed time.Time
}

type storedIntent struct {
	response.Intent
	taken bool
}

// upsert replaces the row that fits, or adds one.
func upsert[T any](rows []T, row T, same func(*T) bool) []T {
	for i := range rows {
		if same(&rows[i]) {
			rows[i] = row
			return rows
		}
	}
	return append(rows, row)
}

func (s *store) intent(id string) *storedIntent {
	for i := range s.intents {
		if s.intents[i].ID == id {
			return &s.intents[i]
		}
	}
	return nil
}

// addIntent reports whether the intent is new.
func (s *store) addIntent(n response.Intent) bool {
	if s.intent(n.ID) != nil {
		return false
	}
	s.intents = append(s.intents, storedIntent{Intent: n})
	s.record(n.Entry())
	return true
}

func (s *store) record(e ledger.Entry) {
	if e.ID == "" || !s.recorded(e.ID) {
		s.entries = append(s.entries, e)
	}
}

func (s *store) recorded(id string) bool {
	for i := range s.entries {
		if s.entries[i].ID == id {
			return true
		}
	}
	return false
}

func (s *store) commit(c response.Change) {
	for _, n := range c.Intents {
		s.addIntent(n)
	}
	for _, dropped := range c.Dropped {
		s.intent(dropped.Intent).taken = true
	}
	for _, plan := range c.Plans {
		if s.intent(plan.Intent).taken = true; plan.Action == escalation.Seal && plan.State == response.PlanClosed && plan.Ended.After(s.closed) {
			s.closed = plan.Ended
		}
		s.plans = upsert(s.plans, plan, func(p *response.Plan) bool { return p.ID == plan.ID })
	}
	for _, hold := range c.Holds {
		s.holds = upsert(s.holds, hold, func(h *response.Hold) bool { return h.Plan == hold.Plan })
	}
	for _, e := range c.Entries {
		s.record(e)
	}
	s.fence = max(s.fence, c.Fence)
}

func (s *store) restored(now time.Time) response.Restored {
	r, since := response.Restored{Fence: s.fence}, now.Add(-response.Remembered)
	for _, p := range s.plans {
		unfinished := p.Action != escalation.Seal && (p.State == response.PlanPartly || p.State == response.PlanFailed)
		watched := unfinished && now.Sub(p.Ended) < response.WatchListed
		if p.State == response.PlanRunning || p.Ended.After(since) || p.Effect.After(since) || watched {
			r.Plans = append(r.Plans, p)
		}
	}
	for _, h := range s.holds {
		if h.Ended.IsZero() || h.Ended.After(since) {
			r.Holds = append(r.Holds, h)
		}
	}
	return r
}

func (s *store) waitingApprovals() (ids []string) {
	for i := range s.approvals {
		if s.approvals[i].State == approval.Waiting {
			ids = append(ids, s.approvals[i].ID)
		}
	}
	return ids
}

func (s *store) keepApproval(a approval.Approval, at time.Time) {
	s.approvals = upsert(s.approvals, a, func(old *approval.Approval) bool { return old.ID == a.ID })
	s.record(a.Entry(at))
}

// askAgain does what the store does with approvals that their responses have outgrown.
func (w *world) askAgain(outgrown []response.Outgrown) {
	for _, o := range outgrown {
		i := slices.IndexFunc(w.store.approvals, func(a approval.Approval) bool { return a.ID == o.Approval })
		again := w.store.approvals[i].AskedAgain(o)
		w.store.keepApproval(again, o.At)
		w.judge.askedAgain(o.Approval, again.ID)
		w.say("people are asked again, about %d tokens", again.Proposal.Made)
	}
}

// deskStore is the store as the approval desk sees it.
type deskStore struct{ *world }

func (d deskStore) WaitingApprovals(context.Context) ([]approval.Approval, error) {
	return slices.DeleteFunc(slices.Clone(d.store.approvals), func(a approval.Approval) bool { return a.State != approval.Waiting }), nil
}

func (d deskStore) ChangeApproval(_ context.Context, id string, decide func(approval.Approval) (approval.Change, error)) error {
	i := slices.IndexFunc(d.store.approvals, func(a approval.Approval) bool { return a.ID == id })
	switch {
	case d.faults.unwritable:
		return errStore
	case i < 0:
		return approval.ErrUnknown
	}
	c, err := decide(d.store.approvals[i])
	if err != nil {
		return err
	}
	if c.Approval != nil {
		d.store.keepApproval(*c.Approval, c.At)
	}
	if c.Instead != nil {
		d.store.keepApproval(*c.Instead, c.At)
		d.judge.askedAnew(id, c.Instead.ID)
	}
	if c.Intent != nil {
		d.store.addIntent(*c.Intent)
	}
	return nil
}

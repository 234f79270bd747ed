package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Closing is what somebody has found an incident to be.
type Closing struct {
	ID      string           `json:"-"` // of the incident
	Verdict incident.Verdict `json:"verdict" doc:"true is an attack, false a false positive, benign real but harmless."`
	Why     string           `json:"why" doc:"The reason, for the ledger."`
	Once    bool             `json:"once,omitempty" doc:"The baseline does not learn from a benign verdict."`
}

// Ticks are the items of a checklist that a person has done.
type Ticks struct {
	ID    string   `json:"-"` // of the incident
	Items []string `json:"items,omitempty" doc:"The items' ids."`
	Why   string   `json:"why,omitempty" doc:"What was done, for the ledger."`
}

// CloseIncident records a verdict, and ends the sessions of the incident's subject. A later verdict corrects it.
func (s *Service) CloseIncident(ctx context.Context, who access.Principal, c Closing) (Said, error) {
	if err := who.Check(access.Close); err != nil {
		return Said{}, err
	}
	why, ok := reason(c.Why)
	if !ok || c.Verdict.Means() == "" {
		return Said{}, held(errors.New("say what the incident was, and why"))
	}
	n, err := casefile.Find(ctx, s.records, c.ID)
	if err != nil {
		return Said{}, err
	}
	entry := ledger.Entry{
		Kind: ledger.Closed, At: time.Now(), By: who.Name, Outcome: string(c.Verdict), Cluster: n.Cluster, Incident: n.ID,
		Subject: n.Subject, Comment: why,
		Text: fmt.Sprintf("%s has closed the incident as %s: %s", who.Name, c.Verdict.Means(), why),
	}
	if n.Alerts > 0 { // else the store has forgotten when it began
		entry.Happened = n.Opened
	}
	if err := s.announce(ctx, entry, event.Closed(n, c.Verdict, who.Name, why, entry.At)); err != nil {
		return Said{}, err
	}
	said := Said{fmt.Sprintf("incident %s is closed as %s", n.ID, c.Verdict.Means())}
	if c.Verdict == incident.Attack { // people think that it is over
		s.deps.Learner.Renew(n.ID)
	}
	closed := store.Commit{At: entry.At, Memories: []store.Memory{s.deps.Learner.EndSessions(n.Cluster, n.Subject, entry.At)}}
	if n.Alerts == 0 { // the store has forgotten on which days it happened
		return said, s.commit(ctx, closed)
	}
	verdict := baseline.Verdict{Incident: n.ID, From: n.Opened, Until: n.Last, Outcome: outcomeOf(c)}
	rows := s.deps.Learner.ChangeBaselines(entry.At, func(b *baseline.Baselines) []baseline.Row {
		return b.ApplyVerdict(n.Cluster, n.Subject, verdict)
	})
	if len(rows) > 0 && verdict.Outcome == baseline.Benign {
		said.Text += ", and what the actor did then is usual from now on"
	}
	closed.Memories = append(closed.Memories, rows...)
	return said, s.commit(ctx, closed)
}

// outcomeOf returns what closing an incident means for the baseline.
func outcomeOf(c Closing) baseline.Outcome {
	switch {
	case c.Verdict == incident.Attack:
		return baseline.Attack
	case c.Verdict == incident.Benign && !c.Once:
		return baseline.Benign
	}
	return baseline.Neutral
}

// Release ends the watch over the seal of an incident or a plan, and returns the incident's checklist.
func (s *Service) Release(ctx context.Context, who access.Principal, id string) (list casefile.Checklist, err error) {
	if err := who.Check(access.Seal); err != nil {
		return list, err
	}
	plan, isPlan, err := s.deps.Store.Ordered(ctx, id)
	if isPlan {
		const hint = "to list what an incident exposed, run enrich incident rotate ID"
		list = casefile.Checklist{Cluster: plan.Cluster, Items: []casefile.Item{}, Notes: []string{hint}}
	} else if err == nil {
		list, err = s.checklist(ctx, id)
		id = list.Incident
	}
	if err != nil {
		return list, err
	}
	switch refusal, err := s.deps.Responder.Release(ctx, response.Released{Cluster: list.Cluster, Of: id, By: who.Name}); {
	case err != nil:
		return list, err
	case refusal != "":
		return list, held(errors.New(refusal))
	}
	list.Released = "custom-vault watches no seal of Vault cluster " + list.Cluster + " any more. Only the key holders unseal it"
	return list, nil
}

// Rotate ticks items off, if any are named, and returns the incident's checklist.
func (s *Service) Rotate(ctx context.Context, who access.Principal, ticks Ticks) (list casefile.Checklist, err error) {
	if err := who.Check(access.Close); err != nil {
		return list, err
	}
	if list, err = s.checklist(ctx, ticks.ID); err != nil || len(ticks.Items) == 0 {
		return list, err
	}
	why, ok := reason(ticks.Why)
	if !ok {
		return list, held(errors.New("say what you have done, with --why"))
	}
	entry, err := list.Tick(ticks.Items, who.Name, why, time.Now())
	if err != nil {
		return list, held(err)
	}
	return list, s.commit(ctx, store.Commit{At: entry.At, Entries: []ledger.Entry{entry}})
}

// Checklist returns an incident's checklist, for which it asks Vault about each token and lease.
func (s *Service) Checklist(ctx context.Context, who access.Principal, id string) (casefile.Checklist, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Checklist{}, err
	}
	return s.checklist(ctx, id)
}

// checklistTimeout bounds all questions to Vault about one checklist: the command waits 10 seconds for its answer.
const checklistTimeout = 7 * time.Second

func (s *Service) checklist(ctx context.Context, id string) (casefile.Checklist, error) {
	asking, cancel := context.WithTimeout(ctx, checklistTimeout)
	defer cancel()
	return casefile.ReadChecklist(ctx, s.records, id, func(cluster string, item casefile.Item) (bool, error) {
		if asking.Err() != nil {
			return false, errors.New("no time was left to ask Vault")
		}
		return s.deps.Vault.Gone(asking, cluster, item.Name, item.Kind == casefile.ItemLease)
	})
}

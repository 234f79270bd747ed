package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/store"
)

// Nothing in this file asks Vault or Wazuh, so all of it works while they are sealed or down.

// Browse lists one page of incidents.
func (s *Service) Browse(ctx context.Context, who access.Principal, search casefile.Search) (casefile.Page, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Page{}, err
	}
	page, err := s.browser.Page(ctx, search, time.Now())
	if errors.Is(err, casefile.ErrSearch) {
		err = held(err)
	}
	return page, err
}

// Queue lists one page of the incidents that are not closed, the most urgent first.
func (s *Service) Queue(ctx context.Context, who access.Principal, query casefile.QueueQuery) (casefile.Queue, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Queue{}, err
	}
	pending, err := s.deps.Approvals.Waiting(ctx)
	if err != nil {
		return casefile.Queue{}, err
	}
	var awaiting []string
	for _, a := range pending {
		if a.Proposal.Incident != "" {
			awaiting = append(awaiting, a.Proposal.Incident)
		}
	}
	queue, err := s.browser.Queue(ctx, query, awaiting, time.Now())
	if errors.Is(err, casefile.ErrSearch) {
		err = held(err)
	}
	return queue, err
}

// Headers returns the headers of 1 to MaxClosedAtOnce incidents.
func (s *Service) Headers(ctx context.Context, who access.Principal, ids []string) ([]incidentview.Header, error) {
	if err := who.Check(access.Read); err != nil {
		return nil, err
	}
	incidents, err := s.resolveIncidents(ctx, ids)
	if err != nil {
		return nil, err
	}
	headers := make([]incidentview.Header, len(incidents))
	for i, n := range incidents {
		if headers[i], err = casefile.ReadHeader(ctx, s.records, n, time.Now()); err != nil {
			return nil, err
		}
	}
	return headers, nil
}

// Case is an incident with the approvals that wait because of it.
type Case struct {
	casefile.Dossier
	Approvals []approval.Approval `json:"approvals"`
}

// Case returns an incident by its id, the beginning of it, or "last".
func (s *Service) Case(ctx context.Context, who access.Principal, id string) (c Case, err error) {
	if err := who.Check(access.Read); err != nil {
		return c, err
	}
	if c.Dossier, err = s.browser.Dossier(ctx, display.Visible(id), s.usual, time.Now()); err != nil {
		return c, err
	}
	c.Approvals, err = s.deps.Approvals.Waiting(ctx)
	c.Approvals = slices.DeleteFunc(c.Approvals, func(a approval.Approval) bool { return a.Proposal.Incident != c.ID })
	return c, err
}

func (s *Service) usual(cluster, subject string) (view baseline.View, ok bool) {
	s.deps.Learner.Baselines(func(b *baseline.Baselines) { view, ok = b.Of(cluster, subject) })
	return view, ok
}

// Whom names an identity, as incidents do.
type Whom struct {
	Cluster string `json:"cluster" doc:"The Vault cluster's name."`
	Subject string `json:"subject" doc:"An identity, as incidents name it."`
}

// Profile is what is known of an identity.
type Profile struct {
	Whom
	Actor     casefile.Actor `json:"actor"`              // as of its last incident
	Baseline  *baseline.View `json:"baseline,omitempty"` // nil: nothing is learned of it
	Incidents []casefile.Row `json:"incidents"`          // the last ones
}

// fewIncidents is how many a page shows beside other things.
const fewIncidents = 8

// Profile shows an identity that has an incident or a baseline.
func (s *Service) Profile(ctx context.Context, who access.Principal, of Whom) (p Profile, err error) {
	if err := who.Check(access.Read); err != nil {
		return p, err
	}
	p.Whom = Whom{display.Visible(of.Cluster), display.Visible(of.Subject)}
	if view, ok := s.usual(p.Cluster, p.Subject); ok {
		p.Baseline, p.Actor = &view, casefile.Actor{Name: view.Name, Kind: view.Kind}
	}
	if p.Subject != "" {
		p.Incidents, err = s.browser.Few(ctx, store.IncidentFilter{Cluster: p.Cluster, Subject: p.Subject, Limit: fewIncidents}, time.Now())
	}
	switch {
	case err != nil:
	case len(p.Incidents) > 0:
		p.Actor, err = s.browser.Actor(ctx, p.Incidents[0].ID)
	case p.Baseline == nil:
		err = fmt.Errorf("%w: %s has no incident and no baseline", ErrUnknown, display.Word(p.Subject, maxWhy))
	}
	return p, err
}

// Trust says what the rules have asked for in the last 30 days, and what people found.
func (s *Service) Trust(ctx context.Context, who access.Principal) (casefile.Trust, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Trust{}, err
	}
	t, err := s.browser.Trust(ctx, time.Now())
	for i := range t.Actions {
		t.Actions[i].Mode = string(s.mode(t.Actions[i].Action))
	}
	return t, err
}

func (s *Service) mode(act escalation.Action) config.Mode {
	switch decide := s.deps.Config.Decide; {
	case decide.ObserveOnly:
		return config.ModeObserve
	case act == escalation.Revoke:
		return decide.Revoke
	case act == escalation.Disable:
		return decide.Disable
	default:
		return decide.Seal
	}
}

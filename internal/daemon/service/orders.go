package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
)

// Condition is something that an order needs.
type Condition struct {
	About string `json:"about"` // the Wazuh API, or the name of a node
	Met   bool   `json:"met"`
	Found string `json:"found"`
}

var errNoReason = errors.New("say why")

// Preview says what an order would lead to now. It changes nothing, but needs the right to give the order.
func (s *Service) Preview(ctx context.Context, who access.Principal, c response.Command) (p response.Preview, err error) {
	if err := who.Check(access.Ordering(c.Action)); err != nil {
		return p, err
	}
	if c.Action != escalation.Drill {
		ctx = s.hurry(ctx)
	}
	if p, err = s.deps.Responder.Preview(ctx, c); err != nil {
		return p, held(err)
	}
	if p.Drilled, err = s.deps.Readiness.Drilled(ctx, p.Cluster); c.Action == escalation.Drill {
		return p, err
	}
	return p, nil // a seal does not wait for the store
}

// Conditions says whether all is there that an order needs. It changes nothing.
func (s *Service) Conditions(ctx context.Context, who access.Principal, c response.Command) ([]Condition, error) {
	if err := who.Check(access.Ordering(c.Action)); err != nil {
		return nil, err
	}
	return s.deps.Readiness.Conditions(ctx, c.Cluster), nil
}

// Order begins a seal or a drill and returns at once. It goes the way of every response: an intent, a plan, proof.
func (s *Service) Order(ctx context.Context, who access.Principal, c response.Command) (none response.Standing, err error) {
	preview, err := s.Preview(ctx, who, c)
	if err != nil {
		return none, err
	}
	why, ok := reason(c.Why)
	if !ok {
		return none, held(errNoReason)
	}
	c.Why, c.Cluster = why, preview.Cluster
	return s.begin(ctx, who, c, response.Trigger{})
}

func (s *Service) begin(ctx context.Context, who access.Principal, c response.Command, t response.Trigger) (response.Standing, error) {
	by, err := s.awaitQuorum(s.hurry(ctx), who, c, t)
	if err != nil {
		return response.Standing{}, err
	}
	c.By = by
	intent, err := response.NewCommanded(c, t, time.Now())
	if err == nil {
		s.deps.OnOrder()
		err = s.deps.Responder.Order(ctx, intent)
	}
	if err != nil {
		return response.Standing{}, err
	}
	return response.StandingOfIntent(intent, false, ""), nil
}

// Ordered says how an order stands, by the id of its plan.
func (s *Service) Ordered(ctx context.Context, who access.Principal, plan string) (response.Standing, error) {
	if err := who.Check(access.Look); err != nil {
		return response.Standing{}, err
	}
	standing, found, err := s.deps.Responder.Standing(ctx, plan)
	if err == nil && !found {
		standing, found, err = s.deps.Store.Ordered(ctx, plan)
	}
	if err == nil && !found {
		err = fmt.Errorf("%w: no response has the id %s", ErrUnknown, display.Word(plan, maxWhy))
	}
	return standing, err
}

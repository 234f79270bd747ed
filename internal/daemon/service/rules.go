package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/daemon/arming"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
)

// Arming knows the responding rules that the site has not accepted.
type Arming interface {
	Unaccepted() []string
	Preview(ctx context.Context) (arming.Preview, error)
	Accept(ctx context.Context, names []string, by string) error
}

// Accepting names the rules that an operator has reviewed.
type Accepting struct {
	Rules []string `json:"rules"`
}

// NewRules shows what the unaccepted rules would have done recently.
func (s *Service) NewRules(ctx context.Context, who access.Principal) (arming.Preview, error) {
	if err := who.Check(access.Accept); err != nil {
		return arming.Preview{}, err
	}
	return s.deps.Arming.Preview(ctx)
}

// AcceptRules lets unaccepted rules respond from now on.
func (s *Service) AcceptRules(ctx context.Context, who access.Principal, asked Accepting) (Said, error) {
	if err := who.Check(access.Accept); err != nil {
		return Said{}, err
	}
	if len(asked.Rules) == 0 {
		return Said{}, held(errors.New("name the rules to accept"))
	}
	for _, name := range asked.Rules {
		if !slices.Contains(s.deps.Arming.Unaccepted(), name) {
			return Said{}, fmt.Errorf("%w: rule %s does not wait to be accepted", ErrUnknown, display.Word(name, maxWhy))
		}
	}
	defer s.deps.Committed()
	if err := s.deps.Arming.Accept(ctx, asked.Rules, who.Name); err != nil {
		return Said{}, err
	}
	return Said{"accepted and armed: " + strings.Join(asked.Rules, ", ")}, nil
}

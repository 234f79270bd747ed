package service

import (
	"context"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/respond/approval"
)

// Answer is what a person says to an approval.
type Answer struct {
	ID  string `json:"-"` // of the approval
	Yes bool   `json:"yes"`
	Why string `json:"why,omitempty"`
}

// Approvals lists what waits for an answer.
func (s *Service) Approvals(ctx context.Context, who access.Principal) ([]approval.Approval, error) {
	if err := who.Check(access.Look); err != nil {
		return nil, err
	}
	return s.deps.Approvals.Waiting(ctx)
}

// Answer takes an answer, and returns the approval as it is then. It needs the right to approve the act in question.
func (s *Service) Answer(ctx context.Context, who access.Principal, a Answer) (approval.Approval, error) {
	if err := who.Check(access.Look); err != nil {
		return approval.Approval{}, err
	}
	return s.deps.Approvals.Answer(ctx, who, a.ID, a.Yes, a.Why)
}

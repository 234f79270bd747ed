package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Silences lists those that are not over.
func (s *Service) Silences(ctx context.Context, who access.Principal) ([]escalation.Silence, error) {
	if err := who.Check(access.Look); err != nil {
		return nil, err
	}
	return s.deps.Silences.Silences(ctx, time.Now())
}

// Silence begins a silence, and returns it with its id.
func (s *Service) Silence(ctx context.Context, who access.Principal, one escalation.Silence) (escalation.Silence, error) {
	if err := who.Check(access.Silence); err != nil {
		return one, err
	}
	one.Why = display.Line(one.Why, maxWhy)
	one, err := one.Begun(who.Name, time.Now(), s.deps.Rules)
	if err == nil {
		one.Subject, err = s.deps.Vault.SilenceSubject(ctx, one.Cluster, one.Subject)
	}
	if err != nil {
		return one, held(err)
	}
	if one.Cluster != "" && !slices.ContainsFunc(s.deps.Config.Clusters, func(c config.Cluster) bool { return c.Name == one.Cluster }) {
		return one, fmt.Errorf("%w: the configuration has no cluster %s", ErrHeld, display.Word(one.Cluster, maxWhy))
	}
	return one, s.deps.Silences.AddSilence(ctx, one, silenceEntry(one, one.By, one.Begin, one.About()+": "+one.String()))
}

// EndSilence ends a silence before its time. The error is store.ErrNoSilence if there is none with the id.
func (s *Service) EndSilence(ctx context.Context, who access.Principal, id string) (Said, error) {
	if err := who.Check(access.Silence); err != nil {
		return Said{}, err
	}
	all, err := s.Silences(ctx, who)
	if err != nil {
		return Said{}, err
	}
	i := slices.IndexFunc(all, func(one escalation.Silence) bool { return one.ID == id })
	if i < 0 {
		return Said{}, store.ErrNoSilence
	}
	entry := silenceEntry(all[i], who.Name, time.Now(), fmt.Sprintf("%s has ended silence %s: %s", who.Name, id, all[i].About()))
	if err := s.deps.Silences.EndSilence(ctx, id, entry); err != nil {
		return Said{}, err
	}
	return Said{"silence " + id + " is over: " + all[i].About()}, nil
}

func silenceEntry(s escalation.Silence, by string, at time.Time, text string) ledger.Entry {
	return ledger.Entry{Kind: ledger.Silenced, At: at, By: by, Text: text, Cluster: s.Cluster, Subject: s.Subject}
}

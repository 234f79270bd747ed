package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Learner has what the daemon has learned.
type Learner interface {
	Baselines(use func(*baseline.Baselines))
	// ChangeBaselines returns the rows that change gives, as the store takes them.
	ChangeBaselines(now time.Time, change func(*baseline.Baselines) []baseline.Row) []store.Memory
	// Renew has the alerts of an incident told again that so far were repeats.
	Renew(incident string)
	// EndSessions ends the sessions of a subject, and returns the row to store.
	EndSessions(cluster, subject string, now time.Time) store.Memory
}

// Resetting is whose baseline is to be forgotten.
type Resetting struct {
	ID  string `json:"-"` // a name, as for Baseline
	Why string `json:"why"`
}

// Baseline shows what is usual for the identities of a name.
func (s *Service) Baseline(ctx context.Context, who access.Principal, name string) (found []baseline.View, err error) {
	if err := who.Check(access.Look); err != nil {
		return nil, err
	}
	find := func(name string) { s.deps.Learner.Baselines(func(b *baseline.Baselines) { found = b.Find(name) }) }
	if name != "" {
		find(name)
	}
	for _, cluster := range s.deps.Config.Clusters { // only Vault knows the name of an entity
		if len(found) > 0 {
			break
		}
		if id, err := s.deps.Vault.Resolve(ctx, cluster.Name, name); err == nil && id != "" {
			find(id)
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%w: %s has no baseline", ErrUnknown, display.Word(name, maxWhy))
	}
	return found, nil
}

// ResetBaseline forgets what was learned of one identity. It takes the right to silence, since a newcomer is judged more leniently.
func (s *Service) ResetBaseline(ctx context.Context, who access.Principal, r Resetting) (Said, error) {
	if err := who.Check(access.Silence); err != nil {
		return Said{}, err
	}
	why, ok := reason(r.Why)
	if !ok {
		return Said{}, held(errNoReason)
	}
	found, err := s.Baseline(ctx, who, r.ID)
	if err != nil {
		return Said{}, err
	}
	one := found[0]
	if len(found) > 1 {
		return Said{}, held(fmt.Errorf("%d identities have this name: name one by its subject, such as %s", len(found), one.Subject))
	}
	said := fmt.Sprintf("%s has reset the baseline of %s: %s", who.Name, display.Word(one.Name, maxWhy), why)
	entry := ledger.Entry{Kind: ledger.Taught, At: time.Now(), By: who.Name, Text: said, Cluster: one.Cluster, Subject: one.Subject}
	rows := s.deps.Learner.ChangeBaselines(entry.At, func(b *baseline.Baselines) []baseline.Row { return b.Reset(one.Cluster, one.Subject) })
	return Said{said}, s.commit(ctx, store.Commit{At: entry.At, Entries: []ledger.Entry{entry}, Memories: rows})
}

// Learn takes the usage of a scan, and its baselines wherever they reach further back than the daemon's. It returns how many those were.
func (s *Service) Learn(ctx context.Context, who access.Principal, l Lesson) (taken int, err error) {
	if err := who.Check(access.Silence); err != nil {
		return 0, err
	}
	cluster, err := s.deps.Config.ClusterToAsk(l.Cluster)
	if err != nil {
		return 0, held(err)
	}
	all, err := s.lessons.add(l)
	if err != nil {
		return 0, held(fmt.Errorf("nothing was learned: %w", err))
	}
	if l.More {
		return 0, nil
	}
	if err := s.learnUsage(ctx, cluster.Name, all); err != nil {
		return 0, err
	}
	now := time.Now()
	rows := s.deps.Learner.ChangeBaselines(now, func(b *baseline.Baselines) (rows []baseline.Row) {
		rows, err = b.Adopt(cluster.Name, all.rows, now)
		return rows
	})
	if err != nil {
		return 0, held(errors.Join(errors.New("no baseline was learned"), err))
	}
	said := fmt.Sprintf("%s imported %s from a scan", who.Name, display.Count(len(rows), "baseline"))
	if len(all.spans) > 0 {
		said += fmt.Sprintf(", and the usage from %s to %s", all.spans[0].From.UTC().Format(time.RFC3339),
			all.spans[len(all.spans)-1].Until.UTC().Format(time.RFC3339))
	}
	entry := ledger.Entry{Kind: ledger.Taught, At: now, By: who.Name, Text: said, Cluster: cluster.Name}
	return len(rows), s.commit(ctx, store.Commit{At: now, Entries: []ledger.Entry{entry}, Memories: rows})
}

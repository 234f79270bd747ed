package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/ledger"
)

// Reason is why somebody halts or resumes.
type Reason struct {
	Why string `json:"why,omitempty"`
}

// Halting is what came of a halt or a resume.
type Halting struct {
	Changed bool   `json:"changed"`        // it was not so before
	Left    string `json:"left,omitempty"` // why responses are still stopped: a file that the daemon may not remove

	Managers []string `json:"managers,omitempty"` // of several: those on which such a file is left
	Unshared bool     `json:"unshared,omitempty"` // of several, only this one knows of the halt so far
}

// SharedHalt is the halt of several managers.
type SharedHalt interface {
	// Sync makes this manager's halt files count on all.
	Sync(ctx context.Context) error
	// Resume ends the halt, and names the managers on which a halt file is left.
	Resume(ctx context.Context) (ended bool, left []string, err error)
}

// Halt stops all responses. The daemon may not write where people make their halt file, and has one of its own.
func (s *Service) Halt(ctx context.Context, who access.Principal, r Reason) (h Halting, err error) {
	if err := who.Check(access.Halt); err != nil {
		return h, err
	}
	s.deps.HaltLock.Lock()
	defer s.deps.HaltLock.Unlock()
	files, now := s.deps.Config.HaltFiles(), time.Now()
	shared := func() bool { return s.deps.SharedHalt == nil || s.deps.SharedHalt.Sync(ctx) == nil } // or the file waits for the database
	if before, _ := halt.On(files...); before {                                                     // where it is not known, one more file does no harm
		return Halting{Unshared: !shared()}, nil
	}
	h.Changed, err = halt.Begin(s.deps.Config.DaemonHaltFile(), who.Name+": "+r.Why, now)
	h.Unshared = h.Changed && !shared()
	switch {
	case h.Changed:
		s.announceHalt(ctx, ledger.Entry{Kind: ledger.Halted, At: now, By: who.Name}, r.Why, err)
	case err != nil:
		return h, fmt.Errorf("stop all responses: %w", err)
	}
	return h, nil
}

// Resume lets responses go out again.
func (s *Service) Resume(ctx context.Context, who access.Principal, r Reason) (h Halting, err error) {
	if err := who.Check(access.Resume); err != nil {
		return h, err
	}
	s.deps.HaltLock.Lock()
	defer s.deps.HaltLock.Unlock()
	if shared := s.deps.SharedHalt; shared != nil {
		ended, _ := halt.End(s.deps.Config.Decide.HaltFile) // or Resume names this manager
		if h.Changed, h.Managers, err = shared.Resume(ctx); err != nil {
			return Halting{}, fmt.Errorf("end the halt: %w", err)
		}
		h.Changed = (h.Changed || ended) && len(h.Managers) == 0
	} else if h.Changed, err = halt.End(s.deps.Config.HaltFiles()...); err != nil {
		h.Left = s.deps.Config.Decide.HaltFile
	}
	if h.Changed {
		s.announceHalt(ctx, ledger.Entry{Kind: ledger.Resumed, At: time.Now(), By: who.Name}, r.Why, nil)
	}
	return h, nil
}

// announceHalt records a halt or a resume. That has taken effect already, so failures are only logged.
func (s *Service) announceHalt(ctx context.Context, entry ledger.Entry, why string, fileErr error) {
	e := event.Halted(entry.Kind == ledger.Halted, entry.By, why, entry.At)
	entry.Text = e.Sentence
	if err := errors.Join(fileErr, s.announce(ctx, entry, e)); err != nil {
		const text = "response: responses were stopped or allowed again, but the event or the entry in the ledger about it is missing"
		s.deps.Report(report.Failure(text, err, nil))
	}
}

package main

import (
	"context"
	"os"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/sealer"
)

// How soon the service renews its token again. A pod has no timer for that.
const (
	tokenPoll     = 5 * time.Second // also for a Vault that is sealed or does not run: it logs nothing
	renewEvery    = 12 * time.Hour
	renewFailedIn = 10 * time.Minute // each try leaves a refusal in the audit log
)

// keepToken renews the token when that is due, and when its file was replaced. Managers read the result in the status.
func (s *service) keepToken(ctx context.Context) {
	var due, written, ends time.Time
	for ok := true; ok; ok = wait.For(ctx, tokenPoll) {
		cfg, changed := s.current(), time.Time{}
		if info, err := os.Stat(cfg.TokenFile); err == nil {
			changed = info.ModTime()
		}
		if time.Now().Before(due) && changed.Equal(written) {
			continue
		}
		lifetime, anew, err := sealer.Renew(ctx, cfg)
		written, due = changed, time.Now().Add(renewPause(lifetime, err))
		if ctx.Err() != nil || sealer.NoAnswer(err) && (ends.IsZero() || !(sealer.Lifetime{Left: time.Until(ends)}).IsShort()) {
			continue
		}
		if sealer.NoAnswer(err) {
			due = time.Now().Add(time.Minute)
		} else if ends = (time.Time{}); err == nil && !lifetime.Never {
			ends = time.Now().Add(lifetime.Left)
		}
		r := newReporter(s.stderr)
		r.file, r.accessor = "", lifetime.Accessor
		r.also = func(line sealer.Line) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.token = reportOf(line)
		}
		r.reportLifetime(cfg, lifetime, anew, ends, err)
	}
}

func renewPause(lifetime sealer.Lifetime, err error) time.Duration {
	switch {
	case sealer.NoAnswer(err):
		return 0
	case err != nil:
		return renewFailedIn
	case lifetime.Never:
		return renewEvery
	}
	return min(renewEvery, max(lifetime.Left/3, time.Minute))
}

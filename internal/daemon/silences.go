package daemon

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Silences implements api.Service.
func (d *Daemon) Silences(ctx context.Context) (api.Silences, error) {
	inst := d.monitor.current()
	if inst == nil {
		return nil, api.ErrStarting
	}
	return inst.store.Silences(ctx, time.Now())
}

// Silence implements api.Service.
func (d *Daemon) Silence(ctx context.Context, who unixhttp.Peer, s escalation.Silence) (escalation.Silence, error) {
	inst := d.monitor.current()
	if inst == nil {
		return s, api.ErrStarting
	}
	s.Why = display.Line(s.Why, maxWhy)
	s, err := s.Begun(access.PersonOf(who).Name(nameOf), time.Now(), inst.ruleList)
	if err == nil {
		s.Subject, err = inst.silenceSubject(ctx, s.Cluster, s.Subject)
	}
	if err != nil {
		return s, fmt.Errorf("%w: %w", api.ErrHeld, err)
	}
	if s.Cluster != "" && !slices.ContainsFunc(inst.cfg.Clusters, func(c config.Cluster) bool { return c.Name == s.Cluster }) {
		return s, fmt.Errorf("%w: the configuration has no cluster %s", api.ErrHeld, display.Word(s.Cluster, maxWhy))
	}
	return s, inst.store.AddSilence(ctx, s, silenceEntry(s, s.By, s.Begin, s.About()+": "+s.String()))
}

// EndSilence implements api.Service.
func (d *Daemon) EndSilence(ctx context.Context, who unixhttp.Peer, id string) (said api.Said, err error) {
	all, err := d.Silences(ctx)
	if err != nil {
		return said, err
	}
	i := slices.IndexFunc(all, func(s escalation.Silence) bool { return s.ID == id })
	if i < 0 {
		return said, store.ErrNoSilence
	}
	by, s := access.PersonOf(who).Name(nameOf), all[i]
	entry := silenceEntry(s, by, time.Now(), fmt.Sprintf("%s has ended silence %s: %s", by, id, s.About()))
	if err := d.monitor.current().store.EndSilence(ctx, id, entry); err != nil {
		return said, err
	}
	return api.Said{Text: "silence " + id + " is over: " + s.About()}, nil
}

func silenceEntry(s escalation.Silence, by string, at time.Time, text string) ledger.Entry {
	return ledger.Entry{Kind: ledger.Silenced, At: at, By: by, Text: text, Cluster: s.Cluster, Subject: s.Subject}
}

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/wazuh/source"
)

// Where the agent of Vault's node reads its logs in all stories (lab/scenario/recorded).
const (
	cluster        = "prod"
	auditLocation  = "/var/log/vault/audit.log"
	serverLocation = "/var/log/vault/operational.log"
)

// step is an alert of a story, and what came of it.
type step struct {
	alert   *alert.Alert
	decided []pipeline.Decided // none: whoever acts here was stopped before
	took    time.Duration
	hit     map[string]escalation.Action // by accessor: the tokens that these decisions have stopped
}

// stage is the product with a story's time and Vault.
type stage struct {
	known   truth
	now     time.Time
	vault   *vault
	own     ownRequests
	stopped stopped
	keeps   bool
	screen  *screen.Screen
	*pipeline.Pipeline
}

// openStore makes a store for a story.
func openStore(ctx context.Context, dir string) (*store.Store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return sqlite.Open(ctx, dir)
}

// play takes a story's alerts through the pipeline, one after the other.
func play(ctx context.Context, opts options, folder string, known truth) ([]step, error) {
	lines, err := alertsOf(ctx, opts, folder)
	if err != nil {
		return nil, err
	}
	if opts.undeclared {
		known.Declared = told{Ours: known.Declared.Ours}
	}
	s := &stage{known: known, stopped: newStopped(known), keeps: opts.keep != ""}
	var kept pipeline.Store = pipeline.Discard{}
	if s.keeps {
		state, err := openStore(ctx, filepath.Join(opts.keep, filepath.Base(folder)))
		if err != nil {
			return nil, err
		}
		defer func() { _ = state.Close() }() // each commit is on the disk
		kept = state
	}
	if s.vault, err = newVault(known, opts.hashed); err != nil {
		return nil, err
	}
	defer s.vault.close()
	cfg, err := configOf(known, opts.hashed)
	if err != nil {
		return nil, err
	}
	ours := []string{known.Declared.Ours.Accessor, known.AccessorHash[known.Declared.Ours.Accessor]}
	s.screen = screen.New(func(string) screen.Self { return screen.Self{Accessors: ours} }, &s.own)
	s.Pipeline = pipeline.New(cfg, pipeline.Deps{
		Store: kept, Resolver: s.vault, Rules: opts.rules.RuleSet, Now: func() time.Time { return s.now },
		Screen: s.screen, Seals: new(seals), Unhide: known.Declared.review,
		Revocations: func() []observe.Revocation { return s.stopped.revocations },
	})
	var steps []step
	settled := lastIdentityChange(lines)
	for i, line := range lines {
		if i == settled {
			s.vault.settle(known)
		}
		next, err := s.take(ctx, line, ours)
		if err != nil {
			return nil, err
		}
		steps = append(steps, next)
	}
	return steps, nil
}

// alertsOf has the lab's analysisd make the alerts.
func alertsOf(ctx context.Context, opts options, folder string) ([][]byte, error) {
	args := []string{opts.pack, folder}
	if opts.hashed {
		args = append([]string{"-hashed"}, args...)
	}
	cmd := exec.CommandContext(ctx, opts.alerts, args...)
	cmd.Stderr = os.Stderr
	text, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", opts.alerts, err)
	}
	return bytes.Split(bytes.TrimSuffix(text, []byte("\n")), []byte("\n")), nil
}

func (s *stage) take(ctx context.Context, line []byte, ours []string) (step, error) {
	a, err := alert.Parse(line)
	if err != nil {
		return step{}, fmt.Errorf("a line is no alert: %w", err)
	}
	s.now = a.Timestamp
	for accessor, at := range s.known.Ended {
		if !at.After(s.now) {
			s.vault.end(accessor)
			delete(s.known.Ended, accessor)
		}
	}
	next := step{alert: a}
	if s.stopped.has(a) && !s.keeps { // a store shows what has happened
		return next, nil
	}
	if s.own.note(a, ours, s.known.Declared.Ours.Address) && a.Record.Path == "auth/token/revoke-accessor" && a.Record.Outcome() == alert.Done {
		s.stopped.revoke(s.known.Targets[a.Record.RequestID], s.now)
	}
	began := time.Now()
	result, err := s.Take(ctx, source.Parse("alerts", source.Line{Text: line}))
	next.took, next.decided = time.Since(began), result.Decided
	if !s.keeps {
		s.reportIntruder(next.decided)
		next.hit = s.stopped.by(next.decided, s.now)
	}
	return next, err
}

// reportIntruder counts the event about a stranger with our token as a notification. In a dry run nobody reads that
// event.
func (s *stage) reportIntruder(decided []pipeline.Decided) {
	if intruders, _ := s.screen.Due(s.now.Add(screen.SuspectTimeout)); len(intruders) > 0 && len(decided) > 0 {
		d := &decided[0].Decision
		d.Action, d.Matched = max(d.Action, escalation.Notify), append(d.Matched, "(event intruder)")
	}
}

// lastIdentityChange finds the last line in which somebody writes below identity/.
func lastIdentityChange(lines [][]byte) int {
	for i, line := range slices.Backward(lines) {
		if !bytes.Contains(line, []byte(`"identity/`)) {
			continue
		}
		if a, err := alert.Parse(line); err == nil && a.Record != nil && a.Record.Operation != "read" && a.Record.Operation != "list" {
			return i
		}
	}
	return 0
}

// review finds a policy that is not among the approved ones. A story lacks the salt, so texts cannot be compared.
func (t told) review(_ context.Context, _ string, record *alert.Record) {
	name := strings.TrimPrefix(alert.CleanPath(record.Path), "sys/policies/acl/")
	record.Unreviewed = record.Policy != "" && len(t.Policies) > 0 && !slices.Contains(t.Policies, declared.Who(name))
}

// seals stands in for the nodes, which the daemon asks whether they are sealed. It answers from the server's log.
type seals struct{ last time.Time }

// RecordSeals implements pipeline.Seals.
func (s *seals) RecordSeals(_ context.Context, all ...sealwatch.Seal) error {
	for _, seal := range all {
		if seal.Witness == sealwatch.ServerLog {
			s.last = seal.At
		}
	}
	return nil
}

// Status implements pipeline.Seals.
func (s *seals) Status(string) sealwatch.Status {
	return sealwatch.Status{Closed: s.last, Why: "its nodes said so", Open: true}
}

// Ahead implements pipeline.Seals.
func (*seals) Ahead(string, []string) time.Duration { return 0 }

// configOf is the configuration with everything armed.
func configOf(known truth, hashed bool) (config.Config, error) {
	cfg := config.Default()
	var err error
	cfg.Declared, err = known.Declared.configured()
	cfg.Clusters = []config.Cluster{{
		Name: cluster, Nodes: []config.Node{{Name: "vault-1", Agent: "001"}, {Name: "vault-2", Agent: "002"}}, HashIndex: config.HashIndex{Enabled: hashed},
		Sources: []config.Source{
			{Agent: "001", Location: auditLocation, Kind: config.SourceAudit}, {Agent: "001", Location: serverLocation, Kind: config.SourceServer},
			{Agent: "002", Location: auditLocation, Kind: config.SourceAudit},
		},
	}}
	cfg.Decide.Seal, cfg.Decide.Revoke, cfg.Decide.Disable = config.ModeArmed, config.ModeArmed, config.ModeArmed
	cfg.Decide.HaltFile, cfg.Store.Dir = filepath.Join(os.TempDir(), "no-such-folder", "halt"), ""
	return cfg, err
}

// ownRequests knows the requests of our own token, as the daemon does that has sent them.
type ownRequests struct {
	screen.NopRequestLog
	fresh []conn.LogEntry
}

func (o *ownRequests) note(a *alert.Alert, ours []string, address string) (own bool) {
	if a.Record == nil || address != "" && a.Record.RemoteAddress != address {
		return false
	}
	if accessor := a.Record.Actor().Accessor; accessor != "" && (accessor == ours[0] || accessor == ours[1]) {
		o.fresh = append(o.fresh, conn.LogEntry{ID: a.Record.RequestID})
		return true
	}
	return false
}

// Read gives what was noted since it was last called.
func (o *ownRequests) Read(time.Time) ([]conn.LogEntry, time.Time) {
	fresh := o.fresh
	o.fresh = nil
	return fresh, time.Time{}
}

package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/wazuh/engine"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/source"
	"custom-vault/test/vaultfake"
)

// serveTime bounds the daemon's work on one log.
const serveTime = 30 * time.Minute

// serve takes an audit log through the lab's analysisd into alerts.json, lets the daemon of enrich serve read that, and gives the
// decisions of notify or higher that its store then has.
//
// The daemon acts on nothing that is older than a day, or than its first start. So it is told two things: that it first started before
// the log began, and that each alert came on time and has waited since. Everything is armed, but it has neither a responder's token nor
// an API: the log goes on as it was recorded. In place of a responder, the scan says which tokens were revoked.
func serve(ctx context.Context, opts options, log string, known truth, begins time.Time, cost *costs) (_ []scan.Decision, err error) {
	home, err := os.MkdirTemp("", "parity")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(home)) }()
	fake, err := startFake(known)
	if err != nil {
		return nil, err
	}
	defer fake.Close()
	cfg, err := install(home, fake)
	if err != nil {
		return nil, err
	}
	if opts.wazuh5 {
		cfg.Wazuh.Version = "5.0"
		if err := os.MkdirAll(filepath.Dir(cfg.Wazuh.AlertsFile()), 0o700); err != nil {
			return nil, err
		}
	}
	alerts, err := writeAlerts(ctx, opts, log, cfg)
	if err != nil {
		return nil, err
	}
	before := begins.Add(-time.Hour)
	if opts.several != nil {
		decisions, err := opts.several(ctx, cfg, alerts, before, opts.revoked)
		if err != nil {
			return nil, err
		}
		return decisions, keepStore(opts, cfg)
	}
	if err := backdate(ctx, cfg, before); err != nil {
		return nil, err
	}
	var committed atomic.Int64
	o := optionsFor(cfg, before, opts.revoked, &committed)
	if opts.restart != 0 && len(alerts) > 0 {
		first := alerts[:rand.New(rand.NewPCG(opts.restart, 0)).IntN(len(alerts))+1]
		if err := serveFirstPart(ctx, o, first, &committed); err != nil {
			return nil, fmt.Errorf("before the restart: %w", err)
		}
		o.Since = 0 // it goes on at its cursor
		o.Seams.ResumesAt = first[len(first)-1].at
	}
	decisions, err := runDaemon(ctx, o, alerts, &committed)
	if err != nil {
		return nil, err
	}
	if opts.export != "" {
		if err := export(context.WithoutCancel(ctx), opts, cfg); err != nil {
			return nil, err
		}
	}
	if err := keepStore(opts, cfg); err != nil {
		return nil, err
	}
	return decisions, cost.measure(context.WithoutCancel(ctx), cfg, fake, alerts)
}

func keepStore(opts options, cfg config.Config) error {
	if opts.keep == "" {
		return nil
	}
	if err := os.CopyFS(opts.keep, os.DirFS(cfg.Store.Dir)); err != nil {
		return fmt.Errorf("keep the store: %w", err)
	}
	return nil
}

// revocations are all that a scan has modelled. One counts only for tokens issued after it, so a daemon may know it early.
type revocations = []observe.Revocation

// runDaemon runs a daemon until it has decided about the alerts, stops it, and returns the decisions.
func runDaemon(ctx context.Context, o daemon.Options, alerts []alertLine, committed *atomic.Int64) ([]scan.Decision, error) {
	cfg, err := o.Load()
	if err != nil {
		return nil, err
	}
	d, err := daemon.New(ctx, o)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithTimeout(ctx, serveTime)
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx); stop() }()
	for committed.Load() < int64(len(alerts)) && wait.For(ctx, 100*time.Millisecond) {
	}
	decisions, err := awaitDecisions(ctx, cfg.Store, alerts)
	stop()
	return decisions, errors.Join(err, <-ended, d.Close())
}

// serveFirstPart lets a daemon see alerts.json only up to the last of first. The rest is written once it has stopped.
func serveFirstPart(ctx context.Context, o daemon.Options, first []alertLine, committed *atomic.Int64) error {
	cfg, err := o.Load()
	if err != nil {
		return err
	}
	size := 0
	for _, a := range first {
		size += a.bytes
	}
	name := cfg.Wazuh.AlertsFile()
	whole, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if err := os.Truncate(name, int64(size)); err != nil {
		return err
	}
	if _, err := runDaemon(ctx, o, first, committed); err != nil {
		return err
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(whole[size:])
	return errors.Join(err, file.Close())
}

// optionsFor are those of a daemon that reads all alerts since a time, and counts what it has committed.
func optionsFor(cfg config.Config, since time.Time, revoked revocations, committed *atomic.Int64) daemon.Options {
	return daemon.Options{
		Load: func() (config.Config, error) { return cfg, nil }, Version: "parity", Stderr: io.Discard, Since: time.Since(since),
		Seams: daemon.Seams{
			Sources:     func(sources []source.Source) []source.Source { return []source.Source{backlog{sources[0], since}} },
			Store:       func(s pipeline.Store) pipeline.Store { return counting{s, committed} },
			Revocations: func() []observe.Revocation { return revoked },
		},
	}
}

// counting is a store that counts the alerts that it has taken. A routine one leaves no row that a reader could wait for.
type counting struct {
	pipeline.Store
	alerts *atomic.Int64
}

func (c counting) Commit(ctx context.Context, commit store.Commit) error {
	err := c.Store.Commit(ctx, commit)
	if err == nil {
		c.alerts.Add(int64(len(commit.Alerts) + len(commit.Routine)))
	}
	return err
}

// backlog is a source whose alerts have waited since they were written.
type backlog struct {
	source.Source
	since time.Time
}

func (b backlog) Next(ctx context.Context) (source.Batch, error) {
	batch, err := b.Source.Next(ctx)
	batch.Since = b.since
	return batch, err
}

// install makes the folders and files of a manager below home, and a configuration that names nothing outside of it.
func install(home string, fake *vaultfake.Server) (config.Config, error) {
	cfg, err := configOf(truth{}, false)
	in := func(name string) string { return filepath.Join(home, name) }
	cfg.Wazuh.Home, cfg.Store.Dir, cfg.Control.Socket, cfg.Decide.HaltFile = home, in("state"), in("control.sock"), in("halt")
	cfg.Wazuh.API.OrderKeyFile, cfg.Log.File = in("no-key"), ""
	cfg.Lookup.CanaryEvery, cfg.Lookup.PerSecond = 0, 10_000 // weeks of logins come within a minute
	cfg.Lookup.Cache = time.Millisecond                      // or a minute of the cache would cover weeks
	c := &cfg.Clusters[0]
	c.CAFile, c.TokenFile, c.Responder, c.SecretMounts = in("ca.pem"), in("token"), in("no-token"), []string{"secret/"}
	c.Nodes = []config.Node{{Name: "vault-1", Address: fake.URL, Agent: "001"}}
	return cfg, errors.Join(err,
		os.MkdirAll(cfg.Store.Dir, 0o700), os.MkdirAll(cfg.Wazuh.JournalDir(), 0o700), os.MkdirAll(filepath.Dir(cfg.Wazuh.AlertsFile()), 0o700),
		os.WriteFile(c.CAFile, fake.CAPEM, 0o600), os.WriteFile(c.TokenFile, []byte(ownToken), 0o600))
}

// backdate starts the daemon for the first time, and dates that start back.
func backdate(ctx context.Context, cfg config.Config, to time.Time) (err error) {
	first, err := daemon.New(ctx, daemon.Options{Load: func() (config.Config, error) { return cfg, nil }, Stderr: io.Discard})
	if err != nil {
		return err
	}
	if err := first.Close(); err != nil {
		return err
	}
	state, err := engines.Open(ctx, cfg.Store)
	if err != nil {
		return err
	}
	history, err := state.History(ctx)
	if err == nil {
		history.Began = to
		err = state.Begin(ctx, store.Beginning{At: time.Now(), History: history})
	}
	return errors.Join(err, state.Close())
}

// alertLine is a line of alerts.json.
type alertLine struct {
	key      alert.Key
	at       time.Time
	request  string
	bytes    int
	ordinary bool // its rule has level 3
	mayPage  bool // by its rule's level, or by what a scan has decided about its request
}

// writeAlerts fills alerts.json. Of a story analysisd gets only what a scan gets: the audit log, each line at its own time.
func writeAlerts(ctx context.Context, opts options, log string, cfg config.Config) (alerts []alertLine, err error) {
	story := filepath.Join(cfg.Wazuh.Home, "story")
	file, err := os.Create(cfg.Wazuh.AlertsFile())
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if err := errors.Join(os.Mkdir(story, 0o700), os.Symlink(log, filepath.Join(story, filepath.Base(log))),
		os.WriteFile(filepath.Join(story, "truth.json"), []byte("{}"), 0o600)); err != nil {
		return nil, err
	}
	if opts.busy {
		opts.pack = filepath.Join(cfg.Wazuh.Home, "pack")
		if err := manager.PublishedBase.Write(opts.pack, manager.Variant{Profile: manager.Busy}, false); err != nil {
			return nil, err
		}
	}
	analysisd := exec.CommandContext(ctx, opts.alerts, fmt.Sprint("-wazuh5=", opts.wazuh5), opts.pack, story)
	analysisd.Stdout, analysisd.Stderr = file, os.Stderr
	if err := analysisd.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w", opts.alerts, err)
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	parse := alert.Parse
	if opts.wazuh5 {
		parse = engineParser()
	}
	lines := bufio.NewScanner(file)
	for lines.Buffer(nil, 4<<20); lines.Scan(); {
		a, err := parse(lines.Bytes())
		if err != nil {
			return nil, fmt.Errorf("line %d of alerts.json: %w", len(alerts)+1, err)
		}
		next := alertLine{key: a.Key, at: escalation.EvidenceTime(a).UTC(), bytes: len(lines.Bytes()) + 1, ordinary: a.Rule.Level == 3}
		if a.Record != nil {
			next.request = strings.Clone(a.Record.RequestID) // or it would keep its line
		}
		next.mayPage = a.Rule.Level >= config.NotifyLevel || opts.notified[next.request]
		alerts = append(alerts, next)
	}
	return alerts, lines.Err()
}

// engineParser gives the alerts of the engine's file as a daemon would that is never restarted. Decisions are looked up by
// the keys of these alerts, so they are missed if a restart changes an alert.
func engineParser() func(line []byte) (*alert.Alert, error) {
	classifier := detection.NewClassifier()
	return func(line []byte) (*alert.Alert, error) {
		event, err := engine.Parse(line)
		if err != nil {
			return nil, err
		}
		return alert.Parse(event.Alert(classifier))
	}
}

// awaitDecisions reads the row of each alert that has one, once no act waits for a better identity.
func awaitDecisions(ctx context.Context, kept config.Store, alerts []alertLine) (decisions []scan.Decision, err error) {
	reader, err := engines.OpenReader(ctx, kept)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	for some := range slices.Chunk(alerts, 500) {
		for {
			found, final, err := decisionsAbout(ctx, reader, some)
			if err != nil {
				return nil, err
			}
			if final {
				decisions = append(decisions, found...)
				break
			}
			if !wait.For(ctx, 100*time.Millisecond) {
				return nil, fmt.Errorf("wait for the daemon's decisions from %s on: %w", some[0].at, ctx.Err())
			}
		}
	}
	return decisions, nil
}

func decisionsAbout(ctx context.Context, reader *store.Reader, alerts []alertLine) (found []scan.Decision, final bool, err error) {
	keys := make([]alert.Key, len(alerts))
	for i, a := range alerts {
		keys[i] = a.key
	}
	rows, err := reader.Kept(ctx, keys)
	if err != nil {
		return nil, false, err
	}
	for _, a := range alerts {
		row, stored := rows[a.key]
		if !stored || row.Outcome == store.OutcomeRoutine {
			continue
		}
		var d escalation.Decision
		var who identity.Identity
		if err := errors.Join(json.Unmarshal([]byte(row.Decision), &d), json.Unmarshal([]byte(row.Identity), &who)); err != nil {
			return nil, false, fmt.Errorf("alert %s, with the outcome %s: %w", row.AlertID, row.Outcome, err)
		}
		if d.Wanted > escalation.Notify && who.MayImprove() { // in a backlog the others may never get an answer
			return nil, false, nil
		}
		if d.Action >= escalation.Notify {
			found = append(found, scan.Decision{
				Time: a.at, RequestID: a.request, Action: d.Action, Rule: cmp.Or(d.By, d.Rule), Incident: row.Incident,
				Reasons: append(d.Reasons, fmt.Sprint("held: ", d.Held)),
			})
		}
	}
	return found, true, nil
}

package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
	"custom-vault/test/postgrestest"
)

var company = flag.String("company", "", "a `folder` with a company's log, in place of a short story")

// Each alert goes to one of three managers, at random.
func TestPostgresThreeManagersDecideAsOneScan(t *testing.T) {
	database := postgrestest.Start(t).Database()
	opts := options{alerts: alertsProgram(t), pack: "../../ossec-snippets"}
	opts.several = func(
		ctx context.Context, cfg config.Config, alerts []alertLine, since time.Time, revoked revocations,
	) ([]scan.Decision, error) {
		managers, err := split(cfg, database)
		if err == nil {
			err = backdate(ctx, managers[0], since)
		}
		if err != nil {
			return nil, err
		}
		return serveAll(ctx, managers, alerts, since, revoked)
	}
	scanned, served, err := decideTwice(t.Context(), opts, cmp.Or(*company, filepath.Join(stories, "insider-list-then-read")), nil)
	if err != nil || len(scanned) == 0 {
		t.Fatalf("%d decisions: %v", len(scanned), err)
	}
	found := differences(scanned, served)
	for _, line := range found {
		t.Error(line)
	}
	t.Logf("decisions of notify or higher: scan %d, three managers %d; differences: %d", len(scanned), len(served), len(found))
}

// split deals the lines of a manager's alerts.json out to three new ones.
func split(one config.Config, database config.Store) (managers []config.Config, err error) {
	text, err := os.ReadFile(one.Wazuh.AlertsFile())
	var dealt [3]bytes.Buffer
	random := rand.New(rand.NewPCG(1, 0))
	for line := range bytes.Lines(text) {
		dealt[random.IntN(len(dealt))].Write(line)
	}
	for i := range dealt {
		cfg := one
		cfg.Wazuh.Home = filepath.Join(one.Wazuh.Home, fmt.Sprint(i))
		cfg.Store.URL, cfg.Store.PasswordFile, cfg.Store.CAFile = database.URL, database.PasswordFile, database.CAFile
		cfg.Store.Dir, cfg.Store.Manager, cfg.Control.Socket = filepath.Join(cfg.Wazuh.Home, "state"), fmt.Sprint("manager-", i), ""
		err = errors.Join(err, os.MkdirAll(cfg.Store.Dir, 0o700), os.MkdirAll(cfg.Wazuh.JournalDir(), 0o700),
			os.MkdirAll(filepath.Dir(cfg.Wazuh.AlertsFile()), 0o700), os.WriteFile(cfg.Wazuh.AlertsFile(), dealt[i].Bytes(), 0o600))
		managers = append(managers, cfg)
	}
	return managers, err
}

// serveAll holds the lease until all managers have handed over their weeks: one that joins later would bring them late.
func serveAll(
	ctx context.Context, managers []config.Config, alerts []alertLine, since time.Time, revoked revocations,
) ([]scan.Decision, error) {
	kept := managers[0].Store
	holder, err := postgres.Open(ctx, kept, postgres.Owner{Name: "the test", Unlock: func() error { return nil }})
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithTimeout(ctx, serveTime)
	defer stop()
	var committed atomic.Int64
	running, ctx := errgroup.WithContext(ctx)
	for _, cfg := range managers {
		running.Go(func() error { return daemon.Serve(ctx, nil, optionsFor(cfg, since, revoked, &committed)) })
	}
	err = errors.Join(awaitHandover(ctx, kept, alerts), holder.Close())
	for err == nil && committed.Load() < int64(len(alerts)) && wait.For(ctx, 100*time.Millisecond) {
	}
	decisions, unread := awaitDecisions(ctx, kept, alerts)
	stop()
	return decisions, errors.Join(err, unread, running.Wait())
}

func awaitHandover(ctx context.Context, kept config.Store, alerts []alertLine) error {
	db, err := postgres.Connect(kept, "")
	if err != nil {
		return err
	}
	defer db.Close()
	for wait.For(ctx, 100*time.Millisecond) {
		var left int64
		for _, a := range alerts {
			left += int64(a.bytes - len("\n"))
		}
		streams, err := db.Streams(ctx)
		for _, s := range streams {
			left -= s.Head.Bytes
		}
		if err != nil || left <= 0 {
			return err
		}
	}
	return ctx.Err()
}

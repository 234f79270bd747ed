package probe

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
)

const (
	// tripTime is how long the check waits for a record. An agent reads its files every 2 s, and analysisd writes
	// alerts.json every second.
	tripTime  = 20 * time.Second
	pollEvery = 50 * time.Millisecond
	maxLine   = 1 << 20 // bytes of an alert that is still read
)

// Trip is a test of the alarm chain whose request came back.
type Trip struct {
	Cluster   string `json:"cluster"`
	RequestMS int64  `json:"request_ms"`
	EventMS   int64  `json:"event_ms,omitempty"` // if an event was sent, and came back
}

// testChain tests the alarm chain of all clusters at once. It does not wait for a chain that is known to be broken.
func (i *Installation) testChain(ctx context.Context, vaults []*vault, known []catalog.Finding) (trips []Trip, found []catalog.Finding) {
	results := make([]canary.Trip, len(vaults))
	places := make([][]catalog.Finding, len(vaults))
	var tests sync.WaitGroup
	for at, v := range vaults {
		wanted := v.full || i.Config.Lookup.CanaryEvery > 0
		if wanted && v.session.Load() != nil && canary.Expected(i.Config, v.cluster) && catalog.DeadLink(v.cluster.Name, known) == "" {
			tests.Go(func() { results[at], places[at] = v.testChain(ctx) })
		}
	}
	tests.Wait()
	for at, trip := range results {
		name := vaults[at].cluster.Name
		if trip.Request.Back() {
			trips, places[at] = append(trips, Trip{name, trip.Request.Took.Milliseconds(), trip.Event.Took.Milliseconds()}), nil
		}
		r := catalog.Report{Found: places[at]}
		trip.Report(&r, name)
		for _, f := range r.Found {
			f.Looked, f.With = "the alert pipeline", health.OfNode(vaults[at].session.Load().active)
			found = append(found, f)
		}
	}
	return trips, found
}

// testChain lets a canary test the cluster's chain, and reads alerts.json for it. elsewhere says that the record came
// from a place that is no source.
func (v *vault) testChain(ctx context.Context) (trip canary.Trip, elsewhere []catalog.Finding) {
	file, err := os.Open(v.Config.Wazuh.AlertsFile())
	if err != nil {
		return trip, nil // a fault of its own
	}
	if _, err := file.Seek(0, io.SeekEnd); err != nil {
		file.Close()
		return trip, nil
	}
	nodes := v.session.Load().nodes
	var sent sync.Map // ids of requests
	cfg := canary.Config{
		Within: tripTime, ReadUntil: time.Now, Locate: func(context.Context) string { return "" },
		Request: func(ctx context.Context) string {
			id := canary.Request(nodes)(ctx)
			sent.Store(id, true)
			return id
		},
	}
	if v.full {
		cfg.Event, cfg.Honey = canary.Event(v.Config.Wazuh), canary.Honey(nodes, v.Config.Declared.HoneyPaths)
	}
	test := canary.New(cfg)
	ctx, done := context.WithCancel(ctx)
	var reading sync.WaitGroup
	var one sync.Mutex
	came := func(a *alert.Alert) {
		one.Lock()
		defer one.Unlock()
		origin := v.Config.OriginOf(a.Agent, a.Location, config.SourceAudit)
		switch {
		case a.Own != nil:
			test.Came(a.Own.EventID)
		case a.Record == nil || a.Record.RequestID == "":
		case origin.Cluster == v.cluster.Name && !origin.Foreign():
			test.Came(a.Record.RequestID, a.Record.Path)
		default:
			if _, ours := sent.Load(a.Record.RequestID); ours {
				elsewhere = fault(catalog.SourceUnlisted, v.cluster.Name, nil, "the audit log of cluster %s arrives from agent %s, location %s, which is none of its sources",
					v.cluster.Name, display.Word(string(a.Agent.ID), 20), display.Word(a.Location, 200))
			}
		}
	}
	reading.Go(func() { readOn(ctx, file, came) })
	if v.Config.Store.URL != "" { // the agent may report to any manager
		reading.Go(tailInbox(ctx, v.Config.Store, came))
	}
	test.Test(ctx, v.full)
	done()
	reading.Wait()
	return test.Trip(), elsewhere
}

// tailInbox finds the end of what all managers have handed over, and returns what reads on from there until ctx ends. A database that
// cannot be used is a fault of its own.
func tailInbox(ctx context.Context, cfg config.Store, each func(*alert.Alert)) (read func()) {
	db, err := postgres.Connect(cfg, "")
	if err != nil {
		return func() {}
	}
	alerts, err := inbox.Tail(ctx, db)
	return func() {
		defer func() { _ = db.Close() }() // it has only read
		for err == nil {
			var batch source.Batch
			batch, err = alerts.Next(ctx)
			for _, a := range batch.Alerts {
				each(a)
			}
		}
	}
}

// readOn reads new alerts about Vault until ctx ends, and closes the file. At midnight it goes on with the new file.
func readOn(ctx context.Context, file *os.File, each func(*alert.Alert)) {
	defer func() { file.Close() }()
	var line []byte
	for lines := bufio.NewReader(file); ctx.Err() == nil; {
		part, err := lines.ReadSlice('\n')
		if len(line) < maxLine {
			line = append(line, part...)
		}
		switch {
		case err == nil:
			if a := aboutVault(line); a != nil {
				each(a)
			}
			line = nil
		case errors.Is(err, bufio.ErrBufferFull):
		default:
			if next := successor(file); next != nil {
				file.Close()
				file, line = next, nil
				lines.Reset(file)
			}
			wait.For(ctx, pollEvery)
		}
	}
}

// successor opens the file that has taken the name of an open one, if there is one.
func successor(file *os.File) *os.File {
	open, failed := file.Stat()
	named, err := os.Stat(file.Name())
	if failed != nil || err != nil || os.SameFile(open, named) {
		return nil
	}
	next, _ := os.Open(file.Name()) // the next poll tries again
	return next
}

// aboutVault parses a line of alerts.json, or gives nil.
func aboutVault(line []byte) *alert.Alert {
	if !alert.MayConcern(line) {
		return nil
	}
	a, err := alert.Parse(line)
	if err != nil {
		return nil
	}
	return a
}

package watch

import (
	"context"
	"errors"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuh/indexer"
)

// maxClockSkew is how far the indexer's clock may be from ours. The manager rejects a command that is stamped a minute ahead.
const maxClockSkew = 30 * time.Second

var (
	errNoIndexer = errors.New("wazuh.indexer.addresses is empty")
	errClockSkew = errors.New("the clocks of the indexer and of this machine differ by more than " + maxClockSkew.String())
)

// CheckIndexer asks the indexer whether it would take findings, and commands if those are configured. It writes nothing.
func CheckIndexer(ctx context.Context, manager config.Wazuh) error {
	if !manager.HasIndexer() {
		return errNoIndexer
	}
	client, err := manager.Indexer.Client()
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // it cannot fail
	if err := client.VerifyFindings(ctx); err != nil || !manager.CommandsViaIndexer() {
		return err
	}
	if err := client.VerifyCommands(ctx); err != nil {
		return err
	}
	asked := time.Now()
	clock, err := client.Clock(ctx)
	if err != nil {
		return err
	}
	if asked.Sub(clock) > maxClockSkew || time.Until(clock) > maxClockSkew {
		return errClockSkew
	}
	return nil
}

// IndexerFault classifies an error of the indexer's client.
func IndexerFault(err error) catalog.Finding {
	code := catalog.IndexerAway
	switch {
	case errors.Is(err, errNoIndexer):
		code = catalog.IndexerMissing
	case errors.Is(err, errClockSkew):
		code = catalog.IndexerClock
	case indexer.IsDenied(err):
		code = catalog.IndexerDenied
	case errors.Is(err, indexer.ErrUnexpected), indexer.IsBadDocument(err):
		code = catalog.IndexerDiffers
	}
	return catalog.Finding{Code: code, Text: "the Wazuh indexer: " + display.Line(err.Error(), 600)}
}

// Indexer publishes to Wazuh 5's indexer, and reports its faults. It also checks it while there are no events, so that a changed
// password is noticed before a seal needs it. It is safe for concurrent use.
type Indexer struct {
	Config config.Wazuh
	Client *indexer.Client // nil: none is configured

	mu         sync.Mutex
	checked    bool
	checkErr   error
	publishErr error
}

// Publish implements findings.Indexer.
func (x *Indexer) Publish(ctx context.Context, rows []event.Row) ([]error, error) {
	if x.Client == nil {
		return nil, errNoIndexer
	}
	results, err := x.Client.Publish(ctx, rows)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.publishErr = err
	for _, result := range results {
		if _, rejected := errors.AsType[*indexer.Error](result); rejected {
			x.publishErr = result
		}
	}
	return results, err
}

// Close implements findings.Indexer.
func (x *Indexer) Close() error {
	if x.Client == nil {
		return nil
	}
	return x.Client.Close()
}

// Run checks until ctx ends.
func (x *Indexer) Run(ctx context.Context) {
	for {
		err := CheckIndexer(ctx, x.Config)
		if ctx.Err() != nil {
			return
		}
		x.mu.Lock()
		x.checked = true
		x.checkErr = err
		x.mu.Unlock()
		pause := x.Config.API.CheckEvery
		if err != nil {
			pause = apiAwayFor
		}
		wait.For(ctx, pause)
	}
}

// Report adds the faults of the indexer, and of the events that wait for it.
func (x *Indexer) Report(r *catalog.Report, q event.Queue) {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case x.publishErr != nil && q.Waiting() > 0:
		r.Found = append(r.Found, IndexerFault(x.publishErr))
	case x.checkErr != nil:
		r.Found = append(r.Found, IndexerFault(x.checkErr))
	case !x.checked:
		r.Checking(catalog.Any, catalog.IndexerMissing, catalog.IndexerAway, catalog.IndexerDenied, catalog.IndexerDiffers, catalog.IndexerClock)
	case q.Stalled(r.Now):
		r.Add(catalog.EventsWaiting, "", "waiting to be sent: %s, the oldest for %s", display.Count(q.Pending, "event"), r.Age(q.OldestPending))
	}
	if r.Recent(q.NewestFault) {
		r.Add(catalog.FindingsLost, "", "%s never became findings, the last of them made at %s",
			display.Count(q.Faults, "event"), catalog.Stamp(q.NewestFault))
	}
}

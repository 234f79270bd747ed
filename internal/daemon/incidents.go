package daemon

import (
	"context"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// maxWhy is how much of a reason is kept, in bytes.
const maxWhy = 500

// CloseIncident implements api.Service. Whoever closes an incident again corrects what was said before.
func (d *Daemon) CloseIncident(ctx context.Context, who unixhttp.Peer, id string, c api.Closing) (said api.Said, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return said, api.ErrStarting
	}
	why := display.Line(c.Why, maxWhy)
	if strings.TrimSpace(why) == "" || c.Verdict.Means() == "" {
		return said, fmt.Errorf("%w: say what the incident was, and why", api.ErrHeld)
	}
	n, err := casefile.Find(ctx, inst.store.Reader(), id)
	if err != nil {
		return said, err
	}
	by, now := nameOf(access.PersonOf(who).UID), time.Now()
	e := event.Closed(n, c.Verdict, by, why, now)
	message, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		return said, err
	}
	entry := ledger.Entry{
		Kind: ledger.Closed, At: now, By: by, Outcome: string(c.Verdict), Cluster: n.Cluster, Incident: n.ID, Subject: n.Subject,
		Text: fmt.Sprintf("%s has closed the incident as %s: %s", by, c.Verdict.Means(), why),
	}
	if n.Alerts > 0 { // else the store has forgotten when it began
		entry.Happened = n.Opened
	}
	if err := inst.store.Commit(ctx, store.Commit{At: now, Events: []event.Message{message}, Entries: []ledger.Entry{entry}}); err != nil {
		return said, err
	}
	inst.stepWritten()
	return api.Said{Text: fmt.Sprintf("incident %s is closed as %s", n.ID, c.Verdict.Means())}, nil
}

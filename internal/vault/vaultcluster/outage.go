package vaultcluster

import (
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/vault/vaultclient"
)

// logInterval is the shortest time between two lines about the same address while it does not answer: what it does
// instead may change from call to call.
const logInterval = time.Minute

// outage tells the log that an address gives no answers: once, again when the reason is another, and when it is over.
// The breaker opens anew with each try that fails, every few seconds, and is not worth a line each time.
type outage struct {
	address string
	pause   time.Duration
	now     func() time.Time
	report  report.Func

	mu   sync.Mutex
	last vaultclient.Failure // told; None: nothing is, or it is over
	at   time.Time
}

// opened is called when the breaker opens, also for a try that failed.
func (o *outage) opened(failure vaultclient.Failure, detail string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := o.now()
	if o.last == failure || o.last != vaultclient.None && now.Sub(o.at) < logInterval {
		return
	}
	o.last, o.at = failure, now
	what := "does not answer"
	if failure == vaultclient.Sealed {
		what = "cannot answer"
	}
	if detail == "" {
		detail = string(failure)
	}
	o.report(report.Entry{Level: report.Error, Text: fmt.Sprintf("vault %s %s (%s): %s; the daemon asks it again every %v",
		o.address, what, detail, failure.Hint(), o.pause)})
}

// closed is called when an address answers again.
func (o *outage) closed() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last = vaultclient.None
	o.report(report.Entry{Text: fmt.Sprintf("vault %s answers again", o.address)})
}

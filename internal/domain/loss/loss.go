// Package loss measures whether Vault's audit records reach the daemon. It compares the lines that an agent's logcollector says it has
// read with the alerts that arrived. It is pure: the daemon's time is an argument. It must never hold a response back or cause one: any
// client can flood Vault.
package loss

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Version is that of the JSON forms of Loss and Meter. Fields are only ever added.
const Version = 1

// Loss is a time in which an agent lost lines, or may have.
type Loss struct {
	V       int           `json:"v"`
	Cluster string        `json:"cluster"`
	Agent   wazuh.AgentID `json:"agent"`
	From    time.Time     `json:"from"`
	Until   time.Time     `json:"until"`
	// FirstFrom is the From under which the loss was first stored. It is set only if From has moved since.
	FirstFrom time.Time `json:"first_from,omitzero"`

	Dropped   int64 `json:"dropped,omitempty"`      // lines that " + linesDropped + "
	Missing   int64 `json:"missing,omitempty"`      // lines that it sent, and that did not arrive; a lower bound
	Probes    int   `json:"own_requests,omitempty"` // requests of the daemon whose records did not arrive
	Full      bool  `json:"buffer_full,omitempty"`  // the agent reported that its buffer was full
	Skipped   bool  `json:"skipped,omitempty"`      // logcollector restarted at the end of the file
	Uncounted bool  `json:"uncounted,omitempty"`    // a restart or a rotation erased logcollector's counters during a burst
	Responses int   `json:"responses,omitempty"`    // only in losses that 0.2.0 stored: responses without their request
}

// Key identifies a loss among those of its cluster. It stays the same while the loss grows.
func (l Loss) Key() string {
	return fmt.Sprintf("%s@%d", l.Agent, cmp.Or(l.FirstFrom, l.From).UnixMilli())
}

// Records is the number of records that are known to be lost. The true number may be higher.
func (l Loss) Records() int64 {
	return l.Dropped + max(l.Missing, int64(l.Probes)) + int64(l.Responses)
}

// add widens l by another loss of the same agent.
func (l *Loss) add(other Loss) {
	if other.From.Before(l.From) {
		l.FirstFrom = cmp.Or(l.FirstFrom, l.From)
		l.From = other.From
	}
	if other.Until.After(l.Until) {
		l.Until = other.Until
	}
	l.Dropped += other.Dropped
	l.Missing += other.Missing
	l.Probes += other.Probes
	l.Full = l.Full || other.Full
	l.Skipped = l.Skipped || other.Skipped
	l.Uncounted = l.Uncounted || other.Uncounted
}

// margin allows for the time that lines wait in the agent's buffer, and for records lost before the first sign.
const margin = time.Minute

// Overlaps reports whether records between two times may be among the lost ones.
func (l Loss) Overlaps(from, until time.Time) bool {
	return !l.From.Add(-margin).After(until) && !l.Until.Add(margin).Before(from)
}

const (
	linesDropped  = "logcollector dropped"
	linesMissing  = "that it sent did not arrive"
	probesMissing = "of the daemon did not arrive"
)

func (l Loss) String() string {
	var signs []string
	if l.Dropped > 0 {
		signs = append(signs, "logcollector dropped "+display.Count(l.Dropped, "line"))
	}
	if l.Missing > 0 {
		signs = append(signs, "at least "+display.Count(l.Missing, "line")+" "+linesMissing)
	}
	if l.Probes > 0 {
		signs = append(signs, display.Count(l.Probes, "test request")+" "+probesMissing)
	}
	if l.Full {
		signs = append(signs, "its buffer was full")
	}
	if l.Skipped {
		signs = append(signs, "it restarted, and skipped what Vault wrote in the meantime")
	}
	if l.Uncounted {
		signs = append(signs, "a restart or a log rotation reset its counters during a burst")
	}
	if l.Responses > 0 {
		signs = append(signs, display.Count(l.Responses, "response")+" arrived without the request")
	}
	verb := "lost"
	if l.Records() == 0 && !l.Full {
		verb = "may have lost"
	}
	return fmt.Sprintf("agent %s %s audit records between %s and %s (%s)", l.Agent, verb,
		l.From.UTC().Format(time.RFC3339), l.Until.UTC().Format(time.RFC3339), strings.Join(signs, "; "))
}

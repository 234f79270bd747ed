package loss

import (
	"slices"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// A probe is a request that the daemon sends to Vault while an agent gives no statistics. No counter shows the lines that the agent
// never reads, as when the file is rotated while it is stopped. A probe whose record does not arrive proves such a loss.

// probePath is what probes ask for.
const probePath = "auth/token/lookup-self"

const (
	maxProbes    = 256
	maxRecentIDs = 1024
)

type probe struct {
	cluster   string
	agent     wazuh.AgentID
	requestID string
	sent      time.Time
	from      time.Time // of the lines that no statistics had counted by then
}

// probes are those whose records have not arrived.
type probes struct {
	waiting []probe
	recent  []string // ids of records that could be of a probe: a record can arrive before Vault's answer
}

func (p *probes) expect(sent probe) {
	if !slices.Contains(p.recent, sent.requestID) && len(p.waiting) < maxProbes {
		p.waiting = append(p.waiting, sent)
	}
}

func (p *probes) arrived(requestID string) {
	p.recent = append(p.recent[max(0, len(p.recent)+1-maxRecentIDs):], requestID)
	p.waiting = slices.DeleteFunc(p.waiting, func(w probe) bool { return w.requestID == requestID })
}

// takeOverdue removes and returns the probes for a stream's agent that it must have read by a time.
func (p *probes) takeOverdue(s Stream, verified time.Time) (overdue []probe) {
	p.waiting = slices.DeleteFunc(p.waiting, func(w probe) bool {
		due := w.cluster == s.Cluster && w.agent == s.Agent && w.sent.Add(readDelay).Before(verified)
		if due {
			overdue = append(overdue, w)
		}
		return due
	})
	return overdue
}

package daemon

import (
	"sync"
	"time"

	"custom-vault/internal/wazuh/follow"
)

// quiet is how often it is noted at the least that there is nothing left to read.
const quiet = time.Second

// readProgress is how far both sources were read. It outlives a configuration: while the daemon is behind, lines wait
// for it, also over a reload.
type readProgress struct {
	mu       sync.Mutex
	until    map[follow.Source]time.Time // all that was written before was handled
	caughtUp map[follow.Source]time.Time // nothing was left that could be read
}

// setReadUntil notes that all lines were handled that a source had until a time.
func (p *readProgress) setReadUntil(source string, until time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = make(map[follow.Source]time.Time)
	}
	p.until[follow.Source(source)] = until
}

// alertsReadUntil is how far alerts.json was handled; the zero time if it was not yet.
func (p *readProgress) alertsReadUntil() time.Time { return p.readUntil(follow.Alerts) }

func (p *readProgress) readUntil(source follow.Source) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.until[source]
}

// setCaughtUp notes when followers that end had last read all that there was.
func (p *readProgress) setCaughtUp(followers ...*follow.Follower) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.caughtUp = make(map[follow.Source]time.Time)
	for _, follower := range followers {
		p.caughtUp[follower.Position().Source] = follower.CaughtUp()
	}
}

func (p *readProgress) lastCaughtUp(source follow.Source) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.caughtUp[source]
}

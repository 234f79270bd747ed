// Package engine stands in for the way of a log line in Wazuh 5: the agent's batches, the manager's engine with our decoder
// and our output, and the file that the output writes. It follows the source of beta 5, and is tested against recordings of that engine.
//
// It evaluates only as much of the engine's language as ossec-snippets/wazuh5 uses. It has no standard space, sends nothing
// to the indexer, and deletes no old files.
package engine

import (
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"
)

const space = "custom"

// Event is a line that an agent has read.
type Event struct {
	AgentID, AgentName string
	Location, Text     string
}

// Line is what the output writes about an event that the engine takes at a time, without the newline; nil if it writes nothing.
func (p *Policy) Line(e Event, at time.Time) []byte {
	d := document{
		"@timestamp":              at.UTC().Format("2006-01-02T15:04:05.000Z"),
		"event.original":          e.Text,
		"wazuh.event.id":          newUUID(),
		"wazuh.protocol.queue":    int('1'),
		"wazuh.protocol.location": e.Location,
		"wazuh.agent.id":          e.AgentID,
		"wazuh.agent.name":        e.AgentName,
		"wazuh.agent.version":     "v5.0.0",
		"wazuh.cluster.name":      "wazuh",
		"wazuh.cluster.node":      "node01",
		"wazuh.space.name":        space,
	}
	if !p.apply(d) {
		return nil
	}
	return d.encode()
}

func newUUID() string {
	var b [16]byte
	rand.Read(b[:])
	b[6] = b[6]&0x0f | 0x40
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// ErrStopped is the answer to a batch while the engine does not run. The agent keeps the batch.
var ErrStopped = errors.New("the engine does not run")

// Engine is safe for concurrent use.
type Engine struct {
	policy *Policy
	now    func() time.Time

	mu      sync.Mutex
	channel channel
	running bool
	failure error // of a write: the real one then discards all events until it is restarted
}

// New makes an engine with a manager's home. It does not run yet.
func New(home string, policy *Policy, now func() time.Time) *Engine {
	name := policy.channel()
	return &Engine{policy: policy, now: now, channel: channel{dir: filepath.Join(home, "logs", name), name: name}}
}

// File is the hard link to the output's newest file.
func (e *Engine) File() string { return e.channel.link() }

// Start opens the day's file, and appends to it.
func (e *Engine) Start() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failure = e.channel.open(e.now())
	e.running = true
	return e.failure
}

// Stop ends the engine. It returns the error for which the output has discarded events, if there was one.
func (e *Engine) Stop() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running = false
	return errors.Join(e.failure, e.channel.close())
}

// Take processes a batch. The agent does not learn what becomes of its events.
func (e *Engine) Take(batch []Event) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.running {
		return ErrStopped
	}
	for _, event := range batch {
		now := e.now()
		if line := e.policy.Line(event, now); line != nil && e.failure == nil {
			e.failure = e.channel.write(append(line, '\n'), now)
		}
	}
	return nil
}

// KillWhileWriting ends the engine in the middle of an event's line. The next start appends to that piece.
func (e *Engine) KillWhileWriting(event Event) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.running = false
	line := e.policy.Line(event, e.now())
	return errors.Join(e.channel.write(line[:len(line)/2], e.now()), e.channel.close())
}

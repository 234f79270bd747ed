package engine

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"sync"
	"time"
)

// Defaults of an agent's <batch>.
const (
	DefaultInterval = 10 * time.Second
	batchBytes      = 1 << 20
	bufferBatches   = 4
)

// Batcher is what a Wazuh 5 agent has in place of agentd's stream of events. The rest of package agent holds for Wazuh 5, too.
// Set its fields before the first call. It is safe for concurrent use.
type Batcher struct {
	To       *Engine
	Interval time.Duration // 0: DefaultInterval

	mu      sync.Mutex
	waiting []Event
	bytes   int
	dropped int
}

// frameHead stands before the line in what a Wazuh 4 agent sends. In the location, | escapes the next character.
var frameHead = regexp.MustCompile(`^1:(?:\[(\d+)\] \(([^)]*)\) [^>]*->)?((?:\|.|[^|:])*):`)

// EventOf reads a frame for analysisd, such as package agent makes. It panics on any other text.
func EventOf(frame string) Event {
	head := frameHead.FindStringSubmatch(frame)
	return Event{
		AgentID: head[1], AgentName: head[2],
		Location: strings.NewReplacer("||", "|", "|:", ":").Replace(head[3]),
		Text:     strings.TrimSuffix(frame[len(head[0]):], "\x00"),
	}
}

// Send is an agent.Config.Send. A batch leaves when it is full. If the manager is away and the buffer is full, the newest
// event is dropped.
func (b *Batcher) Send(datagram []byte) {
	event := EventOf(string(datagram))
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bytes+len(event.Text) > bufferBatches*batchBytes {
		b.dropped++
		return
	}
	b.waiting = append(b.waiting, event)
	b.bytes += len(event.Text)
	if b.bytes >= batchBytes {
		b.flush()
	}
}

// Flush sends what waits, unless the engine does not run.
func (b *Batcher) Flush() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flush()
}

func (b *Batcher) flush() {
	if b.To.Take(b.waiting) == nil {
		b.waiting = nil
		b.bytes = 0
	}
}

// Dropped is how many events have found the buffer full.
func (b *Batcher) Dropped() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.dropped
}

// Run flushes at each interval until ctx ends.
func (b *Batcher) Run(ctx context.Context) {
	for ticks := time.Tick(cmp.Or(b.Interval, DefaultInterval)); ; {
		select {
		case <-ticks:
			b.Flush()
		case <-ctx.Done():
			return
		}
	}
}

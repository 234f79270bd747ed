package agent

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"custom-vault/lab/wazuh/osxml"
)

// queueSizes are the settings of an agent's two queues.
type queueSizes struct {
	lines             int  // logcollector.queue_size
	events, perSecond int  // <client_buffer>
	direct            bool // <client_buffer><disabled>yes
}

var queueOption = regexp.MustCompile(`(?m)^logcollector\.queue_size=(\d+)`)

// readQueueSizes reads what a real agent reads at its start, with Wazuh's defaults.
func readQueueSizes(home string, shared []*osxml.Element) queueSizes {
	sizes := queueSizes{lines: 1024, events: 5000, perSecond: 500}
	options, _ := os.ReadFile(filepath.Join(home, "etc/local_internal_options.conf")) // a missing file sets nothing
	if found := queueOption.FindSubmatch(options); found != nil {
		sizes.lines, _ = strconv.Atoi(string(found[1]))
	}
	conf, _ := os.ReadFile(filepath.Join(home, "etc/ossec.conf"))
	roots, _ := osxml.Read(conf)
	for _, root := range append(roots, shared...) {
		for _, block := range root.Children {
			for _, setting := range block.Children {
				value := strings.TrimSpace(setting.Content)
				switch n, _ := strconv.Atoi(value); block.Name + "/" + setting.Name {
				case "client_buffer/queue_size":
					sizes.events = n
				case "client_buffer/events_per_second":
					sizes.perSecond = max(n, 1)
				case "client_buffer/disabled":
					sizes.direct = value == "yes"
				}
			}
		}
	}
	return sizes
}

// bufferState is how full agentd last found its buffer (client-agent/buffer.c). The state "flooded" (rule 204), after
// 15 s of a full buffer, is not simulated.
type bufferState int

const (
	bufferNormal bufferState = iota
	bufferWarning
	bufferFull
)

// Levels of the buffer, in percent: agent.warn_level and agent.normal_level.
const (
	warnLevel   = 90
	normalLevel = 70
)

// queues are logcollector's output and agentd's buffer. Each drops what does not fit.
type queues struct {
	*Agent
	sizes  queueSizes
	warned bool // logcollector logs a loss once for each start

	bufferMu sync.Mutex
	buffer   [][]byte
	state    bufferState
	notices  []string // for the manager; they bypass the buffer
}

// put takes the lines of one poll. A real logcollector races with its output thread; here the reader always wins, so
// exactly the lines beyond the queue's size are lost.
func (q *queues) put(batch [][]byte) {
	if len(batch) > q.sizes.lines {
		batch = batch[:q.sizes.lines]
		if !q.warned {
			q.warned = true
			q.logger("wazuh-logcollector").Warning("logcollector.c at w_msg_queue_push()",
				"Target 'agent' message queue is full (%d). Log lines may be lost.", q.sizes.lines)
		}
	}
	for _, frame := range batch {
		if q.sizes.direct {
			q.cfg.Send(frame)
		} else {
			q.push(frame)
		}
	}
}

func (q *queues) push(frame []byte) {
	q.bufferMu.Lock()
	defer q.bufferMu.Unlock()
	log := q.logger("wazuh-agentd")
	switch {
	case len(q.buffer) >= q.sizes.events:
		if q.state != bufferFull {
			q.state, q.notices = bufferFull, append(q.notices, "full")
			log.Warning("buffer.c at dispatch_buffer()", "Agent buffer is full: Events may be lost.")
		}
		return
	case q.state == bufferNormal && q.percent() >= warnLevel:
		q.state, q.notices = bufferWarning, append(q.notices, fmt.Sprintf("%d%%", warnLevel))
		log.Warning("buffer.c at dispatch_buffer()", "Agent buffer at %d %%.", warnLevel)
	}
	q.buffer = append(q.buffer, frame)
}

func (q *queues) percent() int { return 100 * len(q.buffer) / max(q.sizes.events, 1) }

// pop returns the oldest event, behind the notices that are due.
func (q *queues) pop() (frames [][]byte) {
	q.bufferMu.Lock()
	defer q.bufferMu.Unlock()
	if len(q.buffer) == 0 {
		return nil
	}
	switch {
	case q.state != bufferNormal && q.percent() <= normalLevel:
		q.state, q.notices = bufferNormal, append(q.notices, "normal")
		q.logger("wazuh-agentd").Info("buffer.c at dispatch_buffer()", "Agent buffer is under %d %%. Working properly again.", normalLevel)
	case q.state == bufferFull && q.percent() <= warnLevel:
		q.state = bufferWarning
	}
	for _, notice := range q.notices {
		frames = append(frames, frame(q.cfg.ID, q.cfg.Name, "wazuh-agent", []byte("wazuh: Agent buffer: '"+notice+"'.")))
	}
	frames = append(frames, q.buffer[0])
	q.buffer, q.notices = q.buffer[1:], nil
	return frames
}

// dispatch sends the buffer's events at the configured rate. What is left when ctx ends is lost, as at a restart.
func (q *queues) dispatch(ctx context.Context) {
	tick := time.NewTicker(time.Second / time.Duration(q.sizes.perSecond))
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if q.waitForAgentd(ctx) {
			for _, frame := range q.pop() {
				q.cfg.Send(frame)
			}
		}
	}
}

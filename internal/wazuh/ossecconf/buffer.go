package ossecconf

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Buffer is an agent's <client_buffer>. agentd drops the events that do not fit.
type Buffer struct {
	Size, PerSecond int  // events
	Disabled        bool // agentd sends at once, and drops nothing
}

// DefaultBuffer is that of an agent whose configuration does not name one.
func DefaultBuffer() Buffer { return Buffer{Size: 5000, PerSecond: 500} }

// The largest values that Wazuh accepts, so no operator's value is lowered by them.
const (
	maxBufferSize      = 100_000
	maxEventsPerSecond = 1000
)

// Small reports whether the buffer could be larger or faster.
func (b Buffer) Small() bool {
	return !b.Disabled && (b.Size < maxBufferSize || b.PerSecond < maxEventsPerSecond)
}

func (b Buffer) String() string {
	return fmt.Sprintf("queue_size %d, events_per_second %d", b.Size, b.PerSecond)
}

func bufferBlock() string {
	return fmt.Sprintf("  <client_buffer>\n    <queue_size>%d</queue_size>\n    <events_per_second>%d</events_per_second>\n  </client_buffer>\n",
		maxBufferSize, maxEventsPerSecond)
}

// Buffer applies the file's settings for an agent to b. An agent reads ossec.conf first, and then agent.conf.
func (f *File) Buffer(agent string, b Buffer) Buffer {
	for _, root := range f.Roots {
		for _, block := range root.Children {
			if block.Name != "client_buffer" || !appliesTo(root, agent) {
				continue
			}
			for name, into := range map[string]*int{"queue_size": &b.Size, "events_per_second": &b.PerSecond} {
				if n, err := strconv.Atoi(strings.TrimSpace(block.Value(name))); err == nil {
					*into = n
				}
			}
			if disabled := strings.TrimSpace(block.Value("disabled")); disabled != "" {
				b.Disabled = disabled == "yes"
			}
		}
	}
	return b
}

// appliesTo reports whether an outermost element is meant for an agent. Wazuh knows ^, $ and | in the name.
func appliesTo(root *Element, agent string) bool {
	names, _ := root.Attribute("name")
	fits, err := regexp.MatchString("(?i)"+names, agent)
	return fits || err != nil
}

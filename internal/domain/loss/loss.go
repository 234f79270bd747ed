// Package loss finds out that audit records of Vault were lost before they reached the manager. An agent drops lines
// when one of its two queues is full, and Wazuh reports that for one of them only. It is pure: the daemon's time is an
// argument. It must never hold a response back or cause one: any client can flood Vault.
package loss

import (
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Version is that of the JSON form of Loss. Fields are only ever added.
const Version = 1

// Loss is a time in which an agent lost lines. From and Until are by the manager's clock.
type Loss struct {
	V         int           `json:"v"`
	Cluster   string        `json:"cluster"`
	Agent     wazuh.AgentID `json:"agent"`
	From      time.Time     `json:"from"`
	Until     time.Time     `json:"until"`
	Responses int           `json:"responses,omitempty"`   // that arrived without their request; the true loss is higher
	Full      bool          `json:"buffer_full,omitempty"` // the agent reported that its buffer was full
}

// Key tells a loss from the others of its cluster, while it grows, too.
func (l Loss) Key() string { return fmt.Sprintf("%s@%d", l.Agent, l.From.UnixMilli()) }

// margin allows for the time that lines wait in the agent's buffer, and for records lost before the first sign.
const margin = time.Minute

// Overlaps reports whether records between two times may be among the lost ones.
func (l Loss) Overlaps(from, until time.Time) bool {
	return !l.From.Add(-margin).After(until) && !l.Until.Add(margin).Before(from)
}

func (l Loss) String() string {
	var signs []string
	if l.Full {
		signs = append(signs, "its buffer was full")
	}
	if l.Responses > 0 {
		signs = append(signs, display.Count(l.Responses, "response")+" arrived without the request")
	}
	return fmt.Sprintf("agent %s lost audit records between %s and %s (%s)", l.Agent,
		l.From.UTC().Format(time.RFC3339), l.Until.UTC().Format(time.RFC3339), strings.Join(signs, "; "))
}

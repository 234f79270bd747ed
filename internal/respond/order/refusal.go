package order

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// Host is what a host knows when an order reaches it. It has an agent where execd brings the order, and a node where the
// service takes it, so an order is good on one way only.
type Host struct {
	Cluster string // that its Vault nodes belong to; empty where nobody has said it
	Agent   wazuh.AgentID
	Node    string
	Now     time.Time
	Last    Mark
}

// longestLife is the most that the manager gives any order.
const longestLife = 2 * time.Minute

// longestSealLife is how far ahead an order to seal may expire. It allows for a slow clock, which must not keep Vault open.
const longestSealLife = longestLife + MaxClockOffset

// Repeated is why a host refuses the second copy of an order. It may still be at work on the first.
const Repeated = "this host has had it before: somebody has sent it again"

// Overtaken is why a host refuses an order that is older than one that it has had.
const Overtaken = "a later plan has reached this host before: it was held up, or somebody has sent it again"

// Halted begins the refusal of a host whose operator does not want it sealed.
const Halted = "somebody has halted this host"

// Refusal says why a host does not obey an order with a good signature. It is empty where the host is to obey.
func (o Order) Refusal(h Host) string {
	_, why := o.Judge(h)
	return why
}

// Judge is Refusal with its code.
func (o Order) Judge(h Host) (code Reason, why string) {
	switch {
	case o.Action != Seal && o.Action != Drill:
		return ReasonOther, fmt.Sprintf("it is to %s, which this release cannot", o.Action)
	case o.Agent != h.Agent || o.Node != h.Node:
		return ReasonOther, fmt.Sprintf("it is for %s, and this is %s", addressee(o.Agent, o.Node), addressee(h.Agent, h.Node))
	case h.Cluster != "" && o.Cluster != h.Cluster:
		return ReasonOther, fmt.Sprintf("it is for cluster %s, and this host belongs to cluster %s", o.Cluster, h.Cluster)
	case !h.Now.Before(o.Expires):
		return ReasonOther, fmt.Sprintf("it expired %s ago by the clock of this host: it was held up, somebody has sent it again, "+
			"or the clocks differ",
			h.Now.Sub(o.Expires).Round(time.Second))
	case o.Action == Drill && o.Expires.Sub(h.Now) > longestLife:
		return ReasonOther, fmt.Sprintf("the clock of this host is about %s behind the manager's, "+
			"so it would obey orders that have expired: set it",
			o.Expires.Sub(h.Now).Round(time.Minute))
	case o.Expires.Sub(h.Now) > longestSealLife:
		return ReasonOther, fmt.Sprintf("it expires at %s, later than any order of a manager: "+
			"set the clock of this host, or rotate the signing key",
			o.Expires.UTC().Format(time.RFC3339))
	case o.Fence < h.Last.Fence:
		return ReasonOvertaken, Overtaken
	case o.Fence == h.Last.Fence && o.Step <= h.Last.Step:
		return ReasonRepeated, Repeated
	}
	return "", ""
}

func addressee(agent wazuh.AgentID, node string) string {
	if node != "" {
		return "the service of node " + node
	}
	return "agent " + string(agent)
}

// NextFence is the fencing number of a new plan: greater than the last one, and no less than the clock, so that it goes
// on rising where the last one was forgotten with the store, or another manager goes on.
func NextFence(last int64, now time.Time) int64 { return max(last+1, now.UnixMilli()) }

package response

import (
	"time"

	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/vault/sealwatch"
)

// Fact is something that has happened, or was observed.
type Fact interface{ apply(*State) }

// Facts that nobody has asked for.
type (
	// Configured is a start or a reload. The tasks from before it have ended.
	Configured struct{ Site Site }
	// Restored is what the store has at a start: plans that run, or have ended or had an effect within Remembered, or
	// have left credentials within WatchListed, the oldest first; and holds that last, or have ended within that time.
	Restored struct {
		Plans []Plan
		Holds []Hold
		Fence int64
	}
	// Tick lets time pass. Nothing else makes a task.
	Tick struct{ Guards Guards }
	// Requested asks for a goal. An intent that has one is ignored.
	Requested struct{ Intent Intent }
	// Undone is a person's wish to enable again whom an incident or a plan has disabled, or an entity by its id. The
	// holds that it means are in the output.
	Undone struct{ Of, By string }
	// Released is a person's wish to end the watch over a sealed cluster. See State.RefusesRelease.
	Released struct{ Cluster, Of, By string }
	// NodesHeard is what the nodes of a cluster last said, by their names. It comes every second or so.
	NodesHeard struct {
		Cluster string
		Words   map[string]sealwatch.Word
	}
)

// Facts that answer a task. Report, which an agent sends, is one more.
type (
	// NodeSeen answers ProbeNode.
	NodeSeen struct {
		Ref
		Asked   time.Time
		Status  sealwatch.NodeStatus
		Follows bool // it was asked whether it leads, and does not
		Problem Problem
	}
	// Surveyed answers Survey.
	Surveyed struct {
		Ref
		Unlisted []string
	}
	// Delivered answers Order.
	Delivered struct {
		Order   Order
		Receipt Receipt
	}
	// Scaled answers ScaleToZero. It proves nothing.
	Scaled struct {
		Ref
		Receipt Receipt
	}
	// PodsSeen answers InspectPods.
	PodsSeen struct {
		Ref
		Asked           time.Time
		Wanted, Running int      // replicas of the StatefulSet: in its spec, and in its status
		Pods            []string // the nodes whose pod exists, also while it ends
		Problem         Problem
	}
	// Traced answers Trace.
	Traced struct {
		Ref
		Part      lineage.Part
		Protected []string // members that must not end: custom-vault's own tokens, and protected ones
		Dismissed bool     // a person has closed the incident as no attack
		Problem   Problem
	}
	// LogChecked answers CheckLog.
	LogChecked struct {
		Ref
		Round    int
		Marker   string // id of the request that was sent
		CaughtUp bool
		Problem  Problem
	}
	// Swept answers Sweep.
	Swept struct {
		Ref
		Tokens  []Unlogged     // the oldest first
		Peers   []lineage.Edge // likewise
		Problem Problem
	}
	// CredentialSeen answers InspectToken, InspectSecretID and InspectLease.
	CredentialSeen struct {
		Ref
		Gone     bool
		Unlisted bool   // it is known only by a hash that no live accessor has; Problem says so
		Accessor string // raw; empty: it is not known
		Name     string
		Entity   string
		Orphan   bool
		Login    bool   // a login has made it, and no token
		Spared   string // why custom-vault must not touch it
		Problem  Problem
	}
	// Revoked answers RevokeToken and DestroySecretID. It proves nothing.
	Revoked struct {
		Ref
		Problem Problem
	}
	// EntitySeen answers InspectEntity.
	EntitySeen struct {
		Ref
		Gone, Disabled bool
		Namespace      string
		Stamp          string    // last_update_time, as Vault writes it
		Changed        time.Time // the same; zero: it cannot be read
		// Only for a goal.
		Name       string
		Spared     string
		TokenWorks bool // Vault says that it still takes the token
		Problem    Problem
	}
	// EntitySet answers SetEntity. It proves nothing.
	EntitySet struct {
		Ref
		Problem Problem
	}
)

// Unlogged is a live token whose making the log has not shown.
type Unlogged struct {
	ID       string // its accessor, as the audit log would have it
	Accessor string // raw
	Created  time.Time
	Policies []string // see lineage.PolicySet
	Orphan   bool
	Entity   string
	Spared   string // why custom-vault must not touch it
}

// Problem is why a task has failed; the zero value is none.
type Problem struct {
	Text     string
	Lasts    Lasting
	NoEffect bool // the act surely had none
	Sealed   bool // Vault says that it is sealed
	Denied   bool // Vault has denied the request, so it serves
}

// Lasting is how long a problem lasts.
type Lasting int

// From the shortest to the longest.
const (
	Passing     Lasting = iota // an outage, a quota, a lost answer
	UntilMended                // a missing right or token: a person gets that answer at once, and rules keep trying
	ForGood                    // no retry can help
)

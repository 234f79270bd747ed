package escalation

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

// Input is all that a decision may depend on.
type Input struct {
	Alert    *alert.Alert
	Identity identity.Identity
	Seen     observe.Observations
	Place    declared.Place // where the request came from and went to
	Declared declared.Known // what operators have declared of it
	Evidence *Evidence      // nil: the alert's rule claims nothing that can be counted again
	State    State
	Now      time.Time
	Waited   time.Duration // how long the alert was kept waiting by the daemon itself
	Past     Past          // what rules have found before; nil: nothing
	Again    *Decision     // what was decided when less was known of the alert; nil the first time
	Asking   *Asking       // what a guard is asked about; set by Decide
	Approved bool          // people have approved the act
}

// Asking is a rule that asks for an act.
type Asking struct {
	Rule     string
	Alone    bool             // it needs no corroboration
	Cooldown time.Duration    // how long it does nothing more to the same subject
	Acted    bool             // it has acted on the subject within that time
	Repeats  bool             // the same was done to the same token or entity just now, whichever rule asked for it
	Found    []observe.Signal // what the alert shows
	Around   []observe.Signal // and everybody's of the last 24 hours, the alert's included
}

// State is how things stand with the guards, as read just before the decision.
type State struct {
	Cluster       string              `json:",omitempty"` // the alert's cluster; empty: its agent is in none
	ForeignSource bool                `json:",omitempty"` // the line came from none of the cluster's sources
	NoSources     bool                `json:",omitempty"` // the cluster has none
	ArmedNode     string              `json:",omitempty"` // the only manager node that acts; empty: every one
	Armed         map[Action]struct{} `json:",omitempty"` // actions that the configuration has armed
	Approve       map[Action]struct{} `json:",omitempty"` // actions that a person has to approve
	Unaccepted    []string            `json:",omitempty"` // responding rules that no operator has accepted yet
	Questions     []Question          `json:",omitempty"` // that people were asked about the cluster lately
	NoCarrier     bool                `json:",omitempty"` // no agent could be told to act
	NoResponder   string              `json:",omitempty"` // why custom-vault cannot revoke and disable itself; empty: it can
	Budgets       map[Action]Budget   `json:",omitempty"` // of what is not planned; SealBudget is that of seals
	Maintenance   string              `json:",omitempty"` // name of the declared time of maintenance that it is; empty: none
	Changed       time.Time           // when the configuration or a file of rules was changed last; zero: not known
	ChangeWait    time.Duration       `json:",omitempty"` // how long nothing is acted on after that
	ObserveOnly   bool                `json:",omitempty"` // one-way: nothing but events leaves this machine
	Halted        bool                `json:",omitempty"` // the halt file exists
	HaltUnknown   string              `json:",omitempty"` // why it could not be looked at
	SealBudget    int                 `json:",omitempty"` // seals that the cluster may still have today
	SealedLately  bool                `json:",omitempty"` // as often as may be within an hour
	PlanRunning   bool                `json:",omitempty"` // a plan for the cluster is under way
	Host          string              `json:",omitempty"` // the Wazuh agent on the machine that the request came from; empty: none is known
	Closed        Closure             `json:",omitzero"`  // the last time at which the whole cluster was sealed
	CatchingUp    bool                `json:",omitempty"` // lines from before this start are still being read: Closed may not be all there is to know
	StaleAfter    time.Duration       `json:",omitempty"`
	DrillWithin   time.Duration       `json:",omitempty"` // a cluster is sealed only if a drill has succeeded within this time; 0: always
	Drilled       time.Time           // when one last did; zero: never, or nobody demands it
	Began         time.Time           // since when the daemon remembers what was done; zero: for longer than alerts are acted on
	OwnUnknown    bool                `json:",omitempty"` // the cluster has not told yet how the daemon's own token shows in its audit log
	Silences      []Silence           `json:",omitempty"` // those that Silencing has found for the alert
	OurToken      bool                `json:",omitempty"` // the actor is the daemon itself, or another manager's
}

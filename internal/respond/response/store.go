package response

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
)

// Store keeps intents and plans. Each method that changes something is one transaction, which is on the disk when it
// returns, and of which the events that tell of the change are a part.
type Store interface {
	// Lanes lists what a plan is running for, or an intent waits for.
	Lanes(ctx context.Context) ([]Lane, error)
	// NextIntent gives the lane's gravest waiting intent, among equals the oldest; ok is false where there is none.
	NextIntent(ctx context.Context, lane Lane) (intent Intent, ok bool, err error)
	// DropIntent ends an intent without a plan.
	DropIntent(ctx context.Context, id, reason string, at time.Time, events ...event.Message) error
	// NextFence gives the fencing number of a new plan, and keeps it, so that no later one is smaller.
	NextFence(ctx context.Context, now time.Time) (int64, error)
	// BeginPlan keeps a plan, takes it off the budget of its action, and takes its intent. Where the plan may not
	// begin, refusal says why, and nothing was written.
	BeginPlan(ctx context.Context, plan Plan, budget escalation.Budget, events ...event.Message) (refusal string, err error)
	// SavePlan keeps a running plan's progress or its end. What has ended stays ended.
	SavePlan(ctx context.Context, plan Plan, at time.Time, events ...event.Message) error
	// ClosedPlans gives the plans that ended with a closed cluster since a time, and after which no plan has sent
	// orders. Released ones are left out. They are sorted by cluster, the oldest first.
	ClosedPlans(ctx context.Context, since time.Time) ([]Plan, error)
	// Reopen keeps that a plan's cluster serves again, and the intents that follow. To do it again changes nothing.
	Reopen(ctx context.Context, plan string, at time.Time, entry ledger.Entry, again []Intent, events ...event.Message) error
	// RunningPlans gives the lane's plans that did not end.
	RunningPlans(ctx context.Context, lane Lane) ([]Plan, error)
}

// Lane is what is done one after the other: the responses of one action to one cluster. So neither a drill nor a token
// that is hard to revoke keeps a seal waiting.
type Lane struct{ Cluster, Action string }

// SealsOf is the lane of a cluster's seals.
func SealsOf(cluster string) Lane { return Lane{cluster, escalation.Seal.String()} }

// String names the lane in the health of the daemon: the cluster alone stands for its seals.
func (l Lane) String() string {
	if l == SealsOf(l.Cluster) || l == (Lane{}) {
		return l.Cluster
	}
	return l.Cluster + " (" + l.Action + ")"
}

// Intent is a decision to act that waits for its plan.
type Intent struct {
	ID       string
	Alert    alert.Key // that was decided about; not kept
	Cluster  string
	Action   escalation.Action
	Severity int
	Created  time.Time
	Detail   string // the decision and its evidence, as JSON
	Sum      string // see Summed
}

// NewIntent makes the intent of a decision about an alert. The same alert always has the same one.
func NewIntent(about alert.Key, cluster string, trigger Trigger, created time.Time) (Intent, error) {
	detail, err := trigger.Detail()
	if err != nil {
		return Intent{}, err
	}
	return Intent{
		ID: "int-" + about.String()[:32], Alert: about, Cluster: cluster, Action: trigger.Decision.Action,
		Severity: trigger.Decision.Severity, Created: created, Detail: detail,
	}.Summed(), nil
}

// Raised gives the intent an id of its own, for an alert that has led to a lower act before.
func (n Intent) Raised() Intent {
	n.ID += "-" + n.Action.String()
	return n.Summed()
}

// NewApproved makes the intent of a response that people have approved. The same approval always has the same one.
func NewApproved(approval, cluster string, trigger Trigger, created time.Time) (Intent, error) {
	detail, err := trigger.Detail()
	if err != nil {
		return Intent{}, err
	}
	return Intent{
		ID: "int-" + approval, Cluster: cluster, Action: trigger.Decision.Asks, Severity: trigger.Decision.Severity, Created: created, Detail: detail,
	}.Summed(), nil
}

// Plan is what is done about an intent, as it is kept.
type Plan struct {
	ID       string
	Intent   string
	Cluster  string
	Action   escalation.Action
	State    string // PlanRunning, or how it ended
	Started  time.Time
	Deadline time.Time
	Ended    time.Time
	Reopened time.Time // when the cluster was first met serving again; zero: it was not yet
	Detail   string    // its Work as JSON
	Sum      string    // see Summed

	Commanded bool // a person has ordered it
}

// States of a plan.
const (
	PlanRunning = "running"
	PlanClosed  = "closed" // every node is proved to be sealed or stopped; with another action: all of it is proved
	PlanFound   = "found"  // the same, before any order left: it takes nothing off the budget
	PlanPartly  = "partly" // some node is not, or cannot be asked
	PlanFailed  = "failed" // no order can have left, and no node is sealed: it takes nothing off the budget

	PlanCancelled = "cancelled" // a guard or a person has stopped it before any order left: it takes nothing off the budget
)

// Reasons why a plan was not begun.
const (
	RefusedRunning = "a plan for the cluster is already running"
	RefusedBudget  = "the cluster's budget is used up"
)

// errChanged says that a row is not as this package has written it. Nothing is sent because of such a row.
var errChanged = errors.New("it was changed in the store since it was written: its hash is another one")

// Summed returns the intent with the hash over all that a response rests on. It finds what was damaged or changed by
// hand, and a text that belongs to another row. It is no signature: whoever may write the store can write a hash, too.
func (i Intent) Summed() Intent {
	i.Sum = sumOf("intent", i.ID, i.Cluster, i.Action.String(), strconv.Itoa(i.Severity), stamp(i.Created), i.Detail)
	return i
}

// Summed returns the plan with its hash, as that of an intent.
func (p Plan) Summed() Plan {
	p.Sum = sumOf("plan", p.ID, p.Intent, p.Cluster, p.Action.String(), stamp(p.Started), stamp(p.Deadline), p.Detail)
	return p
}

func sumOf(parts ...string) string {
	h := sha256.New()
	for _, part := range parts {
		fmt.Fprintf(h, "%d:%s", len(part), part)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// stamp is a time as exact as it is kept.
func stamp(t time.Time) string { return strconv.FormatInt(t.UnixMilli(), 10) }

package response

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
)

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

func newIntent(n Intent, trigger Trigger, created time.Time) (_ Intent, err error) {
	n.Created = created
	if n.Detail, err = trigger.Detail(); err != nil {
		return Intent{}, err
	}
	return n.Summed(), nil
}

// NewIntent makes the intent of a decision about an alert. The same alert always has the same one.
func NewIntent(about alert.Key, cluster string, t Trigger, created time.Time) (Intent, error) {
	return newIntent(Intent{
		ID: "int-" + about.String()[:32], Alert: about, Cluster: cluster, Action: t.Decision.Action, Severity: t.Decision.Severity,
	}, t, created)
}

// Repeats reports whether the intent asks once more for what a goal had reached.
func (i Intent) Repeats() bool { return strings.HasPrefix(i.ID, againPrefix) }

const againPrefix = "int-again-"

// Raised gives the intent an id of its own, for an alert that has led to a lower act before.
func (i Intent) Raised() Intent {
	i.ID += "-" + i.Action.String()
	return i.Summed()
}

// NewApproved makes the intent of a response that people have approved. The same approval always has the same one.
func NewApproved(approval, cluster string, t Trigger, created time.Time) (Intent, error) {
	return newIntent(Intent{ID: "int-" + approval, Cluster: cluster, Action: t.Decision.Asks, Severity: t.Decision.Severity}, t, created)
}

// NewPlanID is random, so that nobody can guess the plan of an order, and two managers never make the same.
func NewPlanID() string {
	var b [8]byte
	rand.Read(b[:]) // never fails (crypto/rand, since Go 1.24)
	return "plan-" + hex.EncodeToString(b[:])
}

// planIDOf names the plan of an intent that names none. Its sum covers a random id, or an alert and its time.
func planIDOf(n Intent) string { return "plan-" + n.Sum[:16] }

// Plan is a Goal as the store keeps it.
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
	Effect   time.Time // when one of its acts was first observed to have had an effect; zero: never, and it costs no budget
	Detail   string    // its Work as JSON
	Sum      string    // see Summed

	Commanded bool // a person has ordered it, or it repeats another one
	Released  bool // a person has ended the watch over its seal
}

// States of a plan.
const (
	PlanRunning = "running"
	PlanClosed  = "closed" // every node is proved to be sealed or stopped; with another action: all of it is proved
	PlanFound   = "found"  // the same, before any order left
	PlanPartly  = "partly" // some node is not, or cannot be asked
	PlanFailed  = "failed" // no order can have left, and no node is sealed

	PlanCancelled = "cancelled" // a guard or a person has stopped it before any order left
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

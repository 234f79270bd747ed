// Package approval asks people whether a response may be carried out. An approval is bound to exactly what was shown,
// waits until its deadline, and has one outcome. It must never send anything: an approved response becomes an intent,
// and package response asks all guards again before it acts.
package approval

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/response"
)

// State is how an approval stands. Only one that waits changes.
type State string

// The states.
const (
	Waiting  State = event.ApprovalWaiting
	Approved State = event.ApprovalApproved
	Denied   State = event.ApprovalDenied
	Lapsed   State = event.ApprovalLapsed // nobody has answered in time
	Replaced State = "replaced"           // the plan is another one now: another approval asks about that
	Settled  State = "settled"            // the same response was approved because of somebody else
	Moot     State = "moot"               // somebody has sealed the cluster meanwhile
)

// Approval is a question to people.
type Approval struct {
	ID       string            `json:"id"`
	Proposal response.Proposal `json:"plan"`
	State    State             `json:"state"`
	Asked    time.Time         `json:"asked"`
	Deadline time.Time         `json:"deadline"`
	Ended    time.Time         `json:"ended,omitzero"`
	Needed   int               `json:"needed"`             // people who have to say yes
	AskedBy  *Person           `json:"asked_by,omitempty"` // nil: a rule asks
	Answers  []Answer          `json:"answers,omitempty"`
	Unread   bool              `json:"unread,omitempty"` // newer alerts are unread, and may show a seal since
	Trigger  response.Trigger  `json:"-"`
}

// Person is somebody as he is told of, and as he is told from others.
type Person struct {
	access.Person
	Name string `json:"name"`
}

// Answer is what one person has said.
type Answer struct {
	By  Person    `json:"by"`
	Yes bool      `json:"yes"`
	Why string    `json:"why,omitempty"`
	At  time.Time `json:"at"`

	Basis *access.Basis `json:"basis,omitempty"` // nil in what 0.2.0 stored
}

// Terms are what the configuration says of approvals.
type Terms struct {
	Needed int           // people who have to say yes
	Within time.Duration // which they have to do
}

// New asks about the response to a trigger.
func New(target response.Target, trigger response.Trigger, terms Terms, now time.Time) Approval {
	proposal := response.Propose(target, trigger.Decision.Asks, trigger)
	return Approval{
		ID: idOf(proposal, now), Proposal: proposal, State: Waiting, Asked: now, Deadline: now.Add(terms.Within), Needed: terms.Needed, Trigger: trigger,
	}
}

// AskedAgain is the question that follows an approved revocation which was not sent, because its blast radius has grown. It has the
// same terms, and no answers.
func (a Approval) AskedAgain(o response.Outgrown) Approval {
	trigger := a.triggerAt(o.At)
	trigger.Made, trigger.Shared = o.Radius.Tokens, o.Radius.Shared
	terms := Terms{Needed: a.Needed, Within: a.Deadline.Sub(a.Asked)}
	again := New(response.Target{Name: a.Proposal.Cluster}, trigger, terms, o.At) // a revocation names no node
	again.AskedBy = a.AskedBy
	return again
}

// Question is the approval as later decisions see it.
func (a Approval) Question() escalation.Question {
	q := escalation.Question{ID: a.ID, Action: a.Proposal.Action, Subject: a.Proposal.Subject, Seen: a.Trigger.Evidence.Time(), Until: a.Deadline}
	if q.Action == escalation.Revoke {
		q.Token = a.Trigger.Whom.Token()
	}
	if a.State == Denied {
		q.Denied = a.Ended
	}
	return q
}

// Under returns the approval with what the state of its cluster says about unread alerts.
func (a Approval) Under(state escalation.State) Approval {
	a.Unread = state.UnreadAfter(a.Trigger.Evidence.Time())
	return a
}

// Settles says whether a yes also answers another question about the same act and cluster. Only a seal stops everybody.
// While unread alerts may still cancel it, a question about newer evidence keeps waiting.
func (a Approval) Settles(other Approval) bool {
	newer := other.Trigger.Evidence.Time().After(a.Trigger.Evidence.Time())
	return a.Proposal.Action == escalation.Seal && (!a.Unread || !newer)
}

// moot says whether the approval asks for a seal that has happened since the evidence, or since the question.
func (a Approval) moot(closed escalation.Closure) bool {
	return a.Proposal.Action == escalation.Seal && (closed.After(a.Trigger.Evidence.Time()) || closed.At.After(a.Asked))
}

// Detail is the approval as the store keeps it, with the trigger.
func (a Approval) Detail() (string, error) {
	text, err := json.Marshal(kept{a, a.Trigger})
	if err != nil {
		return "", fmt.Errorf("encode approval %s: %w", a.ID, err)
	}
	return string(text), nil
}

// Parse reads a detail.
func Parse(detail string) (Approval, error) {
	var k kept
	if err := json.Unmarshal([]byte(detail), &k); err != nil {
		return Approval{}, fmt.Errorf("read an approval: %w", err)
	}
	k.Approval.Trigger = k.Trigger
	return k.Approval, nil
}

type kept struct {
	Approval
	Trigger response.Trigger `json:"trigger"`
}

// Prefix is how the id of each approval begins.
const Prefix = "apr-"

// idOf is another one for each plan and each time that it is asked about, so that an answer is to what was shown.
func idOf(p response.Proposal, asked time.Time) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", p.Hash(), asked.UnixMilli()))
	return Prefix + hex.EncodeToString(sum[:6])
}

// Why an answer is not taken.
var (
	ErrUnknown  = errors.New("no approval has this id; to list pending ones, run enrich approvals")
	ErrOver     = errors.New("this approval is no longer pending")
	ErrAnswered = errors.New("you have already voted: a different approver is required")
	ErrOwn      = errors.New("you cannot approve your own request")
	ErrNameless = errors.New("this takes different people, and the daemon cannot see which one you are: log in as yourself, and use sudo if you have to be root")
	ErrHalted   = errors.New("all responses are halted, so nothing would follow; the approval still waits. To approve it, first run enrich resume")
	ErrReplaced = errors.New("the response is not what you were shown: the configuration of the cluster has changed, or more tokens would end")
)

// answer is the approval with one more answer. Any no ends it, also from somebody who has said yes before. A yes
// does when enough people have said it.
func (a Approval) answer(said Answer) (Approval, error) {
	if a.State != Waiting {
		return a, fmt.Errorf("%w: %s", ErrOver, a.outcome())
	}
	if said.Yes && !said.By.Known && (a.Needed > 1 || a.AskedBy != nil) {
		return a, ErrNameless
	}
	if said.Yes && slices.ContainsFunc(a.Answers, func(before Answer) bool { return before.By.Is(said.By.Person) }) {
		return a, ErrAnswered
	}
	if said.Yes && slices.ContainsFunc(a.Answers, func(before Answer) bool { return !before.By.Differs(said.By.Person) }) {
		return a, ErrNameless // an account and a Unix user, which may be one person
	}
	if said.Yes && a.AskedBy != nil && !said.By.Differs(a.AskedBy.Person) {
		return a, ErrOwn
	}
	a.Answers = append(slices.Clone(a.Answers), said)
	switch {
	case !said.Yes:
		a.State = Denied
	case len(a.Answers) >= a.Needed:
		a.State = Approved
	}
	if a.State != Waiting {
		a.Ended = said.At
	}
	return a, nil
}

// withoutLapsedVotes drops the votes of people who have lost the right to approve.
func (a Approval) withoutLapsedVotes(roster *access.Roster) Approval {
	if roster == nil || a.State != Waiting {
		return a
	}
	a.Answers = slices.DeleteFunc(slices.Clone(a.Answers), func(vote Answer) bool {
		if vote.Basis == nil {
			vote.Basis = new(roster.WidestBasis(vote.By.Person))
		}
		return !roster.StillMay(access.Approving(a.Proposal.Action), vote.By.Person, *vote.Basis, vote.At)
	})
	return a
}

// outcome says how an approval has ended.
func (a Approval) outcome() string {
	at := a.Ended.UTC().Format("15:04:05 UTC")
	if n := len(a.Answers); n > 0 && (a.State == Approved || a.State == Denied) {
		return fmt.Sprintf("%s at %s by %s", a.State, at, a.Answers[n-1].By.Name)
	}
	switch a.State {
	case Lapsed:
		return "it expired at " + at
	case Replaced:
		if a.Proposal.Action == escalation.Revoke {
			return "the blast radius or the configuration has changed"
		}
		return "the configuration has changed, and another approval has taken its place"
	case Moot:
		return "the cluster has been sealed meanwhile"
	case Settled:
		return "the same response was approved at " + at + " for another actor"
	default:
		return "it is " + string(a.State)
	}
}

// triggerAt is the trigger when the approval ends. The time that people took does not make the alert older.
func (a Approval) triggerAt(end time.Time) response.Trigger {
	trigger := a.Trigger
	trigger.Evidence.WaitedMS += end.Sub(a.Asked).Milliseconds()
	return trigger
}

// intent is the response that people have approved.
func (a Approval) intent() (response.Intent, error) {
	trigger := a.triggerAt(a.Ended)
	consent := response.Consent{Approval: a.ID, Proposal: a.Proposal.Hash()}
	for _, answer := range a.Answers {
		consent.By = append(consent.By, answer.By.Name)
	}
	trigger.Consent, trigger.Plan = &consent, response.NewPlanID()
	return response.NewApproved(a.ID, a.Proposal.Cluster, trigger, a.Ended)
}

// Event tells how the approval stands. instead names the one whose place it takes, if there is one.
func (a Approval) Event(instead string) (event.Message, error) {
	p := a.Proposal
	q := event.Question{
		Approval: event.Approval{
			ID: a.ID, Action: p.Action.String(), State: string(a.State), Needed: a.Needed, Made: p.Made, Plan: p.Hash(),
		},
		Act: p.Action, Until: a.Deadline, AlertID: p.AlertID, Agent: a.Trigger.Agent, Cluster: p.Cluster, Incident: p.Incident,
		Deed: p.Deed, Rule: p.Rule, Instead: instead, Unread: a.Unread,
	}
	for _, node := range p.Nodes {
		q.Nodes = append(q.Nodes, NodeText(node))
	}
	for _, answer := range a.Answers {
		said := ": no"
		if answer.Yes {
			said = ": yes"
		}
		q.Answers = append(q.Answers, answer.By.Name+said)
		q.By, q.Why = answer.By.Name, answer.Why
	}
	return event.MessageFor(event.Analysisd, event.Asked(q))
}

// NodeText names a node and how it would be closed.
func NodeText(node response.ProposedNode) string {
	if node.Ways() == "" {
		return node.Name + ": has no agent"
	}
	return node.Name + ": " + node.Ways()
}

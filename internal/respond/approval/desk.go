package approval

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// Store keeps approvals.
type Store interface {
	// WaitingApprovals gives those that wait, the oldest first.
	WaitingApprovals(ctx context.Context) ([]Approval, error)
	// ChangeApproval lets change decide about an approval, and keeps what it says, in one transaction in which nobody
	// else changes anything. An error of change is returned, and then nothing was written. The error is ErrUnknown
	// where there is no such approval.
	ChangeApproval(ctx context.Context, id string, change func(Approval) (Change, error)) error
}

// Change is what follows from an answer, or from a deadline. The zero value changes nothing.
type Change struct {
	At       time.Time
	Approval *Approval        // as it is now
	Instead  *Approval        // that takes its place
	Intent   *response.Intent // the response that was approved; see Approval.Settles for the others that wait
	Events   []event.Message
}

// Config is what a Desk works with.
type Config struct {
	Store   Store
	Targets []response.Target
	Terms   func(escalation.Action) Terms
	// ClusterState says when a cluster was last sealed, and whether alerts are unread.
	ClusterState func(ctx context.Context, cluster string) (escalation.State, error)
	Halted       func() bool // nothing is carried out now; nil: never
	// Roster says who may approve now. A vote counts only while its person may. nil: votes are not checked again.
	Roster func(ctx context.Context) (*access.Roster, error)
	// Trace finds what a revocation would end now. nil: the blast radius is not checked again.
	Trace func(context.Context, lineage.Suspicion) (lineage.Part, error)

	Now    func() time.Time
	Report report.Func
	// Changed is called after something was kept: there are events to send, and there may be an intent.
	Changed func()
}

// Desk is where people answer.
type Desk struct{ Config }

// NewDesk returns a desk. Run ends what nobody answers.
func NewDesk(cfg Config) *Desk {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Halted == nil {
		cfg.Halted = func() bool { return false }
	}
	if cfg.Roster == nil {
		cfg.Roster = func(context.Context) (*access.Roster, error) { return nil, nil }
	}
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	if cfg.Changed == nil {
		cfg.Changed = func() {}
	}
	return &Desk{cfg}
}

// maxWhy is how much of a reason is kept, in bytes.
const maxWhy = 500

// Answer takes somebody's answer, and returns the approval as it is then. Where the plan has changed, that is the one
// that asks about the new plan, and the error is ErrReplaced.
func (d *Desk) Answer(ctx context.Context, who access.Principal, id string, yes bool, why string) (now Approval, err error) {
	said := Answer{By: Person{who.Person, who.Name}, Yes: yes, Why: display.Visible(display.Clip(why, maxWhy)), At: d.Now()}
	states, err := d.states(ctx)
	if err != nil {
		return Approval{}, err
	}
	said.Basis = &who.Basis
	said.Basis.Admin = who.Admin
	roster, err := d.Roster(ctx)
	if err != nil {
		return Approval{}, err
	}
	radius, err := d.radiusOf(ctx, id)
	if err != nil {
		return Approval{}, err
	}
	var refused error // though something was kept
	err = d.Store.ChangeApproval(ctx, id, func(a Approval) (Change, error) {
		a = a.Under(states[a.Proposal.Cluster]).withoutLapsedVotes(roster)
		now, refused = a, nil
		if err := who.Check(access.Approving(a.Proposal.Action)); err != nil {
			return Change{}, err
		}
		change, err := d.overtaken(a, states[a.Proposal.Cluster], radius, said.At)
		if !yes && change.Approval != nil && change.Approval.State == Replaced {
			change = Change{} // whoever refuses one plan is not asked about the next
		}
		switch {
		case err != nil:
			return Change{}, err
		case change.Instead != nil:
			now, refused = *change.Instead, ErrReplaced
			return change, nil
		case change.Approval != nil:
			now, refused = *change.Approval, fmt.Errorf("%w: %s", ErrOver, change.Approval.outcome())
			return change, nil
		}
		if yes && a.State == Waiting && d.Halted() {
			return Change{}, ErrHalted
		}
		a.Needed = max(a.Needed, d.Terms(a.Proposal.Action).Needed) // a reload can ask for more people
		if now, err = a.answer(said); err != nil {
			return Change{}, err
		}
		return d.changeOf(now, said.At)
	})
	if err != nil {
		if !errors.Is(err, ErrUnknown) {
			d.Report(Answered{now.ID, now.Proposal.Cluster, now.State, said.By.Name, yes, err})
		}
		return now, err
	}
	d.Report(Answered{now.ID, now.Proposal.Cluster, now.State, said.By.Name, yes, refused})
	d.Changed()
	return now, refused
}

// states reads how each cluster stands. That reads the store, so it comes before a transaction.
func (d *Desk) states(ctx context.Context) (map[string]escalation.State, error) {
	states := make(map[string]escalation.State, len(d.Targets))
	for _, target := range d.Targets {
		state, err := d.ClusterState(ctx, target.Name)
		if err != nil {
			return nil, fmt.Errorf("read the state of cluster %s: %w", target.Name, err)
		}
		states[target.Name] = state
	}
	return states, nil
}

// radiusOf is the present blast radius of a revocation that waits for an answer. It reads the store, as states does.
func (d *Desk) radiusOf(ctx context.Context, id string) (lineage.Radius, error) {
	waiting, err := d.Store.WaitingApprovals(ctx)
	i := slices.IndexFunc(waiting, func(a Approval) bool { return a.ID == id && a.Proposal.Action == escalation.Revoke })
	if i < 0 || d.Trace == nil {
		return lineage.Radius{}, err
	}
	suspicion := waiting[i].Trigger.Suspicion(waiting[i].Proposal.Cluster, escalation.Revoke)
	part, err := d.Trace(ctx, suspicion)
	return part.Radius(suspicion.Token), err
}

// changeOf is the change to an approval that has got an answer, with its event, and the response if it is approved.
func (d *Desk) changeOf(a Approval, at time.Time) (Change, error) {
	message, err := a.Event("")
	if err != nil {
		return Change{}, err
	}
	change := Change{At: at, Approval: &a, Events: []event.Message{message}}
	if a.State == Approved {
		intent, err := a.intent()
		if err != nil {
			return Change{}, err
		}
		change.Intent = &intent
	}
	return change, nil
}

// overtaken is the change to an approval that has waited too long, whose cluster is sealed, or whose plan would be
// another one now. It is the zero value for any other one. What the attacker himself has added to the radius changes no plan, or he
// could put the response off for ever.
func (d *Desk) overtaken(a Approval, state escalation.State, radius lineage.Radius, now time.Time) (Change, error) {
	if a.State != Waiting {
		return Change{}, nil
	}
	if a.moot(state.Closed) {
		a.State, a.Ended = Moot, now
		return Change{At: now, Approval: &a}, nil
	}
	if !now.Before(a.Deadline) {
		a.State, a.Ended = Lapsed, a.Deadline
		return d.changeOf(a, now)
	}
	at := slices.IndexFunc(d.Targets, func(t response.Target) bool { return t.Name == a.Proposal.Cluster })
	if at < 0 { // it left the configuration, and nobody can respond
		a.State, a.Ended = Replaced, now
		return Change{At: now, Approval: &a}, nil
	}
	trigger := a.triggerAt(now)
	if radius.Shared > trigger.Shared {
		trigger.Made, trigger.Shared = radius.Tokens, radius.Shared
	}
	fresh := New(d.Targets[at], trigger, d.Terms(a.Proposal.Action), now).Under(state)
	if fresh.Proposal.Hash() == a.Proposal.Hash() && trigger.Shared == a.Trigger.Shared {
		return Change{}, nil
	}
	fresh.AskedBy = a.AskedBy
	message, err := fresh.Event(a.ID)
	if err != nil {
		return Change{}, err
	}
	a.State, a.Ended = Replaced, now
	return Change{At: now, Approval: &a, Instead: &fresh, Events: []event.Message{message}}, nil
}

// pollEvery is how often it is looked for approvals whose time is over.
const pollEvery = time.Second

// Run ends approvals that nobody answers in time, and asks anew where a new configuration changes the plan, until ctx
// ends.
func (d *Desk) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := d.reviewWaiting(ctx); err != nil && ctx.Err() == nil {
			d.Report(report.Failure("response: approvals cannot be read or changed; the daemon tries again", err, nil))
		}
		wait.For(ctx, pollEvery)
	}
	return nil
}

func (d *Desk) reviewWaiting(ctx context.Context) error {
	waiting, err := d.Store.WaitingApprovals(ctx)
	if err != nil || len(waiting) == 0 {
		return err
	}
	states, err := d.states(ctx)
	if err != nil {
		return err
	}
	for _, a := range waiting {
		if change, failed := d.overtaken(a, states[a.Proposal.Cluster], lineage.Radius{}, d.Now()); failed != nil || change.Approval == nil {
			err = errors.Join(err, failed)
			continue
		}
		now := a
		failed := d.Store.ChangeApproval(ctx, a.ID, func(a Approval) (Change, error) { // somebody may have answered since
			change, err := d.overtaken(a, states[a.Proposal.Cluster], lineage.Radius{}, d.Now())
			if change.Approval != nil {
				now = *change.Approval
			}
			return change, err
		})
		if err = errors.Join(err, failed); failed == nil && now.State != Waiting {
			d.Report(Answered{Approval: now.ID, Cluster: now.Proposal.Cluster, State: now.State})
			d.Changed()
		}
	}
	return err
}

// Waiting gives the approvals that wait for an answer.
func (d *Desk) Waiting(ctx context.Context) ([]Approval, error) {
	states, err := d.states(ctx)
	if err != nil {
		return nil, err
	}
	roster, err := d.Roster(ctx)
	if err != nil {
		return nil, err
	}
	waiting, err := d.Store.WaitingApprovals(ctx)
	for i, a := range waiting {
		waiting[i] = a.Under(states[a.Proposal.Cluster]).withoutLapsedVotes(roster)
	}
	return waiting, err
}

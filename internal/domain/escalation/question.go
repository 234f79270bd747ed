package escalation

import (
	"fmt"
	"time"
)

// Question is an act that people were asked to approve.
type Question struct {
	ID      string
	Action  Action
	Subject string
	Token   string    `json:",omitempty"` // that would be revoked; empty for other acts
	Seen    time.Time `json:",omitzero"`  // the time of the evidence
	Until   time.Time // they can answer until then
	Denied  time.Time // when somebody said no; zero: it waits
}

// DenialHolds is for how long nobody is asked again because of a subject, once somebody has said no. He knew what he
// did, and an attacker must not be able to wear people down.
const DenialHolds = time.Hour

// How many questions about one act may wait for a cluster. Whoever makes others trip rules could drown the one question
// that matters.
const (
	// mostAlike bounds those about a seal, where the first ones are as good a reason, and those about one actor's
	// tokens.
	mostAlike = 5
	// mostQuestions bounds those about all actors. A yes about one of them does not stop another.
	mostQuestions = 25
)

// asksPeople reports whether an act is held back by nothing but that people have to approve it, so that they are asked.
func (in Input) asksPeople(action Action, held []Held) bool {
	_, asks := in.State.Approve[action]
	return asks && len(held) == 1 && held[0].Guard == mode && in.notAsked(action) == ""
}

// notAsked says why people are not asked about an act; empty: they are.
func (in Input) notAsked(action Action) string {
	if why := in.State.undone(action); why != "" {
		return "no approval was requested, because " + why
	}
	if in.State.NoCarrier && action == Seal {
		return "no approval was requested, because no agent can be reached: wazuh.api has no addresses"
	}
	waiting, alike := 0, 0
	for _, q := range in.State.Questions {
		switch {
		case q.Action != action:
		case !q.Seen.IsZero() && in.State.Closed.After(q.Seen): // what happens after a seal is a new attack
		case !q.Denied.IsZero():
			if q.Subject == in.Seen.Subject && in.Now.Sub(q.Denied).Abs() < DenialHolds {
				return fmt.Sprintf("an approver rejected it at %s (approval %s)", stamp(q.Denied), q.ID)
			}
		case !in.Now.Before(q.Until):
		case q.Subject == in.Seen.Subject && (q.Token == "" || q.Token == tokenOf(in)):
			return fmt.Sprintf("the request expires at %s (approval %s)", stamp(q.Until), q.ID)
		default:
			waiting++
			if action == Seal || q.Subject == in.Seen.Subject {
				alike++
			}
		}
	}
	if alike >= mostAlike || waiting >= mostQuestions {
		return fmt.Sprintf("%d approvals are already pending for this cluster", waiting)
	}
	return ""
}

// Package access says who may do what through the daemon's control socket, and who counts as one and the same person.
// It is pure. It must never look anybody up: names were made numbers when the configuration was read.
package access

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/unixhttp"
)

// Right is something that a person may do.
type Right string

// The rights that are granted by name. Approving and Look are the other ones.
const (
	Halt    Right = "halt"
	Resume  Right = "resume"
	Silence Right = "silence"
	Close   Right = "close"
	Seal    Right = "seal"
	Revoke  Right = "revoke"
	Drill   Right = "drill"
)

// Look is the right to see how the daemon stands and what waits for an answer. Whoever has any right has this one.
const Look Right = "look"

// Rights are those that are granted by name.
func Rights() []Right { return []Right{Halt, Resume, Silence, Close, Seal, Revoke, Drill} }

// Approving is the right to say yes or no to an act.
func Approving(act escalation.Action) Right { return Right("approve " + act.String()) }

// Ordering is the right to order an act, without any rule that asks for it. Whoever may revoke tokens may disable
// entities.
func Ordering(act escalation.Action) Right {
	if act == escalation.Disable {
		return Revoke
	}
	return Right(act.String())
}

// Grant is what one user, or everybody in one group, may do.
type Grant struct {
	ID      uint32 // of the user or the group
	Group   bool
	May     []Right
	Approve escalation.Action // the highest act that they may approve; anything below Revoke: none
}

// Table is what the configuration grants. The empty table grants nothing, which leaves root.
type Table []Grant

// Nobody is the user whom the kernel names where it cannot tell who it is, as one of another user namespace
// (user_namespaces(7)). He never has a right.
const Nobody = 65534

// Check says whether somebody may do something; the error is a *Refused. Rights go by the user as whom the process
// runs: root may do everything.
func (t Table) Check(who unixhttp.Peer, right Right) error {
	if who.UID == 0 {
		return nil
	}
	for _, grant := range t {
		if grant.isFor(who) && grant.allows(right) {
			return nil
		}
	}
	return &Refused{who.UID, right}
}

func (g Grant) isFor(who unixhttp.Peer) bool {
	if who.UID == Nobody {
		return false
	}
	if g.Group {
		return slices.Contains(who.Groups, g.ID)
	}
	return g.ID == who.UID
}

func (g Grant) allows(right Right) bool {
	if right == Look || slices.Contains(g.May, right) {
		return true
	}
	for act := escalation.Revoke; act <= g.Approve; act++ {
		if right == Approving(act) {
			return true
		}
	}
	return false
}

// Refused is that somebody may not do something.
type Refused struct {
	UID   uint32
	Right Right
}

func (r *Refused) Error() string {
	if r.Right == Look {
		return fmt.Sprintf("the daemon answers only root, and those whom access.people in its configuration names: use sudo (you are user id %d)", r.UID)
	}
	return fmt.Sprintf("you (user id %d) may not %s: access.people in the daemon's configuration says who may", r.UID, r.Right)
}

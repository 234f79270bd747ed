// Package access says who may do what, and who counts as one and the same person. It authenticates nobody and looks
// nobody up: a listener does that, and hands on a Principal.
package access

import (
	"custom-vault/internal/domain/escalation"
)

// Right is something that a person may do.
type Right string

// The rights that are granted by name. Approving, Look and Read are the other ones.
const (
	Halt    Right = "halt"
	Resume  Right = "resume"
	Silence Right = "silence"
	Close   Right = "close"
	Seal    Right = "seal"
	Revoke  Right = "revoke"
	Drill   Right = "drill"
	// Secrets is the right to see who uses which secret, and what is unused. It shows paths and names, and no value.
	Secrets Right = "secrets"
	// Invite is the right to give and take access to the console. Whoever has it can become anybody there.
	Invite Right = "invite"
)

// Look is the right to see how the daemon stands and what waits for an answer. Whoever has any right has this one.
const Look Right = "look"

// Read is the right to read incidents, the ledger and explanations. access.people cannot grant it: it goes with read
// access to the store.
const Read Right = "read"

// Accept is the right to arm new responding rules. Only root has it, as only root can change the configuration.
const Accept Right = "accept rules"

// Pin is the right to change which identities a protected name stands for. Only root has it, for the same reason.
const Pin Right = "pin protected names"

// Rights are those that are granted by name.
func Rights() []Right {
	return []Right{Halt, Resume, Silence, Close, Seal, Revoke, Drill, Secrets, Invite}
}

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

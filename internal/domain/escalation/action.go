package escalation

import (
	"fmt"
	"slices"
	"strings"
)

// Action is a rung of the ladder; a higher one is graver.
type Action int

// The ladder.
const (
	Record  Action = iota // keep and count
	Watch                 // raise the subject's weight
	Notify                // an event with a level of its own
	Revoke                // kill the token
	Disable               // disable the entity
	Seal                  // seal the cluster
)

// Drill does all that a seal does, but the seal. It is on no rung: only people ask for it, and it is graver than
// nothing.
const Drill Action = -1

// Follow only looks whether a cluster is sealed that somebody else seals. Nobody asks for it.
const Follow Action = -2

var actionNames = [...]string{"record", "watch", "notify", "revoke", "disable", "seal"}

func (a Action) String() string {
	switch a {
	case Drill:
		return "drill"
	case Follow:
		return "follow"
	default:
	}
	if a < 0 || int(a) >= len(actionNames) {
		return "unknown"
	}
	return actionNames[a]
}

// MarshalText writes the action's name.
func (a Action) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// Choices are the names of the rungs, for whoever has misspelt one.
func (Action) Choices() []string { return slices.Clone(actionNames[:]) }

// ParseAction reads the name of a rung.
func ParseAction(name string) (Action, bool) {
	for i, known := range actionNames {
		if known == name {
			return Action(i), true
		}
	}
	return Record, false
}

// UnmarshalText reads an action's name.
func (a *Action) UnmarshalText(text []byte) error {
	for _, apart := range []Action{Drill, Follow} {
		if string(text) == apart.String() {
			*a = apart
			return nil
		}
	}
	action, ok := ParseAction(string(text))
	if !ok {
		return fmt.Errorf("%q is none of %s", text, strings.Join(actionNames[:], ", "))
	}
	*a = action
	return nil
}

// Package changeset changes things so that it can be undone: files of this host, and what servers keep for us. It
// changes the servers first, writes the new files without names, and then switches all files at once. A journal has the
// old state of each thing before it changes, so another process can go on after a crash, or undo it all.
//
// It must never show a secret, and never overwrite what somebody else has changed since it looked.
package changeset

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"
)

// State is how a thing is. The zero State says that it is not there.
type State struct {
	There bool
	Text  []byte // what a file holds; of other things what describes them
	Attributes
}

// Attributes is what a file or a folder has besides its text.
type Attributes struct {
	Mode fs.FileMode `json:"mode,omitempty"`
	UID  int         `json:"uid,omitempty"`
	GID  int         `json:"gid,omitempty"`
}

func (s State) same(other State) bool {
	return s.There == other.There && s.Attributes == other.Attributes && bytes.Equal(s.Text, other.Text)
}

// trace is what the journal keeps of a state. The text lies in a file of its own, if it is needed again.
type trace struct {
	There bool   `json:"there"`
	Sum   string `json:"sum,omitempty"` // SHA-256 of the text
	Attributes
}

func (s State) trace() trace {
	if !s.There {
		return trace{}
	}
	sum := sha256.Sum256(s.Text)
	return trace{true, hex.EncodeToString(sum[:]), s.Attributes}
}

// Thing is what can be changed.
type Thing interface {
	// Name tells the thing from all others. The journal knows it by its name. That of a file or folder is its absolute
	// path, and no other name begins with a slash.
	Name() string
	// Read returns the state.
	Read(ctx context.Context) (State, error)
	// Write gives the thing a state, in one step. The zero State removes it. What Write has written, Read returns.
	Write(ctx context.Context, state State) error
}

// Piecemeal is a thing that Write makes in several steps, so that a crash can leave a part of it. If it was not there
// before, undoing removes it in whatever state it is.
type Piecemeal interface {
	Thing
	Piecemeal()
}

// Change says what is to become of a thing.
type Change struct {
	Thing Thing
	// Want gives the state that the thing is to have, from the one that it has.
	Want func(now State) (State, error)
	// Finish, if set, puts in what only a server can make, such as a token, before any file is written. It tells made
	// what has come into being by that, so that it can be undone, too.
	Finish func(ctx context.Context, state State, made func(Thing) error) (State, error)

	About string              // what people have to know of it besides; may be empty
	Calls []string            // the requests to servers that make the change
	Hide  func([]byte) []byte // takes out of the text what people must not see; nil: nothing
}

// Exactly is the Want of a thing whose state does not depend on the one that it has.
func Exactly(state State) func(State) (State, error) {
	return func(State) (State, error) { return state, nil }
}

// Step is a change that has to be made.
type Step struct {
	Change
	Before, After State
}

// Plan is what has to be changed, in its order.
type Plan []Step

// Compare looks at all things, and plans to change those that are not as they are wanted. Servers come before files.
func Compare(ctx context.Context, changes []Change) (Plan, error) {
	var plan Plan
	var wrong []error
	for _, change := range changes {
		now, err := change.Thing.Read(ctx)
		var want State
		if err == nil {
			want, err = change.Want(now)
		}
		switch {
		case err != nil:
			wrong = append(wrong, fmt.Errorf("%s: %w", change.Thing.Name(), err))
		case !now.same(want):
			plan = append(plan, Step{change, now, want})
		}
	}
	local := func(step Step) bool { return isLocal(step.Thing.Name()) }
	servers := slices.DeleteFunc(slices.Clone(plan), local)
	return append(servers, slices.DeleteFunc(plan, func(step Step) bool { return !local(step) })...), errors.Join(wrong...)
}

func (p Plan) names() []string {
	names := make([]string, len(p))
	for i, step := range p {
		names[i] = step.Thing.Name()
	}
	return names
}

package changeset

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// undoTime bounds the requests that take changes back. Nothing else interrupts them.
const undoTime = time.Minute

// Left is a thing that could not be given back the state that it had.
type Left struct {
	Thing string
	Why   string
	Copy  string // file with the text that it had; empty: it was not there
}

// FailedError is a run that has come to nothing.
type FailedError struct {
	Thing string // at which it failed; empty: the result was refused
	Err   error
	Left  []Left // what is still changed; all else is as it was
}

func (e *FailedError) Error() string {
	why := e.Err.Error()
	if e.Thing != "" {
		why = e.Thing + ": " + why
	}
	if len(e.Left) == 0 {
		return why + "\nNothing is changed: everything is as it was before"
	}
	return fmt.Sprintf("%s\nEverything is as it was before, but for this:\n%s", why, DescribeLeft(e.Left))
}

func (e *FailedError) Unwrap() error { return e.Err }

// DescribeLeft lists what is left, a line for each.
func DescribeLeft(left []Left) string {
	var lines []string
	for _, l := range left {
		line := fmt.Sprintf("  %s: %s", l.Thing, l.Why)
		if l.Copy != "" {
			line += "; how it was: " + l.Copy
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// Do makes all changes of a plan, or none: if one fails, if check refuses the result, or if ctx ends before the files
// are switched, it takes the others back, and the error is a *FailedError. What an interrupted run has changed belongs
// to this one: it is checked and taken back with the rest. told hears of each step that was done.
//
// The end of ctx cancels no request, because nobody would know its result. So things and check need deadlines of their
// own.
func (j *Journal) Do(ctx context.Context, plan Plan, check func(context.Context) error, onStep func(Step)) error {
	if len(plan) == 0 && j.unfinished().ended {
		return nil
	}
	if len(plan) > 0 {
		if err := j.write(entry{Begin: plan.names()}); err != nil {
			return err
		}
	}
	things := make(map[string]Thing)
	if at, err := j.apply(ctx, plan, things, onStep); err != nil {
		return j.giveUp(ctx, at, err, things)
	}
	if err := check(context.WithoutCancel(ctx)); err != nil {
		return j.giveUp(ctx, "", err, things)
	}
	return j.write(entry{End: true})
}

// ErrInterrupted says that a run was told to stop before it had switched the files.
var ErrInterrupted = errors.New("interrupted")

// apply changes the servers, and then switches the files. It returns the name of the thing that failed.
func (j *Journal) apply(ctx context.Context, plan Plan, things map[string]Thing, onStep func(Step)) (string, error) {
	steady := context.WithoutCancel(ctx)
	var files batch
	defer files.close()
	var local Plan
	for _, step := range plan {
		if ctx.Err() != nil {
			return "", ErrInterrupted
		}
		after, err := j.prepare(steady, step, things)
		switch {
		case err != nil:
		case isLocal(step.Thing.Name()):
			local, err = append(local, step), files.add(step.Thing, after)
		default:
			if err = step.Thing.Write(steady, after); err == nil {
				onStep(step)
			}
		}
		if err != nil {
			return step.Thing.Name(), err
		}
	}
	for _, step := range local { // a server may have taken long since prepare looked
		if err := step.unchanged(steady); err != nil {
			return step.Thing.Name(), err
		}
	}
	if ctx.Err() != nil {
		return "", ErrInterrupted
	}
	failed := files.commit(steady)
	for _, step := range local {
		if err := failed[step.Thing.Name()]; err != nil {
			return step.Thing.Name(), err
		}
		onStep(step)
	}
	return "", nil
}

// unchanged refuses a thing that is no longer as the plan has shown it.
func (s Step) unchanged(ctx context.Context) error {
	now, err := s.Thing.Read(ctx)
	if err == nil && !now.same(s.Before) {
		return errors.New("it was changed meanwhile: run this again")
	}
	return err
}

// prepare notes a change in the journal, and returns the state to write. It adds what it touches to things.
func (j *Journal) prepare(ctx context.Context, step Step, things map[string]Thing) (State, error) {
	err := step.unchanged(ctx)
	if err != nil {
		return State{}, err
	}
	after := step.After
	if step.Finish != nil {
		after, err = step.Finish(ctx, after, func(made Thing) error {
			things[made.Name()] = made
			state, err := made.Read(ctx)
			return errors.Join(err, j.note(made.Name(), State{}, state))
		})
		if err != nil {
			return State{}, err
		}
	}
	things[step.Thing.Name()] = step.Thing
	return after, j.note(step.Thing.Name(), step.Before, after)
}

// giveUp takes back what the run has changed, and the interrupted one before it.
func (j *Journal) giveUp(ctx context.Context, at string, why error, things map[string]Thing) error {
	notes := j.unfinished().notes
	err := &FailedError{Thing: at, Err: why, Left: j.restore(ctx, notes, func(name string) (Thing, error) {
		if thing, known := things[name]; known {
			return thing, nil
		}
		return nil, errors.New("an interrupted run has changed it, and this one cannot reach it")
	})}
	if len(err.Left) == 0 && j.count() == len(notes) {
		return errors.Join(err, j.forget())
	}
	return errors.Join(err, j.write(entry{End: true}))
}

// Undo takes back everything that was ever changed, the last first. What is left is still changed, and the journal
// still knows it: the next Undo tries it again.
func (j *Journal) Undo(ctx context.Context, open Opener) ([]Left, error) {
	var notes []note
	for _, r := range j.runs {
		notes = append(notes, r.notes...)
	}
	if len(notes) == 0 {
		return nil, j.forget()
	}
	if err := j.write(entry{Begin: j.Changed(), Undo: true}); err != nil {
		return nil, err
	}
	if left := j.restore(ctx, notes, open); len(left) > 0 {
		return left, j.write(entry{End: true})
	}
	return nil, j.forget()
}

// restore gives each thing the state that its first note has kept, in the reverse order of these notes. It switches the
// files together, at the end.
func (j *Journal) restore(ctx context.Context, notes []note, open Opener) []Left {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTime)
	defer cancel()
	var names []string
	history := make(map[string][]note)
	for _, n := range notes {
		if history[n.Thing] == nil {
			names = append(names, n.Thing)
		}
		history[n.Thing] = append(history[n.Thing], n)
	}
	var files batch
	defer files.close()
	failed := make(map[string]error)
	for _, name := range slices.Backward(names) {
		if !isLocal(name) {
			failed[name] = j.putBack(ctx, history[name], open, func(thing Thing, state State) error { return thing.Write(ctx, state) })
		}
	}
	for _, name := range slices.Backward(names) {
		if isLocal(name) {
			failed[name] = j.putBack(ctx, history[name], open, files.add)
		}
	}
	maps.Copy(failed, files.commit(ctx))
	var left []Left
	for _, name := range slices.Backward(names) {
		if why := failed[name]; why != nil {
			l := Left{Thing: name, Why: why.Error()}
			if backup := history[name][0].Backup; backup != "" {
				l.Copy = filepath.Join(j.dir, backups, backup)
			}
			left = append(left, l)
		}
	}
	return left
}

// errForeign says that a thing is neither as it was before, nor as it was made.
var errForeign = errors.New("it was changed outside setup since, so it is kept")

// putBack takes back the changes of one thing, as far as nobody else has changed it in between.
func (j *Journal) putBack(ctx context.Context, history []note, open Opener, write func(Thing, State) error) error {
	first := history[0]
	thing, err := first.open(open)
	if err != nil {
		return err
	}
	now, err := thing.Read(ctx)
	if err != nil || now.trace() == first.Before { // it never came to the change, or an earlier undo was here
		return err
	}
	if _, is := thing.(Piecemeal); is && !first.Before.There {
		return write(thing, State{})
	}
	back := now
	for _, n := range slices.Backward(history) {
		if back.trace() != n.After {
			continue
		}
		if back, err = j.before(n); err != nil {
			return err
		}
	}
	if !back.same(now) {
		err = write(thing, back)
	}
	if err == nil && back.trace() != first.Before {
		return errForeign
	}
	return err
}

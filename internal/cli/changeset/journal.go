package changeset

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"custom-vault/internal/platform/smallfile"
)

// The files of a journal's folder.
const (
	journalFile = "journal"
	lockFile    = "lock"
	backups     = "backup"
)

// Journal knows how everything was before it was changed. Its folder belongs to root alone, since root writes what
// stands there back into its place.
type Journal struct {
	dir  string
	lock *os.File
	file *os.File // opened for appending
	runs []run
}

// run is what one process has changed, or has taken back.
type run struct {
	undo  bool
	plan  []string // names of the things
	notes []note
	ended bool
}

// note is written before a thing is changed.
type note struct {
	Thing  string `json:"thing"`
	Before trace  `json:"before"`
	After  trace  `json:"after"`
	Backup string `json:"backup,omitempty"` // file with the text of before
}

// entry is a line of the journal: a run begins, a thing is about to be changed, or the run has ended.
type entry struct {
	Begin []string `json:"begin,omitempty"`
	Undo  bool     `json:"undo,omitempty"`
	Note  *note    `json:"change,omitempty"`
	End   bool     `json:"end,omitempty"`
}

// ErrBusy says that another process uses the journal.
var ErrBusy = errors.New("another process is making changes: wait for it to finish")

// Open opens the journal in a folder, and makes the folder if it is not there. Nobody else can open it until Close.
func Open(dir string) (_ *Journal, err error) {
	if err := os.MkdirAll(filepath.Join(dir, backups), 0o700); err != nil {
		return nil, err
	}
	if err := guarded(dir); err != nil {
		return nil, err
	}
	j := &Journal{dir: dir}
	defer func() {
		if err != nil {
			err = errors.Join(err, j.Close())
		}
	}()
	if j.lock, err = os.OpenFile(filepath.Join(dir, lockFile), os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return nil, err
	}
	switch err := syscall.Flock(int(j.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
	case errors.Is(err, syscall.EWOULDBLOCK):
		return nil, ErrBusy
	case err != nil:
		return nil, err
	}
	return j, j.read()
}

// guarded refuses a folder in which somebody else could have put what is to be restored.
func guarded(dir string) error {
	info, err := os.Lstat(dir)
	if err != nil {
		return err
	}
	attributes, err := attributesOf(info)
	if err != nil {
		return err
	}
	if attributes.UID != os.Geteuid() || !info.IsDir() || info.Mode().Perm()&0o022 != 0 {
		return fmt.Errorf("%s has mode %04o and belongs to user id %d: others could change what is restored from there; move it away", dir, info.Mode().Perm(), attributes.UID)
	}
	return nil
}

// read reads the journal, and cuts off the line in which a process was killed: what it announces did not happen.
func (j *Journal) read() (err error) {
	path := filepath.Join(j.dir, journalFile)
	if j.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND|syscall.O_NOFOLLOW, 0o600); err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	whole := text[:bytes.LastIndexByte(text, '\n')+1]
	if len(whole) < len(text) {
		if err := j.file.Truncate(int64(len(whole))); err != nil {
			return err
		}
	}
	if err := j.parse(text); err != nil {
		return err
	}
	return errors.Join(j.sweep(), syncFolder(j.dir), syncFolder(filepath.Dir(j.dir)))
}

// parse takes the whole lines of a journal.
func (j *Journal) parse(text []byte) error {
	path, lines := filepath.Join(j.dir, journalFile), bytes.Split(text, []byte("\n"))
	for number, line := range lines[:len(lines)-1] {
		if len(line) == 0 {
			continue
		}
		var e entry
		if err := json.Unmarshal(line, &e); err != nil || !j.take(e) {
			return fmt.Errorf("%s is damaged in line %d: what was changed is not known any more; the files of before are in %s", path, number+1, filepath.Join(j.dir, backups))
		}
	}
	return nil
}

// take adds an entry to what is known, and says whether it can stand there.
func (j *Journal) take(e entry) bool {
	if len(e.Begin) > 0 {
		j.runs = append(j.runs, run{undo: e.Undo, plan: e.Begin})
		return true
	}
	if len(j.runs) == 0 {
		return false
	}
	last := &j.runs[len(j.runs)-1]
	if e.Note != nil {
		last.notes = append(last.notes, *e.Note)
	}
	last.ended = last.ended || e.End
	return e.Note != nil || e.End
}

// unfinished is what runs have done since the last one that came to its end, as one run. Whoever goes on after an undo
// does not go on with the undo.
func (j *Journal) unfinished() run {
	all := run{ended: true}
	for _, r := range j.runs {
		if r.ended || all.ended || r.undo != all.undo {
			all = r
			continue
		}
		all.notes = slices.Concat(all.notes, r.notes)
		more := slices.DeleteFunc(slices.Clone(r.plan), func(name string) bool { return slices.Contains(all.plan, name) })
		all.plan = slices.Concat(all.plan, more)
	}
	return all
}

// sweep removes the file that a killed process has left half written.
func (j *Journal) sweep() error {
	for _, n := range j.unfinished().notes {
		if file, ok := n.local().(File); ok {
			if err := file.sweep(); err != nil {
				return err
			}
		}
	}
	return nil
}

// local is the file or folder that a note is about, or nil.
func (n note) local() Thing {
	switch {
	case !isLocal(n.Thing):
		return nil
	case (n.Before.Mode | n.After.Mode).IsDir():
		return Folder(n.Thing)
	}
	return File(n.Thing)
}

// Close lets others open the journal.
func (j *Journal) Close() error {
	var err error
	if j.lock != nil { // closing is not enough: a child has a copy of the descriptor between fork and exec
		err = syscall.Flock(int(j.lock.Fd()), syscall.LOCK_UN)
	}
	for _, file := range []*os.File{j.file, j.lock} {
		if file != nil {
			err = errors.Join(err, file.Close())
		}
	}
	return err
}

// write adds an entry, which is on the disk when write returns.
func (j *Journal) write(e entry) error {
	line, err := json.Marshal(e)
	if err == nil {
		_, err = j.file.Write(append(line, '\n'))
	}
	if err = errors.Join(err, j.file.Sync()); err != nil {
		return fmt.Errorf("write into the journal of changes: %w", err)
	}
	if !j.take(e) {
		return errors.New("the journal of changes has no run that this could belong to")
	}
	return nil
}

// note keeps how a thing is, before it is changed.
func (j *Journal) note(name string, before, after State) error {
	n := note{Thing: name, Before: before.trace(), After: after.trace()}
	if before.There && !before.Mode.IsDir() {
		n.Backup = fmt.Sprintf("%04d-%s", j.count(), filepath.Base(filepath.Clean(name)))
		if err := smallfile.Replace(filepath.Join(j.dir, backups, n.Backup), before.Text); err != nil {
			return fmt.Errorf("keep how it was before: %w", err)
		}
	}
	return j.write(entry{Note: &n})
}

func (j *Journal) count() int {
	count := 0
	for _, r := range j.runs {
		count += len(r.notes)
	}
	return count
}

// before is the state that a note has kept.
func (j *Journal) before(n note) (State, error) {
	state := State{There: n.Before.There, Attributes: n.Before.Attributes}
	if n.Backup == "" {
		return state, nil
	}
	text, err := os.ReadFile(filepath.Join(j.dir, backups, n.Backup))
	if state.Text = text; err == nil && state.trace().Sum != n.Before.Sum {
		err = fmt.Errorf("the copy of before, %s, is damaged", filepath.Join(j.dir, backups, n.Backup))
	}
	return state, err
}

// forget empties the journal, once everything is as it was.
func (j *Journal) forget() error {
	if err := errors.Join(j.file.Truncate(0), j.file.Sync()); err != nil {
		return err
	}
	j.runs = nil
	entries, err := os.ReadDir(filepath.Join(j.dir, backups))
	for _, e := range entries {
		err = errors.Join(err, os.Remove(filepath.Join(j.dir, backups, e.Name())))
	}
	return err
}

// Changed are the names of the things that Undo would take back.
func (j *Journal) Changed() []string {
	var names []string
	for _, r := range j.runs {
		for _, n := range r.notes {
			names = append(names, n.Thing)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Opener finds a thing by its name, where that is no file or folder.
type Opener func(name string) (Thing, error)

func (n note) open(open Opener) (Thing, error) {
	if local := n.local(); local != nil {
		return local, nil
	}
	return open(n.Thing)
}

// Interrupted is a run that did not come to its end. Each thing is as it was before, or as the run wanted it.
type Interrupted struct {
	Undo      bool // it was taking changes back
	Done, Not []string
}

// Files counts the files and folders that the run has switched, and those that it has not.
func (i Interrupted) Files() (done, not int) {
	count := func(names []string) int {
		return len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isLocal(name) }))
	}
	return count(i.Done), count(i.Not)
}

// Peek is Interrupted for a process that only reads, and reaches no server. The run may still be going on.
func Peek(ctx context.Context, dir string) (Interrupted, bool) {
	j := &Journal{dir: dir}
	text, err := os.ReadFile(filepath.Join(dir, journalFile))
	if err != nil || guarded(dir) != nil || j.parse(text) != nil {
		return Interrupted{}, false
	}
	return j.Interrupted(ctx, func(string) (Thing, error) { return nil, errors.ErrUnsupported })
}

// Interrupted tells of the last run, if it did not come to its end.
func (j *Journal) Interrupted(ctx context.Context, open Opener) (Interrupted, bool) {
	last := j.unfinished()
	if last.ended {
		return Interrupted{}, false
	}
	lastRun := Interrupted{Undo: last.undo}
	for _, name := range last.plan {
		if j.done(ctx, last, name, open) {
			lastRun.Done = append(lastRun.Done, name)
		} else {
			lastRun.Not = append(lastRun.Not, name)
		}
	}
	return lastRun, true
}

// done reports whether a run has changed a thing. Of what cannot be read now, it goes by the notes: whatever follows
// the note of a server's thing was done after the change.
func (j *Journal) done(ctx context.Context, r run, name string, open Opener) bool {
	if r.undo {
		return j.restored(ctx, name, open)
	}
	for at, n := range slices.Backward(r.notes) {
		if n.Thing != name {
			continue
		}
		now, err := n.read(ctx, open)
		return err == nil && now.trace() == n.After || err != nil && !isLocal(name) && at < len(r.notes)-1
	}
	return false
}

// restored reports whether a thing is known to be as it was before everything.
func (j *Journal) restored(ctx context.Context, name string, open Opener) bool {
	for _, r := range j.runs {
		for _, n := range r.notes {
			if n.Thing == name {
				now, err := n.read(ctx, open)
				return err == nil && now.trace() == n.Before
			}
		}
	}
	return false
}

// read returns the present state of a note's thing.
func (n note) read(ctx context.Context, open Opener) (State, error) {
	thing, err := n.open(open)
	if err != nil {
		return State{}, err
	}
	return thing.Read(ctx)
}

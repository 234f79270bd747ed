package setup

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/platform/wait"
)

// DefaultBackups is the folder with the journal, unless a flag names another one.
const DefaultBackups = "/var/backups/custom-vault"

// Empty files beside the journal, which tell the next run how this one has ended.
const (
	restartDue = "unfinished" // all changes are made, and the restart is neither done nor declined
	takenBack  = "taken-back" // the run was interrupted, and has taken its changes back
)

func (s *Setup) mark(name string) error {
	return os.WriteFile(filepath.Join(s.Backups, name), nil, 0o600)
}

func (s *Setup) marked(name string) bool { return exists(filepath.Join(s.Backups, name)) }

func (s *Setup) unmark(name string) error { return os.RemoveAll(filepath.Join(s.Backups, name)) }

// Unfinished says which state holds after a run that has left work to do. It is empty if there is none, and changes
// nothing.
func Unfinished(ctx context.Context, backups string) string {
	run, interrupted := changeset.Peek(ctx, backups)
	if !interrupted {
		if exists(filepath.Join(backups, restartDue)) {
			return "enrich setup made all changes, and did not get through the restart: the files are " + inNewState
		}
		return ""
	}
	what := "enrich setup has not finished: "
	changed, old := run.Files()
	if run.Undo {
		what, changed, old = "enrich setup --undo has not finished: ", old, changed
	}
	switch {
	case changed == 0:
		return what + "the files are " + inOldState + ", and Vault and the Wazuh API may have some of the changes"
	case old > 0:
		return what + "it ended while it switched the files, so " + inMixedState
	case run.Undo:
		return what + "the files are " + inNewState + ", and Vault and the Wazuh API may lack some of the changes"
	}
	return what + "the files are " + inNewState + ", and Wazuh has not checked them"
}

const (
	inOldState      = "in the old state"
	inNewState      = "in the new state"
	inMixedState    = "some are old and some are new"
	undoneHeading   = "As before enrich setup"
	nothingToChange = "Nothing has to be changed."
	noEarlierChange = "No earlier run of enrich setup has left a change here."
)

// printEarlier says which state an earlier run has left, and reports whether its changes are half made.
func (s *Setup) printEarlier(ctx context.Context, journal *changeset.Journal) bool {
	switch state := Unfinished(ctx, s.Backups); {
	case state != "":
		s.say("An earlier run of %s.", state)
	case s.marked(takenBack):
		s.say("An earlier run of enrich setup was interrupted, and took its changes back: everything is %s.", inOldState)
	case len(journal.Changed()) == 0:
		s.say(noEarlierChange)
	}
	run, interrupted := journal.Interrupted(ctx, s.open)
	done, not := "changed", "as before"
	if run.Undo {
		done, not = "as before", "still changed"
	}
	for _, name := range run.Done {
		s.say("  %s: %s", name, done)
	}
	for _, name := range run.Not {
		s.say("  %s: %s", name, not)
	}
	return interrupted
}

// openJournal waits for the worker of a killed run, which may be in the middle of a restart.
func (s *Setup) openJournal(ctx context.Context) (*changeset.Journal, error) {
	journal, err := changeset.Open(s.Backups)
	if errors.Is(err, changeset.ErrBusy) {
		s.say("Another enrich setup is still running. This one waits for it.")
	}
	for end := time.Now().Add(restartTime); errors.Is(err, changeset.ErrBusy) && time.Now().Before(end); {
		if wait.For(ctx, 50*time.Millisecond); ctx.Err() != nil {
			return nil, ended(ctx, err)
		}
		journal, err = changeset.Open(s.Backups)
	}
	return journal, err
}

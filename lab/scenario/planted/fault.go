package planted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/lab/testbed/pause"
)

// Remedy is how a fault is mended.
type Remedy string

// The remedies.
const (
	Hand    Remedy = "" // no command on the manager can; the printed one shows what is wrong
	Command Remedy = "the printed command"
	Editor  Remedy = "the editor that the printed command opens" // the lab's editor undoes the change in that file
)

func (r Remedy) String() string { return cmp.Or(string(r), "hand") }

// Fault is one way in which an installation breaks.
type Fault struct {
	Code  string // that enrich check has to name first
	What  string // is planted, for people
	Plant func(ctx context.Context, s *Stage) error
	// Below are codes that have to stand below it.
	Below []string
	// By says what mends it.
	By Remedy
	// Canary says that the check needs --canary to find it.
	Canary bool
	// Paste is what a person pastes into the command.
	Paste func(s *Stage) string
	// Undo undoes what is no file. After a command it runs only once the check is green.
	Undo func(ctx context.Context, s *Stage) error
	// Reload says that the fault changed the configuration in a way that stays, so the daemon has to read it in the
	// end.
	Reload bool
	// Root says that only root can plant it.
	Root bool
	// Stale says that the manager was not restarted since.
	Stale bool
}

// Result is what became of one fault.
type Result struct {
	Fault
	Report  Report
	Ran     string // the command that was run
	Skipped string
	Err     error
}

// patience is how long a fault may need to be over: the daemon looks at its token's file every five seconds.
const patience = 60 * time.Second

// Play plants a fault, has it found, and mends it. After an error the stage is of no further use.
func (s *Stage) Play(ctx context.Context, f Fault) Result {
	result := Result{Fault: f}
	if f.Root && os.Geteuid() != 0 {
		result.Skipped = "only root can plant it"
		return result
	}
	result.Err = s.play(ctx, f, &result)
	return result
}

func (s *Stage) play(ctx context.Context, f Fault, result *Result) (err error) {
	if err := f.Plant(ctx, s); err != nil {
		return fmt.Errorf("plant it: %w", err)
	}
	if !f.Stale {
		if err := s.markRunning(); err != nil {
			return err
		}
	}
	if result.Report, err = s.await(ctx, f, func(r Report) bool { return f.firstIn(r) == nil }); err != nil {
		return err
	}
	if err := f.firstIn(result.Report); err != nil {
		return err
	}
	if f.By == Hand {
		err = s.undo(ctx, f)
	} else {
		first := result.Report.find(f.Code)
		paste := ""
		if f.Paste != nil {
			paste = f.Paste(s)
		}
		result.Ran = strings.ReplaceAll(first.Run, s.Path(), "")
		if opens := strings.Contains(first.Run, "${EDITOR"); opens != (f.By == Editor) {
			return fmt.Errorf("%q is not %s", first.Run, f.By)
		}
		if _, err = s.Command(ctx, first.Run, paste); err == nil && f.Reload {
			err = s.Daemon.Reload(ctx)
		}
	}
	if err != nil {
		return fmt.Errorf("mend it: %w", err)
	}
	after, err := s.await(ctx, f, func(r Report) bool { return r.Healthy && len(r.Unseen) == 0 && r.find(f.Code) == nil })
	if err == nil && (!after.Healthy || len(after.Unseen) > 0 || after.find(f.Code) != nil) {
		err = fmt.Errorf("it is still there after it was mended: %s%v", outline(after.Faults, ""), after.Unseen)
	}
	if err != nil || f.By == Hand {
		return err
	}
	return s.undo(ctx, f)
}

func (s *Stage) undo(ctx context.Context, f Fault) error {
	err := s.restore()
	if f.Undo != nil {
		err = errors.Join(err, f.Undo(ctx, s))
	}
	return errors.Join(err, s.restartManager(ctx), s.reloadOrRestart(ctx))
}

// await checks again until a report is as it should be, or patience is over. What passes by itself, and what the daemon
// has to notice first, needs a moment.
func (s *Stage) await(ctx context.Context, f Fault, good func(Report) bool) (Report, error) {
	for end := time.Now().Add(patience); ; {
		report, err := s.Check(ctx, f.Canary)
		if err != nil || good(report) || time.Now().After(end) || !pause.For(ctx, 200*time.Millisecond) {
			return report, err
		}
	}
}

// firstIn says what is wrong with a report about this fault: it has to be the first one, and nothing grave may stand
// beside it.
func (f Fault) firstIn(r Report) error {
	first := r.find(f.Code)
	if first == nil {
		return fmt.Errorf("it is not found; there is:\n%s", outline(r.Faults, ""))
	}
	if grave := r.Grave(); len(grave) > 0 && grave[0].Code != f.Code {
		return fmt.Errorf("it does not stand first:\n%s", outline(r.Faults, ""))
	} else if len(grave) > 1 {
		return fmt.Errorf("%s stands beside it, and not below:\n%s", grave[1].Code, outline(r.Faults, ""))
	}
	below := outline(first.Follows, "")
	for _, code := range f.Below {
		if !strings.Contains(below, code+" ") {
			return fmt.Errorf("%s does not stand below it:\n%s", code, outline(r.Faults, ""))
		}
	}
	if first.Run == "" {
		return errors.New("it has no command")
	}
	return nil
}

// find gives a fault at the top of a report.
func (r Report) find(code string) *Found {
	if at := slices.IndexFunc(r.Faults, func(f Found) bool { return f.Code == code }); at >= 0 {
		return &r.Faults[at]
	}
	return nil
}

func outline(faults []Found, indent string) string {
	var out strings.Builder
	for _, f := range faults {
		fmt.Fprintf(&out, "%s%s (%s) %s\n%s", indent, f.Code, f.Severity, f.Text, outline(f.Follows, indent+"  "))
	}
	return out.String()
}

// edit changes a text in a file below the site's folder.
func edit(path, old, fresh string) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error {
		text, err := os.ReadFile(s.Path(path))
		if err != nil {
			return err
		}
		if !strings.Contains(string(text), old) {
			return fmt.Errorf("%s has no %q", path, old)
		}
		return write(path, strings.Replace(string(text), old, fresh, 1))(nil, s) //nolint:staticcheck // it needs no context
	}
}

// write writes a file below the site's folder, with the mode that it has, or 0660.
func write(path, text string) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error {
		mode := os.FileMode(0o660)
		if info, err := os.Stat(s.Path(path)); err == nil {
			mode = info.Mode()
		}
		return errors.Join(os.MkdirAll(filepath.Dir(s.Path(path)), 0o755), os.WriteFile(s.Path(path), []byte(text), mode), os.Chmod(s.Path(path), mode))
	}
}

func chmod(path string, mode os.FileMode) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error { return os.Chmod(s.Path(path), mode) }
}

func remove(path string) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error { return os.RemoveAll(s.Path(path)) }
}

// configure changes the configuration; the daemon is not told.
func configure(changes map[string]any) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error { return s.Configure(changes) }
}

// both plants two things.
func both(plants ...func(context.Context, *Stage) error) func(context.Context, *Stage) error {
	return func(ctx context.Context, s *Stage) error {
		for _, plant := range plants {
			if err := plant(ctx, s); err != nil {
				return err
			}
		}
		return nil
	}
}

// String is the result in a line, with what went wrong below it.
func (r Result) String() string {
	switch {
	case r.Skipped != "":
		return fmt.Sprintf("skipped  %-24s %s (%s)", r.Code, r.What, r.Skipped)
	case r.Err != nil:
		return fmt.Sprintf("FAILED   %-24s %s\n         %s", r.Code, r.What, strings.ReplaceAll(r.Err.Error(), "\n", "\n         "))
	}
	mended := "undone by hand"
	if r.Ran != "" {
		mended = r.Ran
	}
	return fmt.Sprintf("ok       %-24s %s\n         %s", r.Code, r.What, mended)
}

// Table lists the faults in Markdown, for README.md.
func Table(faults []Fault) string {
	var out strings.Builder
	out.WriteString("| planted | the check names first | mended by |\n|---|---|---|\n")
	for _, f := range faults {
		what := strings.NewReplacer("<", "`<", ">", ">`").Replace(f.What)
		if f.Root {
			what += " (needs root)"
		}
		if f.Canary {
			what += " (`--canary`)"
		}
		fmt.Fprintf(&out, "| %s | [%s](../../../docs/faults.md#%[2]s) | %s |\n", what, f.Code, f.By)
	}
	return out.String()
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"custom-vault/lab/testbed/scratch"
)

// Two users of the manager who are nobody else: the one may approve a seal, the other one may nothing.
const (
	onCall   = 64401
	stranger = 64402
)

// hall is a folder that every user can enter, with the daemon's control socket and a program to ask it by. The demo's
// own folder may lie in a home that others cannot enter.
type hall struct{ *scratch.Folder }

func newHall() (*hall, error) {
	folder, err := scratch.New("/tmp")
	if err != nil {
		return nil, err
	}
	return &hall{folder}, os.Chmod(folder.Path(), 0o711)
}

func (h *hall) socket() string { return filepath.Join(h.Path(), "control.sock") }

func (h *hall) program() string { return filepath.Join(h.Path(), "enrich") }

// access is the section of the configuration that lets people approve.
func access() string {
	return fmt.Sprintf("access:\n  people: [{user: \"%d\", approve: seal}]\n", onCall)
}

// enrichAs runs a command as another user, who can read neither the configuration nor the store.
func (s *stage) enrichAs(ctx context.Context, uid uint32, args ...string) (code int, said string, err error) {
	cmd := exec.CommandContext(ctx, s.hall.program(), append(args, "--socket", s.hall.socket())...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
	text, err := cmd.CombinedOutput()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		err = nil
	}
	return cmd.ProcessState.ExitCode(), strings.TrimSpace(string(text)), err
}

// approve plays the person whom the daemon asks. proceed is false where this process cannot be another user.
func (s *stage) approve(ctx context.Context, tell *teller, watch *watcher) (proceed bool, err error) {
	if err := watch.until(ctx, "the question whether to seal", func(w *watcher) bool { return w.approval != "" }); err != nil {
		return false, err
	}
	if orders := s.orders(); len(orders) > 0 {
		return false, fmt.Errorf("nobody has approved it, yet the API was asked for active responses: %q", orders)
	}
	if os.Geteuid() != 0 {
		tell.tell(KindDecision, "It waits for a person. The demo ends here, since only root can run a command as another user: sudo make demo MODE=approve")
		return false, nil
	}
	program, err := os.ReadFile(s.Enrich())
	if err == nil {
		err = scratch.WriteProgram(s.hall.program(), program, 0o755)
	}
	if err != nil {
		return false, err
	}
	for _, step := range []struct {
		uid  uint32
		args []string
		code int
	}{
		{stranger, []string{"approve", watch.approval}, 6},
		{onCall, []string{"approvals"}, 0},
		{onCall, []string{"approve", watch.approval, "--why", "this is no job of ours"}, 0},
		{onCall, []string{"approve", watch.approval}, 7},
	} {
		code, said, err := s.enrichAs(ctx, step.uid, step.args...)
		if err != nil || code != step.code {
			return false, fmt.Errorf("user %d runs enrich %s: exit code %d, want %d: %w\n%s", step.uid, strings.Join(step.args, " "), code, step.code, err, said)
		}
		tell.tell(KindDecision, "user %d runs enrich %s (exit code %d):\n%s", step.uid, strings.Join(step.args, " "), code, said)
	}
	return true, nil
}

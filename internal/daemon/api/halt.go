package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/halt"
)

// ErrConfig says that the configuration cannot be read, and so not where the halt file is.
var ErrConfig = errors.New("to halt all responses without the configuration, make the file that decide.halt_file names: touch " +
	"/etc/custom-vault/halt")

// ErrHaltUnshared says that only this manager is halted.
var ErrHaltUnshared = exit.With(exit.Unproved, errors.New("only this manager is halted, and the others may still respond: the database "+
	"does not have the halt yet. Run enrich halt on the leading manager"))

// ErrHaltInFile says that the halt file was made without the daemon, so the caller has to tell the other managers.
var ErrHaltInFile = errors.New("the halt file counts only on this manager so far")

// Halt stops all responses, and says what was done. Where the daemon does not answer, the halt file does it.
func (c *Client) Halt(ctx context.Context, why string) (said service.Said, err error) {
	h, err := Halt.Call(ctx, c, service.Reason{Why: why})
	place := ""
	if err != nil {
		if err := c.byHand(err); err != nil {
			return said, err
		}
		place = c.cfg.Decide.HaltFile
		if h.Changed, err = halt.Begin(place, why, time.Now()); err != nil {
			return said, err
		}
	}
	switch {
	case h.Unshared:
		return said, ErrHaltUnshared
	case place != "" && c.cfg.Store.URL != "":
		return said, ErrHaltInFile
	case !h.Changed && place != "":
		return service.Said{Text: "all responses were halted before: " + place + " is there"}, nil
	case !h.Changed:
		return service.Said{Text: "all responses were halted before"}, nil
	case place != "":
		return service.Said{Text: "custom-vault seals and revokes nothing from now on, until you run enrich resume (" + place + ")"}, nil
	}
	return service.Said{Text: "custom-vault seals and revokes nothing from now on, until you run enrich resume"}, nil
}

// Resume lets responses go out again.
func (c *Client) Resume(ctx context.Context, why string) (said service.Said, err error) {
	if c.broken == nil && c.cfg.Store.URL != "" {
		return c.resumeAll(ctx, why)
	}
	h, err := Resume.Call(ctx, c, service.Reason{Why: why})
	if err != nil || h.Left != "" {
		if err != nil {
			if err := c.byHand(err); err != nil {
				return said, err
			}
		}
		ended, err := halt.End(c.haltFiles(h.Left)...)
		if err != nil {
			return said, fmt.Errorf("responses are still stopped: %w", err)
		}
		h.Changed = h.Changed || ended
	}
	return resumed(h.Changed), nil
}

func resumed(changed bool) service.Said {
	if !changed {
		return service.Said{Text: "nothing was halted"}
	}
	return service.Said{Text: "custom-vault may respond again, as the configuration allows"}
}

// resumeAll is Resume with several managers. Only the leader can end their halt, and each halt file has to go where it is.
func (c *Client) resumeAll(ctx context.Context, why string) (said service.Said, err error) {
	ended, _ := halt.End(c.cfg.Decide.HaltFile) // the leader names a file that is left
	h, err := Resume.Call(ctx, c, service.Reason{Why: why})
	switch {
	case errors.Is(err, ErrNoLeader), errors.Is(err, ErrNotRunning):
		if _, left := halt.End(c.cfg.HaltFiles()...); left == nil {
			return said, fmt.Errorf("enrich seal and revoke work on this manager now, but a halt of all managers comes back until "+
				"enrich resume has reached their leader: %w", err)
		}
		fallthrough
	case err != nil:
		return said, fmt.Errorf("responses may still be stopped: %w", err)
	case len(h.Managers) > 0:
		return said, fmt.Errorf("%w: responses are still stopped by a halt file: run enrich resume as root on %s", service.ErrHeld,
			strings.Join(h.Managers, ", "))
	}
	return resumed(ended || h.Changed), nil
}

// byHand says why the halt files cannot be used in place of a daemon that gave an error; nil: they can.
func (c *Client) byHand(err error) error {
	switch {
	case errors.Is(err, ErrNotPermitted):
		return err
	case c.broken != nil:
		return fmt.Errorf("%w\n\n%w", c.broken, ErrConfig)
	}
	return nil
}

// haltFiles are the one that the daemon has left, or all.
func (c *Client) haltFiles(left string) []string {
	if left != "" {
		return []string{left}
	}
	return c.cfg.HaltFiles()
}

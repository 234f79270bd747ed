package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"custom-vault/internal/respond/halt"
)

// ErrConfig says that the configuration cannot be read, and so not where the halt file is.
var ErrConfig = errors.New("to halt all responses without the configuration, make the file that decide.halt_file names: touch /etc/custom-vault/halt")

// Halt stops all responses, and says what was done. Where the daemon does not answer, the halt file does it.
func (f *Finder) Halt(ctx context.Context, why string) (said Said, err error) {
	h, err := f.askToHalt(ctx, true, why)
	place := ""
	if err != nil {
		if err := f.byHand(err); err != nil {
			return said, err
		}
		place = f.cfg.Decide.HaltFile
		if h.Changed, err = halt.Begin(place, why, time.Now()); err != nil {
			return said, err
		}
	}
	switch {
	case !h.Changed && place != "":
		return Said{"all responses were halted before: " + place + " is there"}, nil
	case !h.Changed:
		return Said{"all responses were halted before"}, nil
	case place != "":
		return Said{"custom-vault seals and revokes nothing from now on, until you run enrich resume (" + place + ")"}, nil
	}
	return Said{"custom-vault seals and revokes nothing from now on, until you run enrich resume"}, nil
}

// Resume lets responses go out again.
func (f *Finder) Resume(ctx context.Context, why string) (said Said, err error) {
	h, err := f.askToHalt(ctx, false, why)
	if err != nil || h.Left != "" {
		if err != nil {
			if err := f.byHand(err); err != nil {
				return said, err
			}
		}
		ended, err := halt.End(f.haltFiles(h.Left)...)
		if err != nil {
			return said, fmt.Errorf("responses are still stopped: %w", err)
		}
		h.Changed = h.Changed || ended
	}
	if !h.Changed {
		return Said{"nothing was halted"}, nil
	}
	return Said{"custom-vault may respond again, as the configuration allows"}, nil
}

// Said is what a command has done, in a sentence.
type Said struct {
	Text string `json:"said"`
}

// Write tells it to a person.
func (s Said) Write(w io.Writer, _ time.Time) error {
	_, err := fmt.Fprintln(w, s.Text)
	return err
}

func (f *Finder) askToHalt(ctx context.Context, halted bool, why string) (h Halting, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) (err error) {
		h, err = client.Halt(ctx, halted, why)
		return err
	})
	return h, err
}

// byHand says why the halt files cannot be used in place of a daemon that gave an error; nil: they can.
func (f *Finder) byHand(err error) error {
	switch {
	case errors.Is(err, ErrNotPermitted):
		return err
	case f.broken != nil:
		return fmt.Errorf("%w\n\n%w", f.broken, ErrConfig)
	}
	return nil
}

// haltFiles are the one that the daemon has left, or all.
func (f *Finder) haltFiles(left string) []string {
	if left != "" {
		return []string{left}
	}
	return f.cfg.HaltFiles()
}

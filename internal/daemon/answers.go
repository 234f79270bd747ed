package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Approvals implements api.Service.
func (d *Daemon) Approvals(ctx context.Context) ([]approval.Approval, error) {
	inst := d.monitor.current()
	if inst == nil {
		return nil, api.ErrStarting
	}
	return inst.approvals.Waiting(ctx)
}

// Answer implements api.Service.
func (d *Daemon) Answer(ctx context.Context, who unixhttp.Peer, id string, answer api.Answer) (approval.Approval, error) {
	inst := d.monitor.current()
	if inst == nil {
		return approval.Approval{}, api.ErrStarting
	}
	return inst.approvals.Answer(ctx, who, id, answer.Yes, answer.Why)
}

// Halt implements api.Service. The daemon may not write where people make their halt file, and has one of its own.
func (d *Daemon) Halt(ctx context.Context, who unixhttp.Peer, halted bool, why string) (h api.Halting, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return h, api.ErrStarting
	}
	inst.halting.Lock()
	defer inst.halting.Unlock()
	by, now := access.PersonOf(who).Name(nameOf), time.Now()
	files := inst.cfg.HaltFiles()
	if halted {
		if before, _ := halt.On(files...); before { // where it is not known, one more file does no harm
			return h, nil
		}
		h.Changed, err = halt.Begin(files[len(files)-1], by+": "+why, now)
	} else {
		h.Changed, err = halt.End(files...)
		if err != nil {
			h.Left, err = inst.cfg.Decide.HaltFile, nil
		}
	}
	if err != nil && !h.Changed {
		return h, fmt.Errorf("stop all responses: %w", err)
	}
	if h.Changed {
		err = errors.Join(err, inst.publishHalt(ctx, halted, by, why, now))
	}
	if err != nil { // it is done all the same
		d.log.WithError(err).Error("response: responses were stopped or allowed again, but the event or the entry in the ledger about it is missing")
	}
	return h, nil
}

// publishHalt writes down who has stopped responses, or lets them go out again, and puts the event into the outbox.
func (inst *instance) publishHalt(ctx context.Context, halted bool, by, why string, at time.Time) error {
	e := event.Halted(halted, by, why, at)
	message, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		return err
	}
	entry := ledger.Entry{Kind: ledger.Resumed, At: at, By: by, Text: e.Sentence}
	if halted {
		entry.Kind = ledger.Halted
	}
	if err := inst.store.Commit(ctx, store.Commit{At: at, Events: []event.Message{message}, Entries: []ledger.Entry{entry}}); err != nil {
		return err
	}
	inst.stepWritten()
	return nil
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/exit"
	signing "custom-vault/internal/respond/order"
	"custom-vault/internal/respond/sealer"
)

// carryOn is the command of a process that goes on with the work of another one. Nobody else has a use for it.
const carryOn = "carry-on"

// work is an order that is being carried out.
type work struct {
	Plan    string          `json:"plan"`
	Started time.Time       `json:"started"`
	Ignored int             `json:"ignored"` // arguments of the order
	Targets []sealer.Target `json:"targets"` // without an outcome yet
	// How many nodes have their outcome, and which.
	Closed        int `json:"closed"`
	Misconfigured int `json:"misconfigured"`
	// Locked: descriptor 3 is the lock.
	Locked bool `json:"locked"`

	lock *os.File // keeps other orders away until the nodes of this host have their outcome; can be nil
}

// obey seals, and remembers it. execd runs nothing else until this process ends, so that what takes longer than a
// moment is left to another one. A drill passes the same checks, and remembers nothing.
func (h *host) obey(ctx context.Context, message sealer.Message, admission sealer.Admission) int {
	lock, lockErr := h.lock(admission)
	if errors.Is(lockErr, sealer.ErrBusy) {
		return max(exit.Unproved, h.skip(admission, signing.ReasonBusy, lockErr.Error()))
	}
	w := &work{Plan: admission.Plan, Started: h.started, Ignored: message.Ignored, Targets: h.cfg.Targets(), lock: lock}
	defer w.unlock()
	at, obeyed, err := h.memory.Obeyed(admission.Plan)
	if obeyed {
		return h.skip(admission, signing.ReasonRepeated, "this plan was obeyed before, at "+at.UTC().Format(time.RFC3339))
	}
	if admission.Overtaken {
		h.refuse(signing.ReasonOvertaken, signing.Overtaken)
		return exit.Held
	}
	if admission.Drill {
		return h.drill(ctx)
	}
	if admission.Unsigned != "" {
		defer h.report(sealer.Unsigned, "the order was obeyed although "+admission.Unsigned)
	}
	var code int
	if !h.direct && startedByExecd() && h.cfg.Timeout > sealer.BeginTime {
		code, err = h.hurry(ctx, w, admission.Mark, err)
	} else {
		code, err = w.finish(ctx, h, err)
		err = errors.Join(err, h.advance(admission.Mark))
	}
	return max(code, h.reportMemoryError(errors.Join(lockErr, err)))
}

// lock keeps other orders away. A drill only finds out whether it could.
func (h *host) lock(admission sealer.Admission) (*os.File, error) {
	if admission.Drill {
		return nil, h.memory.Probe()
	}
	return h.memory.Lock()
}

// skip records an order that has nothing to do, such as the slower of two carriers'. It is used up all the same. A drill fails.
func (h *host) skip(admission sealer.Admission, reason signing.Reason, why string) int {
	if admission.Drill {
		return h.reportReadiness([]sealer.Finding{{About: "orders", Verdict: sealer.Bad, Found: why, Code: reason}})
	}
	h.reportReason(sealer.Info, sealer.NoNode, reason, "nothing to do: "+why)
	return h.reportMemoryError(h.advance(admission.Mark))
}

// startedByExecd reports whether this process leads a session, as execd starts programs. People's shells do not.
func startedByExecd() bool {
	session, err := unix.Getsid(0)
	return err == nil && session == os.Getpid()
}

// hurry does what can be done in a moment, and leaves the rest to another process. err is what went wrong with the
// memory before, as in all that follows.
func (h *host) hurry(ctx context.Context, w *work, mark signing.Mark, err error) (int, error) {
	w.Targets = sealer.Begin(ctx, h.cfg, w.reportTo(h.reporter))
	// The mark is kept also where it failed: the manager's next order has another number.
	err = errors.Join(err, h.advance(mark))
	code := exit.Unproved
	if len(w.Targets) == 0 {
		code, err = w.settle(h, err)
		if code != exit.Done || len(h.cfg.Peers) == 0 {
			return code, err
		}
	}
	if w.detach(ctx, h.configFile) != nil {
		return w.finish(ctx, h, err)
	}
	return code, err
}

// finish seals the nodes that have no outcome yet. Then it looks after those of other hosts.
func (w *work) finish(ctx context.Context, h *host, err error) (int, error) {
	sealer.Seal(ctx, h.cfg, w.Targets, w.reportTo(h.reporter))
	code, err := w.settle(h, err)
	if code == exit.Done {
		sealer.SealOthers(ctx, h.cfg, w.reportTo(h.reporter))
	}
	return code, err
}

// settle ends the work on the nodes of this host, which have their outcomes. The next order may come.
func (w *work) settle(h *host, err error) (int, error) {
	defer w.unlock()
	switch {
	case w.Closed == len(h.cfg.Nodes):
		return exit.Done, errors.Join(err, h.memory.Remember(w.Plan))
	case w.Closed > 0:
		return exit.Unproved, err
	case w.Misconfigured > 0:
		return exit.Usage, err
	}
	return exit.Failed, err
}

// unlock lets the next order in. To close the file is not enough: a child has a copy of it between fork and exec.
func (w *work) unlock() {
	if w.lock != nil {
		_ = syscall.Flock(int(w.lock.Fd()), syscall.LOCK_UN) // or the end of the process frees it
	}
	w.dropLock()
}

// dropLock leaves the lock to whoever else has its file.
func (w *work) dropLock() {
	_ = w.lock.Close() // nothing is written to it; it may be closed already
	w.lock = nil
}

// reportTo counts and reports what becomes of the nodes.
func (w *work) reportTo(r *reporter) func(sealer.Outcome) {
	return func(o sealer.Outcome) {
		if o.Closed() {
			w.Closed++
		}
		if o.Misconfigured {
			w.Misconfigured++
		}
		level, text := o.Report()
		if w.Ignored > 0 && o.State != sealer.AtWork {
			text += fmt.Sprintf(" (arguments ignored: %d)", w.Ignored)
		}
		r.reportReason(level, o.Node, o.Code, text)
	}
}

// detach starts a process that goes on with the work. It has a session of its own, and takes the lock over.
func (w *work) detach(ctx context.Context, configFile string) error {
	w.Locked = w.lock != nil
	text, err := json.Marshal(w)
	if err != nil {
		return err
	}
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return err
	}
	defer childIn.Close()
	_, err = stdin.Write(text) // a pipe holds 64 kB, and this is less
	if err = errors.Join(err, stdin.Close()); err != nil {
		return err
	}
	cmd := exec.CommandContext(context.WithoutCancel(ctx), "/proc/self/exe", "-config", configFile, carryOn) // also where the file was replaced meanwhile
	cmd.Stdin, cmd.SysProcAttr = childIn, &syscall.SysProcAttr{Setsid: true}
	if w.Locked {
		cmd.ExtraFiles = []*os.File{w.lock}
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	w.dropLock()
	return cmd.Process.Release()
}

// goOn does what is left of the work that stdin describes.
func goOn(ctx context.Context, configFile string, stdin io.Reader, stderr io.Writer) int {
	r := newReporter(stderr)
	var w work
	err := json.NewDecoder(io.LimitReader(stdin, 64<<10)).Decode(&w)
	if err == nil && w.Plan != sealer.NoPlan && !signing.IsLabel(w.Plan) {
		err = errors.New("it names no plan")
	}
	if err != nil {
		fmt.Fprintf(stderr, "vault-seal: %s goes on with the work of another vault-seal, which stdin has to describe: %v\n", carryOn, err)
		return exit.Usage
	}
	if w.Locked {
		syscall.CloseOnExec(3) // or a Vault that the service starts would hold the lock for good
		w.lock = os.NewFile(3, "lock")
	}
	r.plan, r.started = w.Plan, w.Started
	cfg, err := sealer.LoadConfig(configFile)
	if err != nil {
		r.report(sealer.Error, "not all was sealed: "+err.Error())
		return exit.Usage
	}
	r.file = cfg.ReportFile
	cfg.Timeout = max(cfg.Timeout-time.Since(w.Started), sealer.BeginTime)
	memory, memoryErr := sealer.OpenMemory(cfg.MemoryDir)
	defer func() { _ = memory.Close() }() // nothing is written through it
	code, err := w.finish(ctx, &host{reporter: r, configFile: configFile, cfg: cfg, memory: memory}, memoryErr)
	return max(code, r.reportMemoryError(err))
}

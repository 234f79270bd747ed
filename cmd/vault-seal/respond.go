package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"custom-vault/internal/platform/exit"
	signing "custom-vault/internal/respond/order"
	"custom-vault/internal/respond/sealer"
)

// inputTime is how long execd has to write its line. It writes it at once.
const inputTime = 5 * time.Second

// reporter says how it went.
type reporter struct {
	file     string            // empty: there is none
	also     func(sealer.Line) // can be nil
	name     string            // of this machine
	plan     string
	accessor string // of our token, once Vault has told it
	started  time.Time
	stderr   io.Writer
	failed   bool // a line could not be written
}

func newReporter(stderr io.Writer) *reporter {
	name, err := os.Hostname()
	if err != nil {
		name = "" // the report has a stand-in for it
	}
	return &reporter{file: sealer.DefaultReportFile, name: name, plan: sealer.NoPlan, started: time.Now(), stderr: stderr}
}

// report writes a line about the whole host.
func (r *reporter) report(level sealer.Level, text string) {
	r.reportReason(level, sealer.NoNode, "", text)
}

func (r *reporter) reportReason(level sealer.Level, node string, reason signing.Reason, text string) {
	now := time.Now()
	line := sealer.Line{
		At: now, Host: r.name, Level: level, Text: text, Reason: reason,
		Plan: r.plan, Node: node, Took: now.Sub(r.started), Accessor: r.accessor,
	}
	fmt.Fprintln(r.stderr, line) // a person reads it here; execd has led it to /dev/null
	if r.also != nil {
		r.also(line)
	}
	if r.file == "" {
		return
	}
	if err := sealer.AppendReport(r.file, line); err != nil {
		r.failed = true
		fmt.Fprintf(r.stderr, "vault-seal: this line could not be reported: %v\n", err)
	}
}

// respond obeys one line of stdin. Nothing that goes wrong stays unsaid as long as the report file can be written.
// former says that the configuration lies where the next release does not look. With drill, no line seals.
func respond(ctx context.Context, configFile string, former, drill bool, stdin *os.File, stdout, stderr io.Writer) int {
	r := newReporter(stderr)
	code := handle(ctx, r, configFile, drill, stdin, stdout)
	if former {
		r.report(sealer.Info, "the configuration is still read from "+configFile+": move it to "+sealer.DefaultConfigFile+
			", since the next release does not look there")
	}
	if r.failed && code == exit.Done {
		return exit.Failed
	}
	return code
}

func handle(ctx context.Context, r *reporter, configFile string, drill bool, stdin *os.File, stdout io.Writer) int {
	message, messageErr := readMessage(stdin)
	message.Drill = message.Drill || drill
	cfg, configErr := sealer.LoadConfig(configFile)
	if configErr == nil {
		r.file = cfg.ReportFile
	}
	if messageErr == nil {
		r.plan = message.Plan
	}
	switch {
	case messageErr != nil:
		r.report(sealer.Error, "nothing was sealed: "+messageErr.Error())
		return exit.Failed
	case message.Action == sealer.Undo:
		r.report(sealer.Info, "nothing to do: a seal is not undone by a response that ends")
		return exit.Done
	case message.RollCall:
		r.report(sealer.Info, "roll call: vault-seal is installed")
		return exit.Done
	case configErr != nil:
		r.report(sealer.Error, "nothing was sealed: "+configErr.Error())
		return exit.Usage
	case sealer.HasTimeout() && sealer.CheckKeys(stdin, stdout):
		r.report(sealer.Error, "nothing was sealed: execd has aborted the response: remove its timeout from ossec.conf")
		return exit.Held
	}
	memory, memoryErr := sealer.OpenMemory(cfg.MemoryDir)
	defer func() { _ = memory.Close() }() // nothing is written through it
	h := &host{reporter: r, configFile: configFile, cfg: cfg, memory: memory, advance: memory.Advance}
	last, err := memory.Marks()
	return h.carryOut(ctx, message, sealer.Admit(cfg, message, last, time.Now()), errors.Join(memoryErr, err))
}

// host is what an order is carried out on.
type host struct {
	*reporter
	configFile string
	cfg        sealer.Config
	memory     *sealer.Memory           // nil where it cannot be used
	advance    func(signing.Mark) error // notes how far the host has come on the order's way
	direct     bool                     // the service has taken the order, and not execd
}

// carryOut seals unless the order is refused, or its plan was obeyed before. A memory or a file of keys that fails must
// not keep Vault open: then it is sealed, maybe once more, and said.
func (h *host) carryOut(ctx context.Context, message sealer.Message, admission sealer.Admission, memoryErr error) int {
	h.plan = admission.Plan
	code := exit.Held
	if admission.Refused != "" {
		h.refuse(admission.Reason, admission.Refused)
	} else {
		code = max(h.obey(ctx, message, admission), h.reportMemoryError(memoryErr))
	}
	if admission.Trouble != nil {
		h.report(sealer.Error, "signatures of orders cannot be checked: "+admission.Trouble.Error())
		code = max(code, exit.Failed)
	}
	return code
}

func (r *reporter) refuse(reason signing.Reason, why string) {
	r.reportReason(sealer.Refused, sealer.NoNode, reason, "the order does nothing: "+why)
}

// reportMemoryError says that an order may be obeyed twice.
func (r *reporter) reportMemoryError(err error) int {
	if err == nil {
		return exit.Done
	}
	r.report(sealer.Error, "the same order would be obeyed again: "+err.Error())
	return exit.Failed
}

func readMessage(stdin *os.File) (sealer.Message, error) {
	line, err := sealer.ReadLine(stdin, inputTime)
	if err != nil {
		return sealer.Message{}, err
	}
	return sealer.ParseMessage(line)
}

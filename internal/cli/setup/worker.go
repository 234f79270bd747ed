package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"syscall"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/wazuh/manager"
)

// workerMark is in the environment of the worker.
const workerMark = "CUSTOM_VAULT_SETUP_WORKER"

// Run does the setup, or undoes it, in a second process with the same arguments: the worker. If the first process is
// killed, the worker gets SIGTERM, which has to end ctx. It then goes back to the old state or on to the new one, and
// says which.
func (s *Setup) Run(ctx context.Context, undo bool, stderr io.Writer) error {
	if s.worker = os.Getenv(workerMark) != ""; !s.worker {
		if err := s.checkMode(undo); err != nil {
			return err
		}
	}
	switch {
	case s.Dashboard != "" && undo:
		return exit.With(exit.Usage, errors.New("setup does not undo an import: delete the saved objects whose titles begin with \"Vault:\""))
	case s.Dashboard != "":
		return s.importDashboards(ctx)
	case s.Deploy != "" && undo:
		return exit.With(exit.Usage, errors.New("--deploy only writes a folder, so there is nothing to undo"))
	case s.Deploy != "":
		return s.deploy()
	case s.Image+s.VaultChart+s.StoreURL+s.StoreCA != "" || s.ScaleToZero:
		return exit.With(exit.Usage, errors.New("--image, --vault-chart, --scale-to-zero, --store-url and --store-ca go with --deploy"))
	}
	if !s.worker {
		return s.runWorker(ctx, stderr)
	}
	if err := s.readEnvironment(s.In, os.Getenv); err != nil {
		return exit.With(exit.Usage, err)
	}
	if !slices.Contains(s.Flags, "home") {
		s.Home = manager.Find(s.Home)
	}
	if undo {
		return s.Undo(ctx)
	}
	return s.Do(ctx)
}

func (s *Setup) runWorker(ctx context.Context, stderr io.Writer) error {
	self, err := os.Executable()
	if err != nil { // there is no /proc
		self = os.Args[0]
	}
	runtime.LockOSThread() // Pdeathsig comes when the thread ends that has started the process
	defer runtime.UnlockOSThread()
	worker := exec.CommandContext(ctx, self, os.Args[1:]...)
	worker.Stdin, worker.Stdout, worker.Stderr = s.In, s.Out, stderr
	worker.Env = append(os.Environ(), workerMark+"=1")
	worker.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	worker.Cancel = func() error { return worker.Process.Signal(syscall.SIGTERM) }
	err = worker.Run()
	switch end := worker.ProcessState; {
	case end == nil:
		return ended(ctx, err)
	case end.Success():
		return nil
	case end.Exited():
		return &exit.Error{Code: end.ExitCode()} // the worker has said why
	}
	if state := Unfinished(context.WithoutCancel(ctx), s.Backups); state != "" {
		return fmt.Errorf("%w\n%s. Run it again", err, state)
	}
	return errors.Join(ended(ctx, err), errors.New("no change is half made: run this again"))
}

// detach takes the worker out of its session before the first change. From then on it outlives a signal to the process
// group, a terminal that hangs up, and a reader of its output that has gone.
func (s *Setup) detach() {
	if s.worker {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGPIPE) // Wazuh's daemons would inherit Ignore
		_, _ = syscall.Setsid()                                                 // it fails only if the worker has its session already
	}
}

package service

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"
)

// endTime bounds the wait for the end after SIGTERM. Where something hangs, the daemon ends by itself well before, and
// says so with its exit code.
const endTime = time.Minute

// Daemon is `enrich serve`, run as systemd runs a service of Type=notify. Its methods are for one goroutine at a time.
type Daemon struct {
	// Credential is whom it runs as; nil: as this process. Only root can set it.
	Credential *syscall.Credential

	program, config string
	log             *os.File
	manager         *net.UnixConn // the service manager's end of NOTIFY_SOCKET
	states          chan string   // what the daemon tells there
	listening       sync.WaitGroup

	process *exec.Cmd     // nil while none was started
	ended   chan struct{} // closed when it has been reaped
	from    int64         // where its log begins
}

// NewDaemon makes one that does not run yet. notify is the path of its service manager's socket.
func NewDaemon(program, config, log, notify string) (*Daemon, error) {
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: notify, Net: "unixgram"})
	if err != nil {
		return nil, fmt.Errorf("listen as a service manager: %w", err)
	}
	file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		return nil, errors.Join(err, manager.Close())
	}
	d := &Daemon{program: program, config: config, log: file, manager: manager, states: make(chan string, 64)}
	d.listening.Go(d.listen)
	return d, nil
}

// listen takes what the daemon tells its service manager (sd_notify(3)).
func (d *Daemon) listen() {
	buffer := make([]byte, 4096)
	for {
		n, err := d.manager.Read(buffer)
		if err != nil {
			return
		}
		state, _, _ := strings.Cut(string(buffer[:n]), "\n")
		select {
		case d.states <- state:
		default: // nobody asks
		}
	}
}

// Start starts the daemon and returns when it says that it is ready. It must not run.
func (d *Daemon) Start(ctx context.Context) error {
	info, err := d.log.Stat()
	if err != nil {
		return err
	}
	d.from = info.Size()
	d.forget()
	cmd := exec.Command(d.program, "serve", "--config", d.config)
	cmd.Stderr = d.log
	cmd.Env = []string{"PATH=/usr/bin:/bin", "NOTIFY_SOCKET=" + d.manager.LocalAddr().String()}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Credential: d.Credential}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start enrich serve: %w", err)
	}
	ended := make(chan struct{})
	d.process, d.ended = cmd, ended
	go func() {
		_ = cmd.Wait() // how it ended is in its state
		close(ended)
	}()
	return d.await(ctx, "READY=1")
}

// forget drops what was told and not asked for.
func (d *Daemon) forget() {
	for {
		select {
		case <-d.states:
		default:
			return
		}
	}
}

func (d *Daemon) await(ctx context.Context, want string) error {
	for {
		select {
		case state := <-d.states:
			if state == want {
				return nil
			}
		case <-d.ended:
			return fmt.Errorf("enrich serve ended by itself: %s", d.LastWords())
		case <-ctx.Done():
			return fmt.Errorf("enrich serve does not say %s: %w: %s", want, ctx.Err(), d.LastWords())
		}
	}
}

// Running says whether it was started and has not ended.
func (d *Daemon) Running() bool {
	if d.process == nil {
		return false
	}
	select {
	case <-d.ended:
		return false
	default:
		return true
	}
}

// Stop ends it with SIGTERM. An end that is not in order is an error.
func (d *Daemon) Stop() error {
	if !d.Running() {
		return nil
	}
	if err := d.process.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-d.ended:
	case <-time.After(endTime):
		return errors.Join(fmt.Errorf("enrich serve did not end within %s of SIGTERM", endTime), d.Kill())
	}
	if code := d.process.ProcessState.ExitCode(); code != 0 {
		return fmt.Errorf("enrich serve did not end in order: %s", d.LastWords())
	}
	return nil
}

// Kill ends it with SIGKILL, and returns when it is gone.
func (d *Daemon) Kill() error {
	if !d.Running() {
		return nil
	}
	if err := d.process.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	<-d.ended
	return nil
}

// Signal sends one to the daemon that was started last. Unlike the other methods it may be called beside them.
func (d *Daemon) Signal(signal syscall.Signal) error { return d.process.Process.Signal(signal) }

// Reload sends SIGHUP, and returns when the daemon says that it is done, whether it took the configuration or not.
func (d *Daemon) Reload(ctx context.Context) error {
	d.forget()
	if err := d.process.Process.Signal(syscall.SIGHUP); err != nil {
		return fmt.Errorf("reload enrich serve: %w: %s", err, d.LastWords())
	}
	if err := d.await(ctx, "RELOADING=1"); err != nil {
		return err
	}
	return d.await(ctx, "READY=1")
}

// Log is what it has logged since it was last started.
func (d *Daemon) Log() string {
	info, err := d.log.Stat()
	if err != nil || info.Size() <= d.from {
		return ""
	}
	text := make([]byte, info.Size()-d.from)
	n, _ := d.log.ReadAt(text, d.from) // what can be read is shown
	return string(text[:n])
}

// lastLines is how many lines of the log are its last words; a panic has many.
const lastLines = 12

// LastWords is how it ended, if it has, and the end of its log.
func (d *Daemon) LastWords() string {
	state := "it runs"
	if d.process != nil && !d.Running() {
		state = d.process.ProcessState.String()
	}
	lines := bytes.Split(bytes.TrimSpace([]byte(d.Log())), []byte("\n"))
	return state + ": " + string(bytes.Join(lines[max(0, len(lines)-lastLines):], []byte("\n")))
}

// Close ends the daemon, and listens no more.
func (d *Daemon) Close() error {
	err := errors.Join(d.Stop(), d.manager.Close(), d.log.Close())
	d.listening.Wait()
	return err
}

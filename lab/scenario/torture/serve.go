package torture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/tidwall/gjson"
)

// restartAfter is the pause before a daemon that ended by itself is started again, as systemd does; one that was killed
// is started at once.
const restartAfter = 200 * time.Millisecond

// mostEnds is how often it may end by itself, as it does where the disk is full at its start.
const mostEnds = 60

// endTime bounds the wait for the end after SIGTERM. Where something hangs, the product ends by itself well before, and
// says so with its exit code.
const endTime = time.Minute

// daemon is enrich serve, started again whenever it ends.
type daemon struct {
	command []string // what stands before "serve"
	config  string
	log     *os.File
	bus     *bus

	mu      sync.Mutex
	process *os.Process   // nil while none runs
	gone    chan struct{} // closed when it has been reaped
	killed  bool          // by us
	held    int           // how many want it to stay down
	release chan struct{}
	ended   []end // by itself, when nobody had killed it
	full    bool  // the disk of its store
	starts  int
}

// buildBroken builds test/brokenserve, and returns the command that runs it broken in one way.
func buildBroken(ctx context.Context, repository, way, program string) ([]string, error) {
	program, err := filepath.Abs(program)
	if err != nil {
		return nil, err
	}
	for _, args := range [][]string{{"go", "build", "-trimpath", "-o", program, "./test/brokenserve"}, {program, way}} {
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Dir, cmd.Env = repository, append(os.Environ(), "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("break the product (%s): %w\n%s", way, err, out)
		}
	}
	return []string{program, way}, nil
}

// end is how the daemon ended by itself.
type end struct {
	at    time.Time
	lived time.Duration
	how   string // its exit code or signal
	last  string // what it said last
	full  bool   // there was no room on the disk of its store: it cannot start then, and is started until it can
}

// run keeps it running until ctx ends; then it is told to end, and how it did is returned.
func (d *daemon) run(ctx context.Context) error {
	for {
		if err := d.waitReleased(ctx); err != nil {
			return nil
		}
		said, began, full := &lines{out: d.log, bus: d.bus}, time.Now(), d.isFull()
		cmd, gone, err := d.start(said)
		if err != nil {
			return err
		}
		stopped := make(chan error, 1)
		stop := context.AfterFunc(ctx, func() { stopped <- d.terminate(cmd.Process, gone) })
		err = cmd.Wait()
		close(gone)
		d.mu.Lock()
		d.process = nil
		killed := d.killed
		d.mu.Unlock()
		if !stop() {
			return errors.Join(<-stopped, err)
		}
		if killed {
			continue
		}
		d.mu.Lock()
		d.ended = append(d.ended, end{
			at: time.Now(), lived: time.Since(began), how: cmd.ProcessState.String(), last: said.last(), full: full || d.full,
		})
		n := len(d.ended)
		d.mu.Unlock()
		if n > mostEnds {
			return fmt.Errorf("enrich serve ended by itself %d times, the last time with %s: %s", n, cmd.ProcessState, said.last())
		}
		select {
		case <-ctx.Done():
		case <-time.After(restartAfter):
		}
	}
}

func (d *daemon) start(said *lines) (*exec.Cmd, chan struct{}, error) {
	cmd := exec.Command(d.command[0], slices.Concat(d.command[1:], []string{"serve", "--config", d.config})...)
	cmd.Stderr = said
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := cmd.Start(); err != nil {
		return nil, nil, fmt.Errorf("start enrich serve: %w", err)
	}
	d.process, d.gone, d.killed = cmd.Process, make(chan struct{}), false
	d.starts++
	d.bus.tell(topicSpawned)
	return cmd, d.gone, nil
}

func (d *daemon) terminate(process *os.Process, gone <-chan struct{}) error {
	if err := process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-gone:
		return nil
	case <-time.After(endTime):
		return errors.Join(fmt.Errorf("enrich serve did not end within %s of SIGTERM", endTime), process.Kill())
	}
}

// kill sends SIGKILL and waits until the process is gone. It is false when there was none to be killed.
func (d *daemon) kill() bool {
	d.mu.Lock()
	process, gone := d.process, d.gone
	if process == nil || d.killed {
		d.mu.Unlock()
		return false
	}
	d.killed = true
	err := process.Kill()
	if err != nil {
		d.killed = false
	}
	d.mu.Unlock()
	if err != nil {
		return false
	}
	<-gone
	return true
}

// fill says whether the disk of its store is full.
func (d *daemon) fill(full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = full
}

func (d *daemon) isFull() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.full
}

// end ends it in order, with SIGTERM, as an operator does who restarts it.
func (d *daemon) end() error {
	d.mu.Lock()
	process, gone := d.process, d.gone
	if process == nil || d.killed {
		d.mu.Unlock()
		return nil
	}
	d.killed = true
	d.mu.Unlock()
	return d.terminate(process, gone)
}

// hold keeps it down once it has been killed, until the returned function is called.
func (d *daemon) hold() (release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.held++; d.held == 1 {
		d.release = make(chan struct{})
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.held--; d.held == 0 {
			close(d.release)
		}
	}
}

func (d *daemon) waitReleased(ctx context.Context) error {
	for {
		d.mu.Lock()
		held, release := d.held > 0, d.release
		d.mu.Unlock()
		if !held {
			return ctx.Err()
		}
		select {
		case <-release:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// lines passes the daemon's log on, and tells what it says.
type lines struct {
	out    *os.File
	bus    *bus
	rest   []byte
	newest []string
}

// lastWords is how many lines are kept. An error that ends the daemon is in the last two.
const lastWords = 3

// last is what was said last; only after the process has ended.
func (l *lines) last() string { return strings.Join(l.newest, " | ") }

// topicOf returns the moment that a line of the log stands for, or "".
func topicOf(line gjson.Result) string {
	action := line.Get("action").Str
	switch {
	case line.Get("msg").Str == "serve: following":
		return topicFollowing
	case action == "seal" && line.Get("ordered_by").Exists():
		return topicSealing
	case action == "seal" && line.Get("outcome").Str == "closed":
		return topicSealed
	}
	return ""
}

func (l *lines) Write(p []byte) (int, error) {
	l.rest = append(l.rest, p...)
	for {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if !whole {
			break
		}
		if topic := topicOf(gjson.ParseBytes(line)); topic != "" {
			l.bus.tell(topic)
		}
		l.newest = append(l.newest[max(0, len(l.newest)-lastWords+1):], string(line))
		l.rest = rest
	}
	return l.out.Write(p)
}

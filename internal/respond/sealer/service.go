package sealer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/platform/display"
)

// Service says how the process of a Vault is restarted, stopped, and asked whether it runs. Each is a program with its
// arguments. IsActive ends with 0 where the service runs.
type Service struct {
	Unit     string   `yaml:"unit" doc:"The systemd unit, such as vault. The other keys then follow from it."`
	Restart  []string `yaml:"restart" doc:"A program with its arguments that restarts the service, and ends when it runs again."`
	Stop     []string `yaml:"stop" doc:"One that stops it."`
	IsActive []string `yaml:"is_active" doc:"One that ends with exit code 0 while the service runs."`
}

const (
	// commandTime is how long one of the programs may take. HashiCorp's unit gives Vault 30 s to end.
	commandTime = 40 * time.Second
	// startTime is how long Vault has to answer after it was restarted, and stopTime its port to close after it was
	// stopped.
	startTime = 10 * time.Second
	stopTime  = 2 * time.Second
)

// searched is where programs are looked for that are named without their folder. execd's environment does not matter.
const searched = "/usr/bin:/bin:/usr/sbin:/sbin"

// complete fills in what systemd's unit gives, and refuses half a service.
func (s *Service) complete() error {
	if s.Unit != "" {
		if strings.HasPrefix(s.Unit, "-") {
			return errors.New("unit: the name of a systemd unit is wanted, such as vault")
		}
		for _, c := range []struct {
			argv *[]string
			verb []string
		}{{&s.Restart, []string{"restart"}}, {&s.Stop, []string{"stop"}}, {&s.IsActive, []string{"is-active", "--quiet"}}} {
			if len(*c.argv) == 0 {
				*c.argv = append(append([]string{"systemctl"}, c.verb...), s.Unit)
			}
		}
	}
	if len(s.Restart) == 0 || len(s.Stop) == 0 || len(s.IsActive) == 0 {
		return errors.New("unit is wanted, such as vault, or else restart, stop and is_active, each a program with its arguments")
	}
	return nil
}

// Runs asks whether the service runs.
func (s *Service) Runs(ctx context.Context) (bool, error) {
	err := run(ctx, s.IsActive)
	var ended *exec.ExitError
	if errors.As(err, &ended) && ended.Exited() {
		return false, nil
	}
	return err == nil, err
}

// run runs a program to its end.
func run(ctx context.Context, argv []string) error {
	program, err := find(argv[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, argv[1:]...)
	cmd.Dir, cmd.Env = "/", []string{"PATH=" + searched, "LC_ALL=C"}
	cmd.WaitDelay = time.Second
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err = cmd.Run(); err == nil || errors.Is(err, exec.ErrWaitDelay) { // what it has started may go on
		return nil
	}
	if ctx.Err() != nil {
		err = fmt.Errorf("it did not end in time (%w)", ctx.Err())
	}
	return fmt.Errorf("%s: %w: %s", strings.Join(argv, " "), err, display.Line(said.String(), 200))
}

func find(program string) (string, error) {
	if strings.Contains(program, "/") {
		return program, nil
	}
	for folder := range strings.SplitSeq(searched, ":") {
		path := filepath.Join(folder, program)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is in none of %s", program, searched)
}

// controlled is a node whose service may be restarted and stopped.
type controlled struct {
	Node
	vault  vault
	onStep func(step string)
}

// end ends a Vault that could not be sealed: the process holds the keys in memory, and takes them along. Where people
// unseal it with their keys, it comes back sealed; where a key service does, or nobody knows, it must not come back.
// why is what stood in the way of the seal.
func (c controlled) end(ctx context.Context, last attempt, why string) Outcome {
	if c.isStopped(ctx) {
		return Outcome{State: NotRunning, Reason: "its service did not run any more, and its port refuses connections"}
	}
	if last.known && !last.status.RecoverySeal {
		c.onStep("its service is restarted, because it could not be sealed: " + why)
		err := run(ctx, c.Service.Restart)
		switch {
		case err != nil:
			why = "its service could not be restarted: " + err.Error()
		case c.comesBackSealed(ctx):
			return Outcome{State: Sealed, Reason: "its service was restarted"}
		default:
			why = "it is not sealed after its service was restarted"
		}
	}
	c.onStep("its service is stopped, because it could not be sealed: " + why)
	if err := run(ctx, c.Service.Stop); err != nil {
		return Outcome{State: NotSealed, Reason: "its service could not be stopped either: " + err.Error() + ": end its process"}
	}
	if !until(ctx, stopTime, c.isStopped) {
		return Outcome{State: NotSealed, Reason: "its service was stopped, and all the same it runs, or its port takes connections: end its process"}
	}
	return Outcome{State: NotRunning, Reason: "its service was stopped, and its port refuses connections"}
}

// comesBackSealed waits until the node says how it is.
func (c controlled) comesBackSealed(ctx context.Context) (sealed bool) {
	_ = until(ctx, startTime, func(ctx context.Context) bool {
		status, err := c.vault.SealStatus(ctx)
		sealed = err == nil && status.Sealed
		return err == nil
	})
	return sealed
}

// isStopped believes neither the service manager nor the port alone: a unit can be inactive while a process of it goes
// on, and a port refuses for a moment while Vault starts.
func (c controlled) isStopped(ctx context.Context) bool {
	u, err := url.Parse(c.Address)
	if err != nil {
		return false
	}
	host := u.Host
	if u.Port() == "" {
		host = net.JoinHostPort(u.Hostname(), "443")
	}
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", host)
	if err == nil {
		_ = connection.Close()
		return false
	}
	runs, unknown := c.Service.Runs(ctx)
	return refusesConnections(err) && unknown == nil && !runs
}

// until asks again and again until it is done, or the time is over.
func until(ctx context.Context, most time.Duration, done func(context.Context) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	again := time.NewTicker(askEvery)
	defer again.Stop()
	for {
		if done(ctx) {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-again.C:
		}
	}
}

// refusesConnections reports whether nobody listens at a node's port.
func refusesConnections(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }

package process

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// sendTime bounds one message.
const sendTime = time.Second

// Systemd is the service manager at a socket; the zero value is none, and takes everything.
type Systemd struct{ socket string }

// SystemdAt is the manager at the value of NOTIFY_SOCKET, which is empty where nobody wants to know.
func SystemdAt(socket string) Systemd { return Systemd{socket} }

// Ready says that the service does its work, at first and again after a reload.
func (m Systemd) Ready(status string) error { return m.notify("READY=1", "STATUS="+oneLine(status)) }

// Reloading says that the configuration is being read anew; Ready must follow.
func (m Systemd) Reloading() error {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		return fmt.Errorf("read the monotonic clock: %w", err)
	}
	// Type=notify-reload ignores a message without the time (systemd.service(5)).
	return m.notify("RELOADING=1", "MONOTONIC_USEC="+strconv.FormatInt(now.Nano()/1000, 10))
}

// Stopping says that the service ends.
func (m Systemd) Stopping() error { return m.notify("STOPPING=1") }

// Alive feeds the watchdog.
func (m Systemd) Alive() error { return m.notify("WATCHDOG=1") }

func (m Systemd) notify(lines ...string) error {
	if m.socket == "" {
		return nil
	}
	conn, err := net.DialTimeout("unixgram", m.socket, sendTime) // a leading @ is the abstract namespace, here as there
	if err != nil {
		return fmt.Errorf("tell the service manager %s: %w", lines[0], err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(sendTime)); err != nil {
		return fmt.Errorf("tell the service manager %s: %w", lines[0], err)
	}
	if _, err := conn.Write([]byte(strings.Join(lines, "\n"))); err != nil {
		return fmt.Errorf("tell the service manager %s: %w", lines[0], err)
	}
	return nil
}

func oneLine(text string) string { return strings.ReplaceAll(text, "\n", " ") }

// WatchdogInterval is how often to feed the watchdog: twice within the time that WATCHDOG_USEC gives, and never (0)
// where that is empty or WATCHDOG_PID names another process.
func WatchdogInterval(usec, pid string, self int) (time.Duration, error) {
	if usec == "" || pid != "" && pid != strconv.Itoa(self) {
		return 0, nil
	}
	n, err := strconv.ParseInt(usec, 10, 64)
	if err != nil || n <= 0 {
		return 0, fmt.Errorf("WATCHDOG_USEC is %q, which is no number of microseconds", usec)
	}
	return time.Duration(n) * time.Microsecond / 2, nil
}

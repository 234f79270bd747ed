package daemon

import (
	"context"
	"errors"
	"io"
	"net"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/respond/response"
)

// stuckLog takes no line, as a full pipe does that nobody reads, until it is released.
type stuckLog struct{ reached, release chan struct{} }

func (l stuckLog) Write(line []byte) (int, error) {
	close(l.reached)
	<-l.release
	return len(line), nil
}

func TestALookThatHangsDoesNotStarveTheWatchdog(t *testing.T) {
	t.Parallel()
	socket := filepath.Join(t.TempDir(), "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	must(t, err)
	defer manager.Close()
	synctest.Test(t, func(t *testing.T) {
		m := newMonitor("test", "config.yml")
		m.setEndpointError("metrics", errors.New("the port is taken")) // the next look has something to log
		out := stuckLog{make(chan struct{}), make(chan struct{})}
		log := logrus.New()
		log.SetOutput(out)
		ctx, end := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			m.run(ctx, process.SystemdAt(socket), refreshEvery, log)
			close(ended)
		}()
		<-out.reached
		time.Sleep(4*refreshEvery + time.Second)
		end()
		close(out.release)
		<-ended
	})
	must(t, process.SystemdAt(socket).Stopping()) // it has all that was sent before this
	must(t, manager.SetReadDeadline(time.Now().Add(patience)))
	fed := 0
	for b := make([]byte, 100); ; fed++ {
		n, err := manager.Read(b)
		must(t, err)
		if string(b[:n]) != "WATCHDOG=1" {
			break
		}
	}
	if fed != 5 {
		t.Errorf("the watchdog was fed %d times while a look hung, want 5", fed)
	}
}

// hangingStore hangs until it is released for the second time.
type hangingStore struct {
	response.Store
	release chan struct{}
}

func (l hangingStore) ClosedPlans(context.Context, time.Time) ([]response.Plan, error) {
	return nil, nil
}

func (l hangingStore) Lanes(context.Context) ([]response.Lane, error) {
	<-l.release
	<-l.release
	return nil, nil
}

func TestAWorkerThatHangsStarvesTheWatchdog(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	w := newMonitor("test", "config.yml")
	log, _ := newLog(config.Config{Log: config.Log{Level: "info", Format: "text"}}, io.Discard)
	manager := process.SystemdAt(m.path("notify"))
	for _, h := range []*heartbeat{w.pipeline, w.publishers[event.Analysisd]} {
		w.feed(time.Now().Add(2*time.Minute), manager, log)
		for _, q := range []*heartbeat{w.pipeline, w.publishers[event.Analysisd]} {
			q.within.Store(int64(time.Hour))
		}
		h.within.Store(int64(time.Minute))
		w.feed(time.Now().Add(2*time.Minute), manager, log) // this one alone hangs
		h.within.Store(int64(time.Minute))
	}
	for _, h := range []*heartbeat{w.pipeline, w.publishers[event.Analysisd]} {
		h.within.Store(int64(time.Hour))
	}
	release := make(chan struct{})
	w.instance = &instance{responder: response.New(response.Config{Store: hangingStore{release: release}})}
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- w.instance.responder.Run(ctx) }()
	release <- struct{}{} // it is there
	w.feed(time.Now().Add(2*time.Minute), manager, log)
	end()
	close(release)
	must(t, <-ended)
	w.feed(time.Now(), manager, log)
	must(t, manager.Stopping()) // it comes after all that was sent before
	must(t, m.notify.SetReadDeadline(time.Now().Add(patience)))
	b := make([]byte, 100)
	for _, want := range []string{"WATCHDOG=1", "STOPPING=1"} { // once, when nothing hung any more
		if n, err := m.notify.Read(b); err != nil || string(b[:n]) != want {
			t.Errorf("%q, %v, want %s", b[:n], err, want)
		}
	}
}

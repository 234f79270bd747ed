package health

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/wait"
)

// Worker is a part of the daemon that must make progress, or be idle.
type Worker struct {
	Name   string
	Last   time.Time     // its last heartbeat
	Within time.Duration // the longest that one piece of its work may take
}

func (w Worker) stuck(now time.Time) bool { return now.Sub(w.Last) > w.Within }

// Watchdog has the workers' heartbeats. It feeds systemd's watchdog while none is stuck. It is safe for concurrent use.
type Watchdog struct {
	mu      sync.Mutex
	workers []Worker
	polled  func() []Worker
}

// Watch replaces the workers, each with a heartbeat of now. polled gives those that keep their own times; it may be
// nil.
func (w *Watchdog) Watch(workers []Worker, polled func() []Worker) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.workers, w.polled = slices.Clone(workers), polled
	for i := range w.workers {
		w.workers[i].Last = time.Now()
	}
}

// Beat says that a worker began or ended something, or found nothing to do.
func (w *Watchdog) Beat(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.IndexFunc(w.workers, func(known Worker) bool { return known.Name == name }); i >= 0 {
		w.workers[i].Last = time.Now()
	}
}

// Workers lists all workers.
func (w *Watchdog) Workers() []Worker {
	w.mu.Lock()
	workers, polled := slices.Clone(w.workers), w.polled
	w.mu.Unlock()
	if polled != nil {
		workers = append(workers, polled()...)
	}
	return workers
}

// Report adds the workers that are stuck.
func (w *Watchdog) Report(r *catalog.Report) {
	for _, worker := range w.Workers() {
		if worker.stuck(r.Now) {
			r.Add(catalog.WorkerStuck, worker.Name, "the %s has been stuck for %s", worker.Name, r.Age(worker.Last))
		}
	}
}

// Feed calls alive once a period until ctx ends, unless a worker is stuck: systemd then restarts the daemon. It does
// not depend on the monitor, whose refresh may take long.
func (w *Watchdog) Feed(ctx context.Context, period time.Duration, alive func() error, log logrus.FieldLogger) {
	wait.Every(ctx, period, func(now time.Time) {
		workers := w.Workers()
		if i := slices.IndexFunc(workers, func(worker Worker) bool { return worker.stuck(now) }); i >= 0 {
			log.WithField("worker", workers[i].Name).Error("serve: a worker hangs; systemd restarts the daemon if WatchdogSec is set")
		} else if err := alive(); err != nil {
			log.WithError(err).Warn("serve: systemd's watchdog cannot be reached")
		}
	})
}

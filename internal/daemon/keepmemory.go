package daemon

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// Files in the store's folder that say what subjects did. What a daemon has written when it ended is whole. After a
// crash there is only what it wrote some minutes before.
const (
	wholeMemory = "memory.whole"
	lastMemory  = "memory"
)

// restoreWindows prefers the checkpoint of several managers. A store that was just moved has none yet.
func (s *sharedState) restoreWindows(ctx context.Context, log logrus.FieldLogger) (err error) {
	found := false
	if s.term != nil {
		found, err = s.term.RestoreWindows(ctx, s.memory)
	}
	if !found && err == nil {
		s.loadMemory(log)
	}
	return err
}

// loadMemory takes up what the process before has remembered. What cannot be read is forgotten: it is counted anew.
func (s *sharedState) loadMemory(log logrus.FieldLogger) {
	last := filepath.Join(s.dir, lastMemory)
	whole := os.Rename(filepath.Join(s.dir, wholeMemory), last) == nil // it is whole but once
	file, err := os.Open(last)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err == nil {
		defer file.Close()
		err = s.memory.Load(file, whole, time.Now())
	}
	if err != nil {
		log.WithError(err).Warn("serve: the counts from before this start cannot be read; the daemon begins to count again")
	}
}

func (s *sharedState) saveMemory(name string, next func() (observe.Part, error)) error {
	return smallfile.ReplaceBy(filepath.Join(s.dir, name), func(fresh *os.File) error { return observe.Save(fresh, next) })
}

// keepMemory is for the pipeline, whose memory it is. When that ends, all is written down anew.
func (inst *instance) keepMemory(next func() (observe.Part, error)) {
	if err := inst.saveMemory(lastMemory, next); err != nil && !errors.Is(err, context.Canceled) {
		inst.report(report.Failure("serve: the counts could not be stored; after a crash the daemon would begin to count again", err, nil))
	}
}

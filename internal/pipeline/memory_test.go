package pipeline

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/wazuh/source"
)

// later is a source that gives nothing before something has begun.
type later struct {
	*script
	begun <-chan struct{}
}

func (l *later) Next(ctx context.Context) (source.Batch, error) {
	<-l.begun
	return l.script.Next(ctx)
}

// A disk may take minutes for the memory. Alerts are decided on meanwhile.
func TestNoAlertWaitsUntilTheMemoryIsWrittenDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		begun, decided, written := make(chan struct{}), make(chan struct{}), make(chan error, 1)
		once := false
		w.deps.KeepMemory = func(next func() (observe.Part, error)) {
			if once {
				return
			}
			once = true
			_, err := next()
			close(begun)
			<-decided
			for err == nil {
				_, err = next()
			}
			written <- err
		}
		acted := make(chan int, 10)
		w.deps.Committed = func(_, intents int) { acted <- intents }
		stop, ended := running(t, w, &later{scriptOf("alerts", burst()), begun})
		for await(t, acted, "the seal") == 0 {
			continue
		}
		close(decided)
		if err := await(t, written, "the end of writing"); !errors.Is(err, io.EOF) {
			t.Errorf("the memory was not given whole: %v", err)
		}
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
	})
}

package watch

import (
	"encoding/json"
	"os"
	"testing"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

func TestSilenceAfterARemovedAuditDeviceIsGraver(t *testing.T) {
	t.Parallel()
	dir, now := t.TempDir(), time.Now()
	must(t, os.Chmod(dir, 0o700))
	state, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	defer state.Close()
	for _, c := range []struct {
		cluster, row string
		done         bool
		ago          time.Duration
		level        int
	}{
		{"removed", "A1", true, time.Minute, 14}, {"root", "B2", true, time.Minute, 14},
		{"denied", "A1", false, time.Minute, 12}, {"long-ago", "A1", true, 2 * time.Hour, 12}, {"bait", "D5", true, time.Minute, 12},
	} {
		signal := observe.Signal{Row: c.row, Family: c.row[:1], Severity: 14, Done: c.done}
		detail, err := json.Marshal(observe.Kept{Signals: []observe.KeptSignal{{Signal: signal, At: now.Add(-c.ago)}}})
		must(t, err)
		must(t, state.Commit(t.Context(), store.Commit{At: now, Memories: []store.Memory{{Kind: pipeline.MemoryOfFindings, Cluster: c.cluster, Last: now, Detail: string(detail)}}}))
		e := event.Event{Kind: event.KindSilentLog, Cluster: c.cluster, Fault: &event.Fault{Code: string(catalog.SilentLog)}}
		if got := WeighSilence(t.Context(), state, e, now).WazuhLevel(); got != c.level {
			t.Errorf("%s: level %d, want %d", c.cluster, got, c.level)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

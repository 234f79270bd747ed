package pipeline

import (
	"context"
	"io"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/budget"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/domain/repeat"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// Memory is what a pipeline remembers of the alerts before. A daemon that reads its configuration anew hands it on to
// the next pipeline, once the one before has ended.
type Memory struct {
	// Losses is safe for concurrent use, unlike the rest.
	Losses *loss.Tracker

	windows  *observe.Windows
	recent   map[string]recentCount // by what records have in common
	fired    map[string]time.Time   // by what records have in common: when a frequency rule last fired for them
	findings *observe.Findings
	ends     sessionEnds
	pending  *pending.Queue[*Decided]
	evicted  evictions // of alerts that waited for a better identity

	learning      sync.Mutex
	baselines     *baseline.Baselines
	baselinesKept time.Time

	telling      sync.Mutex
	repeats      *repeat.Folder
	spent        budget.Day
	spentChanged bool // since the last commit

	intruders *screen.Intruders
	foreign   *screen.ForeignLines
	newcomers map[string]*newcomers // by cluster
	held      held
	digests   map[string]*dailyDigest // by cluster
	meters    meters
	tracker   *usage.Tracker

	unstored []store.Commit // what the pipeline before could not store, in its order; see TakeOver
	restored []store.Wait   // alerts that waited when the process before ended; taken by the first pipeline

	committedAt source.Cursor // of the first source; empty: it has not moved since the last checkpoint
	checkpoint  *checkpoint   // that could not be stored
}

// evictions are those since they were last reported.
type evictions struct {
	count    int
	first    alert.Key
	reported time.Time
}

// Restore remembers alerts that waited when the process before ended, before the first pipeline is made.
func (m *Memory) Restore(waits []store.Wait) { m.restored = waits }

// Copy gives what subjects did, one part after the other, for observe.Save. What was found of them is in the store.
func (m *Memory) Copy() func() (observe.Part, error) { return m.windows.Copy().Next }

// Load takes that up again. whole says that nothing was handled since.
func (m *Memory) Load(from io.Reader, whole bool, now time.Time) error {
	windows, err := observe.Load(from, whole, now)
	if err == nil {
		m.windows = windows
	}
	return err
}

// NewMemory remembers nothing.
func NewMemory() *Memory {
	return &Memory{
		Losses: loss.NewTracker(), windows: observe.New(observe.MaxSubjects), findings: observe.NewFindings(),
		intruders: screen.NewIntruders(), foreign: screen.NewForeignLines(), newcomers: make(map[string]*newcomers),
		pending: pending.New[*Decided](), baselines: baseline.New(), repeats: repeat.NewFolder(),
		digests: make(map[string]*dailyDigest), tracker: usage.NewTracker(),
	}
}

// keepEvery is how often the memory is written down. A crash costs what was counted since.
const keepEvery = 5 * time.Minute

// keepMemory has the memory written down now and then. That goes on beside the stages, which are asked for one part
// after the other: no alert waits for more than one.
func (p *Pipeline) keepMemory(ctx context.Context, copying chan<- func()) error {
	if p.deps.OnCheckpoint != nil {
		return p.keepCheckpoints(ctx, copying)
	}
	ticks := time.NewTicker(keepEvery)
	defer ticks.Stop()
	for {
		select {
		case <-ticks.C:
			p.deps.KeepMemory(p.partsOf(ctx, copying))
		case <-ctx.Done():
			return nil
		}
	}
}

// partsOf gives the memory part by part, each copied on the pipeline's goroutine, which owns it.
func (p *Pipeline) partsOf(ctx context.Context, copying chan<- func()) func() (observe.Part, error) {
	var next func() (observe.Part, error)
	return func() (part observe.Part, err error) {
		copied := make(chan struct{})
		copyPart := func() {
			defer close(copied)
			if next == nil {
				next = p.Copy()
			}
			part, err = next()
		}
		select {
		case copying <- copyPart:
			<-copied
			return part, err
		case <-ctx.Done():
			return observe.Part{}, ctx.Err()
		}
	}
}

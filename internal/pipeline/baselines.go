package pipeline

import (
	"context"
	"math"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// MemoryOfBaselines is the kind under which the store keeps what was learned.
const MemoryOfBaselines = "baseline"

// baselinesAtOnce bounds the profiles in a commit, so that no alert waits for all of them.
const baselinesAtOnce = 200

// Baselines calls use with what was learned. It is safe for concurrent use, and the pipeline waits meanwhile.
func (m *Memory) Baselines(use func(*baseline.Baselines)) {
	m.learning.Lock()
	defer m.learning.Unlock()
	use(m.baselines)
}

// RestoreBaselines takes up what the store has. What cannot be read is learned anew.
func (m *Memory) RestoreBaselines(memories []store.Memory) (unread error) {
	m.Baselines(func(b *baseline.Baselines) {
		for _, memory := range memories {
			if err := b.Restore(baseline.Row{Cluster: memory.Cluster, Subject: memory.Subject, Profile: []byte(memory.Detail)}); unread == nil {
				unread = err
			}
		}
	})
	return unread
}

// ChangeBaselines is Baselines for a person's change. It returns the rows that have to be stored with it.
func (m *Memory) ChangeBaselines(now time.Time, change func(*baseline.Baselines) []baseline.Row) (memories []store.Memory) {
	m.Baselines(func(b *baseline.Baselines) { memories = memoriesOf(change(b), now) })
	return memories
}

func memoriesOf(rows []baseline.Row, now time.Time) (memories []store.Memory) {
	for _, row := range rows {
		memories = append(memories, store.Memory{
			Kind: MemoryOfBaselines, Cluster: row.Cluster, Subject: row.Subject, Last: now, Detail: string(row.Profile),
		})
	}
	return memories
}

// addBaselines stores the profiles that have changed, every keepEvery. A crash costs what was learned since.
func (p *Pipeline) addBaselines(c *store.Commit, limit int) {
	if _, discards := p.deps.Store.(interface{ discards() }); discards {
		return
	}
	if p.baselinesKept.IsZero() {
		p.baselinesKept = c.At
	}
	if limit == baselinesAtOnce && (p.deps.OnCheckpoint != nil || c.At.Sub(p.baselinesKept).Abs() < keepEvery) {
		return
	}
	p.Baselines(func(b *baseline.Baselines) {
		rows, more := b.TakeChanged(limit)
		if c.Memories = append(c.Memories, memoriesOf(rows, c.At)...); !more {
			p.baselinesKept = c.At
		}
	})
}

// keepBaselines stores all that has changed, when the pipeline ends.
func (p *Pipeline) keepBaselines(ctx context.Context) {
	if len(p.unstored) > 0 { // the store fails, and they are left to the next pipeline
		return
	}
	c := store.Commit{At: p.deps.Now()}
	p.addBaselines(&c, math.MaxInt)
	p.addCoverage(&c, 0)
	if err := p.commit(ctx, c); err != nil {
		p.report(report.Failure("keep: the baselines could not be stored; what was learned in the last minutes may be lost", err, nil))
	}
}

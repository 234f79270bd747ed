package pipeline

import (
	"context"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// withoutUsage drops the usage of each commit.
type withoutUsage struct{ Store }

func (s withoutUsage) Commit(ctx context.Context, c store.Commit) error {
	c.Usage = nil
	return s.Store.Commit(ctx, c)
}

func cpuTime(work func()) time.Duration {
	var before, after syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	work()
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

// BenchmarkUsageIndexBesideThePipeline compares the processor time from line to folded index with that of a pipeline that stores no
// usage. The two take turns. Both make events, so that work is measured apart, and counted for the index.
func BenchmarkUsageIndexBesideThePipeline(b *testing.B) {
	with, without := newWorld(b, publishing("notable")), newWorld(b, publishing("notable"))
	with.deps.Resolver, without.deps.Resolver = &caching{Resolver: with.vault}, &caching{Resolver: without.vault}
	without.deps.Store = withoutUsage{without.deps.Store}
	newLoad := func() []*fakes {
		const answer = `\"response\":{\"data\":{\"data\":{\"key\":\"hmac-sha256:1\"}}},\"type\":\"response\"`
		requests, responses := newFakes(b, source.MaxLines), newFakes(b, source.MaxLines)
		responses.line = strings.Replace(responses.line, `\"type\":\"request\"`, answer, 1)
		return []*fakes{requests, responses}
	}
	take := func(w *world, load []*fakes) (j *job, took time.Duration) {
		for _, alerts := range load {
			took += cpuTime(func() { // parsing is part of it
				j = w.newJob(alerts.batch())
				if err := w.process(b.Context(), j); err != nil {
					b.Fatal(err)
				}
			})
		}
		return j, took
	}
	loads, tracker := [2][]*fakes{newLoad(), newLoad()}, usage.NewTracker()
	var all, rest time.Duration
	for b.Loop() {
		j, took := take(with, loads[0])
		all += took
		_, took = take(without, loads[1])
		rest += took - cpuTime(func() {
			for i := range j.identified {
				tracker.Follow("prod", j.identified[i].Alert, j.identified[i].Actor(declared.Known{}))
			}
		})
		if len(j.commit.Usage) != source.MaxLines {
			b.Fatalf("%d events", len(j.commit.Usage))
		}
	}
	all += cpuTime(func() {
		if err := with.store.FoldUsage(b.Context(), usage.DefaultMaxRows); err != nil {
			b.Fatal(err)
		}
	})
	b.ReportMetric(100*(all-rest).Seconds()/rest.Seconds(), "percent-for-index")
}

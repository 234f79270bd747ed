package process

import (
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"

	"custom-vault/test/testbed"
)

// With 10,000 subjects more was alive than the limit allowed, and the collector ran without a pause.
func TestTheMemoryLimitGrowsWithWhatIsAlive(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	windows := make([]byte, 2*leastMemory)
	runtime.GC()
	ctx, stop := context.WithCancel(t.Context())
	var limiting sync.WaitGroup
	defer limiting.Wait()
	defer stop()
	limiting.Go(func() { LimitMemory(ctx) })
	testbed.Until(t, "a limit above what is alive", func() bool {
		limit := debug.SetMemoryLimit(-1)
		return limit > int64(len(windows)) && limit < math.MaxInt64
	})
	runtime.KeepAlive(windows)
}

func TestTheRoomForGarbageGrowsWithALargeHeap(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for alive, want := range map[uint64]uint64{4 * mib: 96 * mib, 32 * mib: 96 * mib, 240 * mib: 96 * mib, 1000 * mib: 400 * mib} {
		if room := alive * uint64(garbagePercent(alive)) / 100; room != want {
			t.Errorf("%d MiB alive: room for %d MiB, want %d", alive/mib, room/mib, want/mib)
		}
	}
}

package process

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"custom-vault/internal/platform/wait"
)

// What the Go runtime may hold, in bytes. The program's text and SQLite's page caches, some 35 MiB, come on top of it.
const (
	leastMemory   = 44 << 20
	runtimeMemory = 16 << 20 // stacks, the collector's tables, and pages that are half used
)

// memoryLimit leaves room for a quarter of garbage beside what is alive. A fixed limit would keep the collector running
// without a pause once the windows of many subjects have grown past it.
func memoryLimit(alive int64) int64 { return max(leastMemory, alive+alive/4+runtimeMemory) }

// LimitMemory has the runtime give memory back to the manager early, until ctx ends. The limit is a soft one: above it
// collecting costs more, and nothing fails. During a backlog it leaves garbageRoom, or a quarter of the time would go
// into collecting. GOGC and GOMEMLIMIT have the last word.
func LimitMemory(ctx context.Context) {
	if os.Getenv("GOGC")+os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1)) // as it was
	defer debug.SetGCPercent(100)
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(samples)
	for before := samples[1].Value.Uint64(); wait.For(ctx, time.Second/4); before = samples[1].Value.Uint64() {
		metrics.Read(samples)
		live := int64(samples[0].Value.Uint64())
		limit, percent := memoryLimit(live), 100
		if samples[1].Value.Uint64()-before > busyAllocation {
			limit, percent = max(limit, live+garbageRoom), 400
		}
		debug.SetMemoryLimit(limit)
		debug.SetGCPercent(percent)
	}
}

// busyAllocation is how many bytes in a quarter of a second show a backlog: some thousand alerts a second.
const busyAllocation = 4 << 20

// garbageRoom is what a short run or a backlog may hold beside what is alive, in bytes.
const garbageRoom = 96 << 20

// CollectRarely is for a command that makes much garbage: until ctx ends the collector runs when garbageRoom is used up, and
// not each time that a small heap has doubled. GOGC and GOMEMLIMIT have the last word.
func CollectRarely(ctx context.Context) {
	if os.Getenv("GOGC")+os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	defer debug.SetGCPercent(debug.SetGCPercent(garbagePercent(0)))
	alive := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for wait.For(ctx, time.Second/10) {
		metrics.Read(alive)
		debug.SetGCPercent(garbagePercent(alive[0].Value.Uint64()))
	}
}

const (
	// leastGarbagePercent lets the room grow with a large heap. With a fixed room, collecting would take quadratic time.
	leastGarbagePercent = 40
	// leastHeap is the heap of which the runtime takes the percentage while less is alive, in bytes.
	leastHeap = 4 << 20
)

// garbagePercent is the value of GOGC that leaves garbageRoom beside so many live bytes.
func garbagePercent(alive uint64) int {
	return max(leastGarbagePercent, int(100*garbageRoom/max(alive, leastHeap)))
}

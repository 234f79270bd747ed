package wait

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// All calls do for each number below n, on all processors, and returns when all are done. It is for work that only
// computes. A processor that is busy with something else gets less of it.
func All(n int, do func(i int)) {
	if n == 1 {
		do(0)
		return
	}
	AllBy(runtime.GOMAXPROCS(0), n, do)
}

// AllBy is All with a number of workers, for work that waits for others.
func AllBy(workers, n int, do func(i int)) {
	var next atomic.Int64
	work := func() {
		for i := int(next.Add(1)); i <= n; i = int(next.Add(1)) {
			do(i - 1)
			if i%16 == 0 { // else a goroutine that is back from the disk waits for up to 10 ms
				runtime.Gosched()
			}
		}
	}
	var others sync.WaitGroup
	for range min(n, workers) - 1 {
		others.Go(work)
	}
	work()
	others.Wait()
}

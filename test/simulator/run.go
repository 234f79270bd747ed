package main

import (
	"flag"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// held is the ending of a goal that never began.
const held response.Ending = response.StandingHeld

var (
	actions = [...]escalation.Action{escalation.Revoke, escalation.Disable, escalation.Seal}
	endings = [...]response.Ending{response.Met, response.Expired, response.Withdrawn, held}
)

// result sums up a run.
type result struct {
	histories, steps, longest int
	ended                     [len(actions)][len(endings)]int
	// violation is that of the first history that has one, and seed makes that history.
	violation *violation
	seed      uint64
}

// simulate plays histories on all processors, up to the first violation. The result does not depend on their number.
func simulate(seed uint64, runs int, planted *plantedFault) (total result) {
	const batch = 50
	var next atomic.Int64
	var failed atomic.Bool
	results := make([]result, (runs+batch-1)/batch)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			w, generator := newWorld(planted), histories()
			defer w.close()
			for !failed.Load() {
				b := int(next.Add(1) - 1)
				if b >= len(results) {
					return
				}
				for i := b * batch; i < min(runs, (b+1)*batch) && results[b].violation == nil; i++ {
					results[b].play(w, generator, seedOf(seed, i))
				}
				failed.CompareAndSwap(false, results[b].violation != nil)
			}
		})
	}
	workers.Wait()
	for _, r := range results {
		if total.add(r); total.violation != nil {
			break
		}
	}
	return total
}

// seedOf gives the seed of one history of a run. index counts from 0.
func seedOf(seed uint64, index int) uint64 { return mix(mix(seed)+uint64(index))>>1 | 1 }

func (r *result) play(w *world, generator *rapid.Generator[history], seed uint64) {
	h := generator.Example(int(seed))
	w.play(h)
	one := result{histories: 1, steps: len(h.steps), violation: w.judge.violation, seed: seed}
	if len(h.steps) == maxSteps {
		one.longest = 1
	}
	for _, g := range w.judge.goals {
		for a, action := range actions {
			for e, ending := range endings {
				if g.action == action && g.ending == ending {
					one.ended[a][e]++
				}
			}
		}
	}
	r.add(one)
}

func (r *result) add(other result) {
	r.histories, r.steps, r.longest = r.histories+other.histories, r.steps+other.steps, r.longest+other.longest
	r.violation, r.seed = other.violation, other.seed
	for a := range r.ended {
		for e := range endings {
			r.ended[a][e] += other.ended[a][e]
		}
	}
}

func (r result) report(out io.Writer, planted *plantedFault) error {
	if r.violation != nil {
		h := shrink(r.seed, planted)
		explain(out, h, planted)
		fmt.Fprintf(out, "\nThe history, for a file in test/simulator/testdata:\n\n%s\n\nsimulate: %d histories, 1 violation\n", h, r.histories)
		return errFailed
	}
	fmt.Fprintf(out, "%d steps; %d histories have all %d\n%-8s", r.steps, r.longest, maxSteps, "goal")
	for _, ending := range endings {
		fmt.Fprintf(out, " %10s", ending)
	}
	var err error
	for a, action := range actions {
		fmt.Fprintf(out, "\n%-8s", action)
		for e, count := range r.ended[a] {
			if fmt.Fprintf(out, " %10d", count); count == 0 {
				err = fmt.Errorf("no goal to %s was %s: play more histories, or mend the moves", action, endings[e])
			}
		}
	}
	fmt.Fprintf(out, "\nsimulate: %d histories, 0 violations\n", r.histories)
	return err
}

// findAll plants one fault after the other, and plays histories until the judge finds it.
func findAll(out io.Writer, seed uint64, runs int) (err error) {
	for i := range plantedFaults {
		planted := &plantedFaults[i]
		r := simulate(seed, runs, planted)
		if r.violation == nil {
			fmt.Fprintf(out, "%-12s NOT FOUND in %d histories\n", planted.name, r.histories)
			err = errFailed
			continue
		}
		fmt.Fprintf(out, "%-12s found in history %d: invariant %d, %s\n", planted.name, r.histories, r.violation.invariant, r.violation.rule)
	}
	return err
}

// explain plays a history with its trace.
func explain(out io.Writer, h history, planted *plantedFault) *violation {
	w := newWorld(planted)
	defer w.close()
	w.trace = out
	if w.play(h); w.judge.violation != nil {
		fmt.Fprintf(out, "\n%s\n", model.Shorten(w.judge.violation.String()))
	}
	fmt.Fprintln(out, "=>", w.judge.summary())
	return w.judge.violation
}

// shrink has rapid find the simplest history that breaks the same rule as that of a seed. rapid takes its seed from a global
// flag, so only one shrink may run at a time.
func shrink(seed uint64, planted *plantedFault) (simplest history) {
	flags := map[string]string{"seed": strconv.FormatUint(seed, 10), "checks": "5", "nofailfile": "true", "shrinktime": "20s"}
	for name, value := range flags {
		must(flag.Set("rapid."+name, value))
	}
	w, generator := newWorld(planted), histories()
	defer w.close()
	played := map[string]*violation{} // many of rapid's numbers give the same history
	rapid.Check(quiet{}, func(t *rapid.T) {
		simplest = generator.Draw(t, "history") // rapid plays the simplest one last
		text := simplest.String()
		if _, known := played[text]; !known {
			w.play(simplest)
			played[text] = w.judge.violation
		}
		if v := played[text]; v != nil {
			t.Fatal(v.rule)
		}
	})
	return simplest
}

// quiet takes rapid's own report, which shows numbers in place of steps.
type quiet struct{ rapid.TB }

func (quiet) Helper()               {}
func (quiet) Name() string          { return "simulate" }
func (quiet) Logf(string, ...any)   {}
func (quiet) Log(...any)            {}
func (quiet) Errorf(string, ...any) {}
func (quiet) Failed() bool          { return false }

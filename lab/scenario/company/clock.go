package company

import (
	"fmt"
	"iter"
	"slices"
	"sort"
	"time"
)

// clock runs actors as coroutines, one at a time and in the order of simulated time. So a script reads from top to
// bottom, needs no locks, and plays the same way each time.
type clock struct {
	now   time.Time
	queue []sleeper // the next to wake is last
	err   error
}

type sleeper struct {
	wake   time.Time
	resume func() (time.Time, bool)
	stop   func()
}

// actor is one running script.
type actor struct {
	dice
	w     *world
	yield func(time.Time) bool
}

// unwind is the panic that ends a script from within: at the end of the calendar, or after a failure.
type unwind struct{}

func (w *world) spawn(d dice, script func(*actor)) {
	resume, stop := iter.Pull(func(yield func(time.Time) bool) {
		defer func() {
			if r := recover(); r != nil && r != (unwind{}) {
				panic(r)
			}
		}()
		script(&actor{dice: d, w: w, yield: yield})
	})
	w.enqueue(sleeper{w.now, resume, stop})
}

func (c *clock) enqueue(s sleeper) {
	i := sort.Search(len(c.queue), func(i int) bool { return !c.queue[i].wake.After(s.wake) })
	c.queue = slices.Insert(c.queue, i, s)
}

// run plays until end or the first failure.
func (c *clock) run(end time.Time) error {
	for len(c.queue) > 0 {
		s := c.queue[len(c.queue)-1]
		c.queue = c.queue[:len(c.queue)-1]
		if s.wake.After(c.now) {
			c.now = s.wake
		}
		if c.err != nil || !c.now.Before(end) {
			s.stop()
			continue
		}
		var alive bool
		if s.wake, alive = s.resume(); alive {
			c.enqueue(s)
		}
	}
	return c.err
}

// fork starts another script beside this one.
func (a *actor) fork(script func(*actor)) { a.w.spawn(newDice(a.Uint64(), ""), script) }

func (a *actor) waitUntil(t time.Time) {
	if !a.yield(t) {
		panic(unwind{})
	}
}

func (a *actor) wait(low, high time.Duration) { a.waitUntil(a.w.now.Add(a.span(low, high))) }

// check ends the whole play if there is an error: a story that did not happen as written would be labelled wrongly.
func (a *actor) check(err error) {
	if err != nil {
		a.w.err = fmt.Errorf("day %d, %s: %w", a.w.today()+1, a.w.now.Format(time.TimeOnly), err)
		panic(unwind{})
	}
}

// today counts from 0, in UTC.
func (w *world) today() int { return int(w.now.Sub(w.start) / day) }

// workday relies on the calendar's beginning on a Monday.
func workday(n int) bool { return n%7 < 5 }

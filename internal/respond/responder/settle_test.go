package responder_test

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/test/golden"
)

// The daemon was stopped for a while. What happened meanwhile is still being read.
func TestOldEvidenceWaitsUntilWhatCameAfterItIsRead(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		found escalation.Closure // in what is read
		after time.Duration      // reading is done; 0: never
		since bool               // Vault says that it has served all the while
		waits time.Duration
		told  string
	}{
		"sealed and unsealed":    {found: escalation.Closure{At: time.Now(), Open: true}, after: 3 * time.Second, waits: 3 * time.Second, told: "held"},
		"nothing happened":       {after: 3 * time.Second, waits: 3 * time.Second, told: "dispatched sealed"},
		"reading does not end":   {waits: settleTime, told: "dispatched sealed"},
		"Vault served all along": {since: true, told: "dispatched sealed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				if c.since {
					w.state.Closed.Since = time.Now()
				}
				w.state.CatchingUp = true
				w.want(t, "int-1", decision())
				time.Sleep(time.Minute) // the daemon is stopped
				if c.after > 0 {
					time.AfterFunc(c.after, func() { w.change(func() { w.state.CatchingUp, w.state.Closed = false, c.found }) })
				}
				begun := time.Now()
				w.respond(t)
				if took := time.Since(begun); took < c.waits || took > c.waits+time.Second {
					t.Errorf("it took %s, want %s", took, c.waits)
				}
				if got := w.states(t); got != c.told {
					t.Errorf("told %s", got)
				}
				if c.told == "held" {
					golden.Check(t, "", golden.MaskTimes(w.last(t).sentence))
				}
			})
		})
	}
}

// The intent comes long after the start: people took their time to say yes, or the alert is deep in the backlog.
func TestALateIntentWaitsForTheBacklogToo(t *testing.T) {
	t.Parallel()
	for want, sealed := range map[string]bool{"held": true, "dispatched sealed": false} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			stolen := time.Now()
			time.Sleep(time.Minute)
			r, end := w.run(t)
			defer end()
			time.Sleep(2 * settleTime)
			w.change(func() { w.state.CatchingUp, w.state.StaleAfter = true, time.Since(stolen)+settleTime/2 }) // the wait must not count
			intent, err := NewIntent(alert.Key{1}, "prod", Trigger{Decision: decision(), Evidence: evidence("001", stolen)}, time.Now())
			if err != nil {
				t.Fatal(err)
			}
			if err := w.store.Commit(t.Context(), store.Commit{At: time.Now(), Intents: []Intent{intent}}); err != nil {
				t.Fatal(err)
			}
			if sealed {
				time.AfterFunc(settleTime/3, func() {
					w.change(func() {
						w.state.CatchingUp, w.state.Closed = false, escalation.Closure{At: stolen.Add(time.Second), Open: true}
					})
				})
			}
			r.Wake()
			time.Sleep(settleTime + time.Second)
			if got := w.states(t); got != want {
				t.Errorf("the events say %s, want %s", got, want)
			}
		})
	}
}

// What happens now is acted on now, however much is left to read.
func TestNewEvidenceDoesNotWait(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.state.CatchingUp = true
		_, end := w.run(t)
		time.Sleep(time.Second)
		w.want(t, "int-1", decision())
		time.Sleep(idleLook)
		end()
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}

// A plan whose orders close the cluster is not stopped by that. It is stopped when somebody opens the cluster again.
func TestAPlanIsStoppedByWhoeverUnseals(t *testing.T) {
	t.Parallel()
	for _, open := range []bool{false, true} {
		in(t, []*agent{obeys(), obeys(), sentInVain()}, func(t *testing.T, w *world) {
			w.want(t, "int-1", decision())
			time.AfterFunc(time.Second, func() { // raft serves nobody without a majority
				w.change(func() { w.state.Closed = escalation.Closure{At: time.Now(), Open: open} })
			})
			begun := time.Now()
			w.respond(t)
			if took := time.Since(begun); open && took > 6*time.Second {
				t.Errorf("it ended after %s, and was in the way of the next one", took)
			}
			orders := len(w.sent())
			if last := w.last(t); open != (orders == 1) || last.state != "partly" {
				t.Errorf("open again %t: %d orders, %+v", open, orders, last)
			}
			golden.Check(t, fmt.Sprint("open again: ", open), w.last(t).detail)
		})
	}
}

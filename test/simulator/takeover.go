package main

import "time"

// leaseTime is that of package postgres.
const leaseTime = 15 * time.Second

// takeover ends the leading manager in the middle of its work. When its lease has run out another one leads, by its own clock. What the
// first had sent may still be on its way.
func takeover(w *world, s step) {
	if !w.setup.has(severalManagers) {
		return
	}
	if w.manager != nil {
		w.manager.abandonTasks(s.variant == "after-requests")
		w.manager = nil
		w.judge.crashed()
	}
	w.passLeaderless(leaseTime)
	switch s.variant {
	case "ahead":
		w.setSkew(5 * time.Second)
	case "behind":
		w.setSkew(-5 * time.Second)
	}
	w.term++
	w.say("another manager leads")
	w.start()
}

// checkTerm judges an order that a node obeys. Only a manager that knows the node's clock can make it expire with its lease.
func (j *judge) checkTerm(o sentOrder) {
	if o.term != j.w.term && o.timed {
		j.violated(1, "stale order", "agent %s obeys a manager that was replaced", o.Agent)
	}
}

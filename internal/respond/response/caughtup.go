package response

import (
	"slices"
	"time"
)

const (
	checkLogEvery = 200 * time.Millisecond
	// markerEvery is how often another marker is sent, in case the record of the last one is lost.
	markerEvery = 5 * time.Second
	maxMarkers  = 32
)

// logCheck finds out whether the audit log has caught up: the record of a marker, a request of ours that was sent after the last
// credential was seen dead, has come back. All that the attacker did is in the graph then.
type logCheck struct {
	round    int // counts the resets, so that an old answer is not taken for a new one
	busy     bool
	markers  []string // ids of requests
	began    time.Time
	marked   time.Time
	checked  time.Time
	caughtUp bool
	problem  string
}

// reset forgets the markers, since a credential has worked after them.
func (l *logCheck) reset() {
	if !l.began.IsZero() {
		*l = logCheck{round: l.round + 1, busy: l.busy}
	}
}

// awaitLog reports whether the goal is done waiting for the log. A person waits only so long.
func (s *State) awaitLog(g *Goal) bool {
	l := &g.log
	if l.began.IsZero() {
		l.began = s.now
	}
	if g.Work.Trigger.PartOf != "" || s.site.StandIn { // the other goal waits; without the daemon the log is not read
		l.caughtUp = true
	}
	if l.caughtUp || (g.byHand() && s.since(l.began) >= patience) {
		return true
	}
	if l.busy || s.since(l.checked) < checkLogEvery {
		return false
	}
	send := s.since(l.marked) >= markerEvery || (len(l.markers) == 0 && s.since(l.marked) >= s.accessPace(g))
	if send {
		l.marked = s.now
	}
	l.busy, l.checked = true, s.now
	s.do(CheckLog{Ref: g.ref(""), Round: l.round, Markers: slices.Clone(l.markers), Send: send})
	return false
}

func (f LogChecked) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || !g.log.busy {
		return
	}
	l := &g.log
	l.busy = false
	if f.Round != l.round {
		return
	}
	if f.Marker != "" || f.Problem.Text != "" {
		l.problem = f.Problem.Text
		s.notePause(g, f.Problem)
	}
	if f.Marker != "" {
		if len(l.markers) >= maxMarkers {
			l.markers = slices.Delete(l.markers, maxMarkers/2, maxMarkers/2+1) // the log may be far behind, or the old ones lost
		}
		l.markers = append(l.markers, f.Marker)
	}
	if f.CaughtUp {
		l.caughtUp, g.outdated = true, true
	}
}

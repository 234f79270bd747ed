package loss

import (
	"time"
)

const (
	// readDelay is how long after Vault wrote a line logcollector has read it: it polls every 2 s.
	readDelay = 3 * time.Second
	// horizon is how far from the present lines are counted by the second. Older ones are only summed.
	horizon = 15 * time.Minute
	// maxSeconds is the size at which a histogram is compacted. It exceeds the seconds within the horizon on both sides.
	maxSeconds = 4096
)

// histogram counts lines by a time of theirs.
type histogram struct {
	Old     int64           `json:"old"`     // before the horizon
	Seconds map[int64]int64 `json:"seconds"` // by Unix time
}

func (h *histogram) add(at time.Time, lines int64, now time.Time) {
	if h.Seconds == nil {
		h.Seconds = make(map[int64]int64)
	}
	h.Seconds[min(at.Unix(), now.Add(horizon).Unix())] += lines
	if len(h.Seconds) < maxSeconds {
		return
	}
	oldest := now.Add(-horizon).Unix()
	for second, n := range h.Seconds {
		if second < oldest {
			h.Old += n
			delete(h.Seconds, second)
		}
	}
}

// before counts the lines before a whole second. It is exact only within the horizon.
func (h *histogram) before(at time.Time) int64 {
	sum := h.Old
	for second, n := range h.Seconds {
		if second < at.Unix() {
			sum += n
		}
	}
	return sum
}

// finalBurst counts the lines of the last two seconds that had any between two times.
func (h *histogram) finalBurst(from, until time.Time) int64 {
	var last int64
	for second := range h.Seconds {
		if second >= from.Unix() && second < until.Unix() {
			last = max(last, second)
		}
	}
	return h.Seconds[last] + h.Seconds[last-1]
}

// received counts the lines of one file that have arrived.
//
// An alert does not say when logcollector read its line. That was after Vault wrote it and before the alert was made, so each line is
// counted at both ends of that time. A difference between the clocks of agent and manager widens it, and causes no false report.
type received struct {
	Since    time.Time `json:"since"`  // lines that arrived earlier are not counted
	Newest   time.Time `json:"newest"` // the latest of the times in Earliest
	Earliest histogram `json:"earliest"`
	Latest   histogram `json:"latest"`
	Arrived  histogram `json:"arrived"`
}

// add returns the earliest time at which the lines can have been read.
func (r *received) add(lines int64, written, arrived, now time.Time) time.Time {
	earliest := earlier(written, arrived)
	r.Newest = later(r.Newest, earlier(earliest, now))
	r.Earliest.add(earliest, lines, now)
	r.Latest.add(later(written.Add(readDelay), arrived), lines, now)
	r.Arrived.add(arrived, lines, now)
	return earliest
}

// mostReadBy is the largest number of the lines that logcollector can have read by some moment of a second.
func (r *received) mostReadBy(second time.Time) int64 {
	return r.Earliest.before(second.Add(time.Second))
}

// leastReadBy is the smallest such number.
func (r *received) leastReadBy(second time.Time) int64 { return r.Latest.before(second) }

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

package loss

import (
	"time"

	"custom-vault/internal/domain/wazuh"
)

const (
	// leastMissing is the smallest shortfall that is reported, in lines. It allows for requests without a response where only
	// responses make alerts.
	leastMissing = 5
	// saturatedLines within two seconds show an agent that sends as fast as it may, so more lines wait in its buffer.
	saturatedLines = 400
	// patienceInGraces is how long a shortfall waits if no newer line shows that the way is clear.
	patienceInGraces = 5
	maxSamples       = 16
)

// Stream is one file of audit records on one agent.
type Stream struct {
	Cluster  string        `json:"cluster"`
	Agent    wazuh.AgentID `json:"agent"`
	Location string        `json:"location"`
}

// Reading is what logcollector says about a file. It renews its statistics once a minute. The counters start at zero when
// logcollector starts, and when it finds the file rotated.
type Reading struct {
	Run     string    `json:"run"` // changes when logcollector restarts
	Started time.Time `json:"started"`
	At      time.Time `json:"at"`     // in whole seconds, by the agent's clock
	Events  int64     `json:"events"` // lines read, including the dropped ones
	Drops   int64     `json:"drops"`

	// The same two counters since the statistics before.
	RecentEvents int64 `json:"-"`
	RecentDrops  int64 `json:"-"`

	Resumes       bool          `json:"-"` // after a restart logcollector continues where it stopped
	QueueSize     int64         `json:"-"` // in lines
	RotationCheck time.Duration `json:"-"` // how long it may take to find the file rotated
	Comparable    bool          `json:"-"` // each line of the file makes an alert, and At can be trusted
}

// follows reports whether the counters have run on since an earlier reading.
func (r Reading) follows(before Reading) bool {
	if r.Run != before.Run || r.Events < before.Events || r.Drops < before.Drops {
		return false
	}
	return before.Events == 0 || r.Events > r.RecentEvents
}

// sample is a reading that waits for the lines that it has counted.
type sample struct {
	From      time.Time `json:"from"` // of the lines that are new since the sample before
	At        time.Time `json:"at"`
	Sent      int64     `json:"sent"`   // by logcollector, summed over all resets of its counters
	Active    time.Time `json:"active"` // when it was fetched, or when the last of its lines arrived
	Reset     bool      `json:"reset,omitempty"`
	Restarted bool      `json:"restarted,omitempty"` // At is the start of logcollector
	Events    int64     `json:"events,omitempty"`    // since the reset
	QueueSize int64     `json:"queue_size,omitempty"`
}

// balance is the most by which the lines sent can have exceeded the lines received at a verified sample.
type balance struct {
	At   time.Time `json:"at"`
	Most int64     `json:"most"`
}

// tally compares the lines sent with the lines received.
type tally struct {
	Received received  `json:"received"`
	Sent     int64     `json:"sent"`
	Pending  []sample  `json:"pending,omitempty"`
	Balances []balance `json:"balances,omitempty"`
	Verified time.Time `json:"verified,omitzero"`
	Doubted  bool      `json:"doubted,omitempty"` // the last sample had a shortfall that the next one has to confirm
}

// Meter measures one stream. Its JSON form is stored.
type Meter struct {
	V int `json:"v"`
	Stream
	Last  Reading   `json:"last,omitzero"`
	Used  time.Time `json:"used"`            // when a line or a reading last came
	First time.Time `json:"first,omitzero"`  // when the first line arrived
	Tally *tally    `json:"tally,omitempty"` // stored only by a daemon that stops: after a crash it would lack lines
	// BusyUntil is until when a response stands for its request, too.
	BusyUntil time.Time `json:"busy_until,omitzero"`
}

func (m *Meter) withoutTally() Meter {
	bare := *m
	bare.Tally = nil
	return bare
}

func (m *Meter) count(lines int64, written, arrived, now time.Time) {
	m.Used = now
	if m.First.IsZero() {
		m.First = arrived
	}
	earliest := m.Tally.Received.add(lines, written, arrived, now)
	for i := range m.Tally.Pending {
		if s := &m.Tally.Pending[i]; earliest.Before(s.At.Add(time.Second)) {
			s.Active = later(s.Active, earlier(arrived, now))
		}
	}
}

// observe takes a reading, and returns the losses that it shows by itself.
func (m *Meter) observe(r Reading, now time.Time) (found []Loss) {
	before := m.Last
	m.Used = now
	if r.Run == before.Run && r.At.Equal(before.At) {
		return nil
	}
	m.Last = r
	if before.Run == "" {
		before = m.assumedBefore(r, now)
	}
	next := sample{From: before.At.Add(-readDelay), At: r.At, Active: now}
	events, drops := r.Events-before.Events, r.Drops-before.Drops
	if !r.follows(before) {
		events, drops = r.Events, r.Drops
		next.Reset, next.Events, next.QueueSize = true, r.Events, r.QueueSize
	}
	if r.Run != before.Run {
		started := later(r.Started, before.At)
		if hasRecords := r.Events > 0 || before.Events > 0 || !m.First.IsZero(); hasRecords && !r.Resumes {
			found = append(found, Loss{From: next.From, Until: started.Add(readDelay), Skipped: true})
		}
		m.await(r, sample{From: next.From, At: started, Active: now, Restarted: true})
	} else if next.Reset {
		next.From = next.From.Add(-r.RotationCheck)
	}
	if drops = max(drops, r.RecentDrops); drops > 0 {
		found = append(found, Loss{From: next.From, Until: r.At.Add(time.Second), Dropped: drops})
	}
	m.Tally.Sent += events - drops
	m.await(r, next)
	return found
}

// assumedBefore stands in for the reading before the first one.
func (m *Meter) assumedBefore(first Reading, now time.Time) Reading {
	if !m.First.IsZero() && m.First.Before(first.Started) {
		return Reading{Run: "before " + first.Run, At: m.First}
	}
	if now.Sub(first.Started) > Keep {
		return Reading{
			Run: first.Run, At: first.At.Add(-time.Minute),
			Events: first.Events - first.RecentEvents, Drops: first.Drops - first.RecentDrops,
		}
	}
	m.await(first, sample{From: first.Started, At: first.Started, Active: now})
	return Reading{Run: first.Run, At: first.Started}
}

// await queues a sample with the present sum of the lines sent.
func (m *Meter) await(r Reading, s sample) {
	t := m.Tally
	if !r.Comparable {
		t.Pending, t.Balances, t.Verified = nil, nil, time.Time{}
		return
	}
	s.Sent = t.Sent
	t.Pending = appendBounded(t.Pending, s)
}

// verify compares the samples whose lines have had time to arrive. All alerts until readUntil have been counted.
// Where only responses make alerts, requests that Vault is still working on look lost, so a shortfall has to show in two samples.
func (t *tally) verify(readUntil, now time.Time, grace time.Duration, onlyResponses bool) (found []Loss) {
	for len(t.Pending) > 0 {
		s := t.Pending[0]
		if s.At.Before(t.Received.Since.Add(grace)) || now.Sub(s.At) > horizon {
			t.Pending = t.Pending[1:]
			continue
		}
		quiet := readUntil.Sub(s.Active)
		if quiet < grace {
			break
		}
		least := s.Sent - t.Received.mostReadBy(s.At)
		missing, from := t.shortfall(least)
		overtaken := t.Received.Newest.After(s.At.Add(time.Second))
		if missing > 0 && !overtaken && quiet < patienceInGraces*grace {
			break
		}
		if t.mayHaveOverflowed(s) {
			found = append(found, Loss{From: s.From, Until: s.At.Add(time.Second), Uncounted: true})
		}
		t.Pending = t.Pending[1:]
		t.Doubted = missing > 0 && onlyResponses && !t.Doubted
		if t.Doubted {
			continue
		}
		if missing > 0 {
			found = append(found, Loss{From: from, Until: s.At.Add(time.Second), Missing: missing})
			for i := range t.Balances {
				t.Balances[i].Most = max(t.Balances[i].Most, least)
			}
		}
		t.Balances = appendBounded(t.Balances, balance{At: s.At, Most: s.Sent - t.Received.leastReadBy(s.At)})
		if !s.Restarted { // what was written before a start is read after it
			t.Verified = s.At
		}
	}
	return found
}

// shortfall returns how many lines are certainly missing since an earlier sample, and since when. least is the least by which the
// lines sent exceed the lines received now.
func (t *tally) shortfall(least int64) (missing int64, from time.Time) {
	for _, b := range t.Balances {
		missing = max(missing, least-b.Most)
	}
	if missing < leastMissing {
		return 0, time.Time{}
	}
	for _, b := range t.Balances {
		if least-b.Most == missing {
			from = b.At.Add(-readDelay)
		}
	}
	return missing, from
}

// mayHaveOverflowed reports whether lines can have been lost that no counter shows any more.
func (t *tally) mayHaveOverflowed(s sample) bool {
	if s.Restarted { // the agent's buffer ends with its process
		return t.Received.Arrived.finalBurst(s.From, s.At) >= saturatedLines
	}
	if !s.Reset {
		return false
	}
	// A queue overflows only after it has taken as many lines as it holds.
	uncounted := t.Received.mostReadBy(s.At) - t.Received.leastReadBy(s.From.Add(readDelay)) - s.Events
	return uncounted >= s.QueueSize
}

func appendBounded[T any](list []T, item T) []T {
	return append(list[max(0, len(list)+1-maxSamples):], item)
}

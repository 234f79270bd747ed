package loss

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// Bounds of the tracker.
const (
	// Keep is how long a loss is remembered, and counts as a fault.
	Keep = 24 * time.Hour
	// pause without a sign ends a loss.
	pause = 2 * time.Minute
	// fullFor is how long after "buffer is full" the agent's "buffer is normal" still ends that loss.
	fullFor = time.Hour
	// busyFor is how long after an alert of the profile for busy sites a stream counts as having that profile.
	busyFor = time.Hour

	maxLosses  = 256
	maxStreams = 256
)

// Tracker measures all streams, and collects their losses. It is safe for concurrent use.
type Tracker struct {
	mu            sync.Mutex
	since         time.Time // from when on this process counts
	meters        map[Stream]*Meter
	probes        probes
	losses        []Loss // the oldest first
	changedLosses map[string]Loss
	changedMeters map[Stream]bool
}

// NewTracker knows no stream.
func NewTracker() *Tracker {
	return &Tracker{meters: make(map[Stream]*Meter), changedLosses: make(map[string]Loss), changedMeters: make(map[Stream]bool)}
}

// Resume takes up the losses of an earlier process, the oldest first, and its meters.
func (t *Tracker) Resume(losses []Loss, meters []Meter, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.losses, t.since = losses, now
	for _, m := range meters {
		if m.V != Version {
			continue
		}
		if m.Tally == nil {
			m.Tally = t.newTally()
		}
		t.meters[m.Stream] = &m
	}
}

func (t *Tracker) newTally() *tally { return &tally{Received: received{Since: t.since}} }

// meterOf returns nil if there are too many streams.
func (t *Tracker) meterOf(s Stream, now time.Time) *Meter {
	if m := t.meters[s]; m != nil {
		return m
	}
	maps.DeleteFunc(t.meters, func(_ Stream, m *Meter) bool { return now.Sub(m.Used) > Keep })
	if len(t.meters) >= maxStreams {
		return nil
	}
	t.meters[s] = &Meter{V: Version, Stream: s, Tally: t.newTally()}
	return t.meters[s]
}

// Count takes an alert about a line from a source of audit records of a cluster.
func (t *Tracker) Count(cluster string, a *alert.Alert, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	written := a.Timestamp
	if r := a.Record; r != nil {
		written = cmp.Or(r.Written(), written)
		if r.Path == probePath {
			t.probes.arrived(r.RequestID)
		}
	}
	if m := t.meterOf(Stream{cluster, a.Agent.ID, a.Location}, now); m != nil {
		m.count(m.linesOf(a), written, a.Timestamp, now)
	}
}

// linesOf is the number of lines that an alert accounts for. With the profile for busy sites most requests make no alert, so a
// response stands for its request, too. The alerts of a site's own rules do not name the profile, so it is remembered.
func (m *Meter) linesOf(a *alert.Alert) int64 {
	if a.InGroup(alert.GroupBusy) {
		m.BusyUntil = later(m.BusyUntil, a.Timestamp.Add(busyFor))
	}
	if !a.Timestamp.Before(m.BusyUntil) {
		return 1
	}
	if a.Record != nil && a.Record.Type == "request" {
		return 0
	}
	return 2
}

// Observe takes logcollector's statistics about a stream. The same reading may be given repeatedly.
func (t *Tracker) Observe(s Stream, r Reading, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.meterOf(s, now)
	if m == nil {
		return
	}
	if !r.At.Equal(m.Last.At) {
		t.changedMeters[s] = true
	}
	t.add(s, m.observe(r, now)...)
}

// Verify looks for lines of a stream that were sent and have not arrived. Call it only while the agent is connected. All alerts
// until readUntil have been counted; grace is how long a line may be overtaken by newer ones.
func (t *Tracker) Verify(s Stream, readUntil, now time.Time, grace time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.meters[s]
	if m == nil {
		return
	}
	t.add(s, m.Tally.verify(readUntil, now, grace, now.Before(m.BusyUntil))...)
	if overdue := t.probes.takeOverdue(s, m.Tally.Verified); len(overdue) > 0 {
		t.add(s, Loss{From: overdue[0].from, Until: m.Tally.Verified, Probes: len(overdue)})
	}
}

// Expect notes a request that Vault has answered while an agent of the cluster gave no statistics.
func (t *Tracker) Expect(cluster string, agent wazuh.AgentID, requestID string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	from := now
	for s, m := range t.meters {
		if s.Cluster == cluster && s.Agent == agent && !m.Last.At.IsZero() {
			from = earlier(from, m.Last.At)
		}
	}
	t.probes.expect(probe{cluster: cluster, agent: agent, requestID: requestID, sent: now, from: from.Add(-readDelay)})
}

// Buffer takes what an agent of a cluster reports of its buffer.
func (t *Tracker) Buffer(cluster string, b alert.Buffer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := Stream{Cluster: cluster, Agent: b.Agent}
	if b.Full {
		t.add(s, Loss{From: b.At, Until: b.At, Full: true})
	} else if l := t.last(s); l != nil && l.Full && b.At.Sub(l.Until) < fullFor {
		t.add(s, Loss{From: l.From, Until: b.At})
	}
}

// last is the newest loss of a stream's agent; nil if there is none.
func (t *Tracker) last(s Stream) *Loss {
	for i := len(t.losses) - 1; i >= 0; i-- {
		if l := &t.losses[i]; l.Cluster == s.Cluster && l.Agent == s.Agent {
			return l
		}
	}
	return nil
}

// add joins each loss to the agent's newest one, unless a pause lies between them.
func (t *Tracker) add(s Stream, found ...Loss) {
	for _, next := range found {
		l := t.last(s)
		if l == nil || next.From.Sub(l.Until) > pause {
			next.V, next.Cluster, next.Agent = Version, s.Cluster, s.Agent
			t.losses = append(t.losses[max(0, len(t.losses)+1-maxLosses):], next)
			l = &t.losses[len(t.losses)-1]
		} else {
			l.add(next)
		}
		t.changedLosses[s.Cluster+" "+l.Key()] = *l
	}
}

// TakeChanges returns the losses and the meters that have changed since the last call. The meters have no counts.
func (t *Tracker) TakeChanges() (losses []Loss, meters []Meter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for s := range t.changedMeters {
		if m := t.meters[s]; m != nil {
			meters = append(meters, m.withoutTally())
		}
	}
	losses = slices.Collect(maps.Values(t.changedLosses))
	clear(t.changedLosses)
	clear(t.changedMeters)
	return losses, meters
}

// Meters returns the meters that have had a reading. With counts, they share memory with the tracker: that is for a daemon that has
// stopped counting.
func (t *Tracker) Meters(withCounts bool) (meters []Meter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range t.meters {
		switch {
		case m.Last.Run == "":
		case withCounts:
			meters = append(meters, *m)
		default:
			meters = append(meters, m.withoutTally())
		}
	}
	return meters
}

// Progress is how far a stream has been measured.
type Progress struct {
	Stream
	LastLine time.Time // when the newest line that has arrived was written
	Verified time.Time // until when the lines sent were compared with the lines received
}

// Streams lists the streams that have had a line or a reading.
func (t *Tracker) Streams() (all []Progress) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for s, m := range t.meters {
		all = append(all, Progress{Stream: s, LastLine: m.Tally.Received.Newest, Verified: m.Tally.Verified})
	}
	return all
}

// Between returns the losses of a cluster that overlap a time, the oldest first.
func (t *Tracker) Between(cluster string, from, until time.Time) (found []Loss) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.losses {
		if l.Cluster == cluster && l.Overlaps(from, until) {
			found = append(found, l)
		}
	}
	return found
}

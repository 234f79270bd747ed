package loss

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// Bounds of the tracker.
const (
	// Keep is how long a loss is remembered, and counts as a fault.
	Keep = 24 * time.Hour
	// grace is how long a response waits for its request: analysisd's threads may swap two lines.
	grace = 3 * time.Second
	// leastResponses make a loss. Fewer are no proof: a request may have been written before the device was added.
	leastResponses = 3
	// pause without a sign ends a loss.
	pause = 5 * time.Minute
	// fullFor is how long after "buffer is full" the agent's "buffer is normal" still ends that loss.
	fullFor = time.Hour

	maxRequests = 1 << 16 // ids, two minutes' worth at 500 requests a second
	maxOrphans  = 1 << 14 // responses that wait
	maxLosses   = 256
)

// Tracker pairs the responses in Vault's audit log with their requests. It is safe for concurrent use.
type Tracker struct {
	mu       sync.Mutex
	seed     maphash.Seed
	requests map[uint64]struct{}
	order    []uint64 // ring of the keys of requests
	next     int
	orphans  map[uint64]orphan
	unnamed  int       // cut records without an id; each may be the request of one orphan
	resumed  bool      // the first record is still to come, and follows records that an earlier process read
	warmUp   time.Time // until then, or until the first pair, responses may answer requests from before the start
	losses   []Loss    // the oldest first, with those that have too few responses to count
	changed  map[string]Loss
}

type orphan struct {
	cluster     string
	agent       wazuh.AgentID
	at, noticed time.Time
}

// NewTracker knows no request.
func NewTracker() *Tracker {
	return &Tracker{seed: maphash.MakeSeed(), requests: make(map[uint64]struct{}), orphans: make(map[uint64]orphan), changed: make(map[string]Loss)}
}

// Resume takes up the losses of an earlier process, the oldest first.
func (t *Tracker) Resume(losses []Loss) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.losses, t.resumed = losses, true
}

// Record takes an audit record from a source of a cluster.
func (t *Tracker) Record(cluster string, a *alert.Alert, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.resumed {
		t.resumed, t.warmUp = false, a.Timestamp.Add(time.Second)
	}
	r := a.Record
	key := maphash.Comparable(t.seed, [2]string{cluster, r.RequestID})
	_, paired := t.requests[key]
	switch {
	case r.RequestID == "":
		if r.Cut {
			t.unnamed = min(t.unnamed+1, maxOrphans)
		}
	case paired:
		t.warmUp = time.Time{}
	case r.Type != "response":
		delete(t.orphans, key)
		t.remember(key)
	case a.InGroup(alert.GroupBusy): // its request has no alert
	case r.Error != "", strings.HasPrefix(r.Path, "sys/audit"), a.Timestamp.Before(t.warmUp):
		// A standby of OpenBao, a quota and a device that is being added write a response alone.
	case len(t.orphans) < maxOrphans:
		t.orphans[key] = orphan{cluster, a.Agent.ID, a.Timestamp, now}
	}
}

func (t *Tracker) remember(key uint64) {
	t.requests[key] = struct{}{}
	if len(t.order) < maxRequests {
		t.order = append(t.order, key)
		return
	}
	delete(t.requests, t.order[t.next])
	t.order[t.next], t.next = key, (t.next+1)%maxRequests
}

// Buffer takes what an agent of a cluster reports of its buffer.
func (t *Tracker) Buffer(cluster string, b alert.Buffer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if b.Full {
		t.extend(cluster, b.Agent, b.At, func(l *Loss) { l.Full = true })
	} else if l := t.last(cluster, b.Agent); l != nil && l.Full && b.At.After(l.Until) && b.At.Sub(l.Until) < fullFor {
		l.Until = b.At
		t.changed[cluster+" "+l.Key()] = *l
	}
}

func (t *Tracker) last(cluster string, agent wazuh.AgentID) *Loss {
	for i := len(t.losses) - 1; i >= 0; i-- {
		if l := &t.losses[i]; l.Cluster == cluster && l.Agent == agent {
			return l
		}
	}
	return nil
}

func (t *Tracker) extend(cluster string, agent wazuh.AgentID, at time.Time, sign func(*Loss)) {
	l := t.last(cluster, agent)
	if l == nil || at.Sub(l.Until) > pause {
		t.losses = append(t.losses[max(0, len(t.losses)+1-maxLosses):], Loss{V: Version, Cluster: cluster, Agent: agent, From: at, Until: at})
		l = &t.losses[len(t.losses)-1]
	}
	if at.After(l.Until) {
		l.Until = at
	}
	if sign(l); l.proved() {
		t.changed[cluster+" "+l.Key()] = *l
	}
}

func (l Loss) proved() bool { return l.Full || l.Responses >= leastResponses }

// Settle counts the responses that have waited for long enough, and returns the losses that are new or have grown since
// the last call.
func (t *Tracker) Settle(now time.Time) (changed []Loss) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var due []orphan
	for key, o := range t.orphans {
		if now.Sub(o.noticed).Abs() >= grace {
			delete(t.orphans, key)
			due = append(due, o)
		}
	}
	slices.SortFunc(due, func(a, b orphan) int { return a.at.Compare(b.at) })
	excused := min(t.unnamed, len(due))
	if t.unnamed -= excused; len(t.orphans) == 0 && len(due) > 0 {
		t.unnamed = 0
	}
	for _, o := range due[excused:] {
		t.extend(o.cluster, o.agent, o.at, func(l *Loss) { l.Responses++ })
	}
	for _, l := range t.changed {
		changed = append(changed, l)
	}
	clear(t.changed)
	return changed
}

// Between returns the losses of a cluster that overlap a time, the oldest first.
func (t *Tracker) Between(cluster string, from, until time.Time) (found []Loss) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.losses {
		if l.Cluster == cluster && l.proved() && l.Overlaps(from, until) {
			found = append(found, l)
		}
	}
	return found
}

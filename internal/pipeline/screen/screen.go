// Package screen tells what is our own from what is not: our events that come back, our requests in Vault's audit log,
// the intruder who uses our token (Intruders), the orders of another manager (OtherManager), and lines that only look
// like Vault's (ForeignLines). Each detector owns its state. The package must never decide by what an attacker can
// choose: display names and user agents do not count.
package screen

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
)

// Verdict is what an alert is to us.
type Verdict string

// The verdicts.
const (
	Foreign  Verdict = "foreign"  // not ours: it goes on
	Echo     Verdict = "echo"     // an event of ours, published
	Lookup   Verdict = "lookup"   // a request of ours to Vault
	Suspect  Verdict = "suspect"  // our token, but none of our requests explains the record: not yet, or never
	Stranger Verdict = "stranger" // the same, with a token that has our policy and is not known as ours
	Peer     Verdict = "peer"     // the token of another manager's daemon
)

// SuspectTimeout is how long a suspect may wait for the request that explains it. A request is in the audit log before
// its answer is here, and none of ours waits longer than this for an answer.
const SuspectTimeout = 30 * time.Second

// MaxSuspects bounds the suspects that wait. Where there are more, those that have waited longest are judged before
// their time.
const MaxSuspects = 10_000

// Self is how our own tokens for a cluster show in its audit records.
type Self struct {
	Accessors []string             // of the present tokens: raw, and hashed for each device that hashes
	Replaced  map[string]time.Time // the same of former ones, which were ours until then
	EntityIDs []string             // of the AppRole role as which we log in. Any other entity that our token carries is somebody else's
	Peers     []string             // accessors and entities of other managers' tokens
}

// Screen knows our requests. It is safe for concurrent use.
type Screen struct {
	self func(cluster string) Self
	log  RequestLog

	mu       sync.Mutex
	requests requests
	suspects []PendingSuspect
	reported map[string]time.Time // request ids of intruders, and when they were judged
}

// PendingSuspect is the alert of a suspect or a stranger, and until when it waits.
type PendingSuspect struct {
	Alert   *alert.Alert
	Cluster string
	Until   time.Time
	Own     bool // when it was judged: the token is ours

	sentBefore int // how many requests we had sent when the alert came
}

// New returns a screen that knows what is noted. self is asked anew each time: tokens are renewed.
func New(self func(cluster string) Self, notes RequestLog) *Screen {
	return &Screen{self: self, log: notes, requests: newRequests(), reported: make(map[string]time.Time)}
}

// Read takes up what our processes have noted since it was last called. It is to be called before alerts are judged: a
// request is noted before it is sent, and so before its record can be here.
func (s *Screen) Read(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	notes, since := s.log.Read(now)
	for _, note := range notes {
		if note.Sent != nil {
			s.requests.addSent(note.Sent)
		} else {
			s.requests.setID(note.Number, note.ID, now)
			s.requests.changed = true
		}
	}
	s.requests.forget(since)
}

// Judge says what an alert of a cluster is; of no cluster the name is empty. A suspect is kept, and judged again by
// Due.
func (s *Screen) Judge(a *alert.Alert, cluster string, now time.Time) Verdict {
	if a.Kind == alert.KindOwn {
		return Echo
	}
	if a.Record == nil || cluster == "" {
		return Foreign
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !a.Record.Forwarded && s.requests.isKnown(a.Record, cluster) {
		return Lookup
	}
	actor, self := a.Record.Actor(), s.self(cluster)
	if self.isPeer(actor) {
		if a.InGroup(alert.GroupOwn) {
			return Lookup
		}
		return Peer
	}
	// Such as we are with a token that is revoked. What a record that was cut does not tell any more is no such thing.
	nobody := actor.Acting != alert.ActingToken && actor.Acting != alert.ActingUnknown && actor.Accessor+actor.EntityID == ""
	w := PendingSuspect{Alert: a, Cluster: cluster, Until: now.Add(SuspectTimeout), sentBefore: s.requests.sent}
	mayBeOurs := self.is(a) || asksLikeUs(a) || nobody && s.requests.addresses[cluster][a.Record.RemoteAddress]
	switch {
	case a.Record.Forwarded && mayBeOurs && s.explainForwarded(w):
		return Lookup
	case self.is(a):
		return s.suspect(w, Suspect)
	case asksLikeUs(a):
		return s.suspect(w, Stranger)
	case nobody && !a.Record.Forwarded && s.requests.matchAnonymous(w):
		return Lookup
	}
	return Foreign
}

// suspect lets a record wait with this verdict, unless a request of ours explains it at once. s.mu is held.
func (s *Screen) suspect(w PendingSuspect, verdict Verdict) Verdict {
	if s.explainWaiting(); s.explain(w, false) {
		return Lookup
	}
	s.suspects = append(s.suspects, w)
	return verdict
}

// asksLikeUs says whether a token with the policy of our look-ups asks about others. The rules take such a request for
// one of ours, so that it raises no alarm but ours. What a token asks about itself is nobody's concern.
func asksLikeUs(a *alert.Alert) bool {
	path := strings.Trim(a.Record.Path, "/")
	return a.InGroup(alert.GroupOwn) && !a.InGroup(alert.GroupSealer) && path != "auth/token/lookup-self" && path != "auth/token/renew-self"
}

// is reports whether the token of a record was ours at its time.
func (own Self) is(a *alert.Alert) bool {
	actor := a.Record.Actor()
	if until, former := own.Replaced[actor.Accessor]; former && cmp.Or(a.Record.Time, a.Timestamp).Before(until) {
		return true
	}
	return actor.Accessor != "" && slices.Contains(own.Accessors, actor.Accessor) ||
		actor.EntityID != "" && slices.Contains(own.EntityIDs, actor.EntityID)
}

func (own Self) isPeer(actor alert.Actor) bool {
	return actor.Accessor != "" && slices.Contains(own.Peers, actor.Accessor) || actor.EntityID != "" && slices.Contains(own.Peers, actor.EntityID)
}

// explain says whether a request of ours explains the record. s.mu is held.
func (s *Screen) explain(w PendingSuspect, last bool) bool {
	if s.requests.isKnown(w.Alert.Record, w.Cluster) {
		return true
	}
	id := w.Alert.Record.RequestID
	if id == "" || !s.requests.remember(w.Alert) { // its own request is not in the log: it would use up that of another record
		return false
	}
	if s.requests.succeeded(w.Alert.Record) {
		s.requests.outcomes[id] = alert.Done
		if wrong := s.requests.guessed[id]; wrong != nil { // the first record of the request did not show that
			s.setID(wrong, "")
		}
	}
	found := s.requests.match(w, last)
	if found == nil {
		if w.Alert.Record.Type == "response" && !s.requests.succeeded(w.Alert.Record) {
			s.requests.outcomes[id] = alert.Failed
		}
		return last && s.requests.forgotSeries(w)
	}
	s.setID(found, id)
	return true
}

// setID notes which record a request explains, also for the next process. s.mu is held.
func (s *Screen) setID(o *open, id string) {
	s.requests.setID(o.number, id, o.at)
	s.log.Found(o.number, id)
}

// explainWaiting lets the suspects take their requests, in the order in which they came. A later record has more
// requests to choose from, so it must not choose first. s.mu is held.
func (s *Screen) explainWaiting() {
	if !s.requests.changed {
		return
	}
	for _, w := range s.suspects {
		s.requests.isKnown(w.Alert.Record, w.Cluster) // learns our addresses
	}
	s.requests.changed = false
	for _, w := range s.suspects {
		s.explain(w, false)
	}
}

// Restore takes up suspects that were waiting when the process before this one ended. However its clock stood, none
// waits for longer than a new one.
func (s *Screen) Restore(waiting []PendingSuspect, now time.Time) {
	s.Read(now)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range waiting {
		w.sentBefore = s.requests.sentUntil(w.kind(), w.Until.Add(-SuspectTimeout))
		if most := now.Add(SuspectTimeout); w.Until.After(most) {
			w.Until = most
		}
		s.suspects = append(s.suspects, w)
	}
}

// Due judges the suspects that a request of ours explains by now, and those whose patience is over. It returns the keys
// of all of them, and of those that nothing explains one for each request: it is somebody else's.
func (s *Screen) Due(now time.Time) (intruders []PendingSuspect, settled []alert.Key) {
	s.Read(now)
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.reported, func(_ string, at time.Time) bool { return now.Sub(at) > 2*SuspectTimeout })
	s.explainWaiting()
	early := len(s.suspects) - MaxSuspects
	waiting := s.suspects[:0]
	for i, w := range s.suspects {
		over := !w.Until.After(now) || i < early
		ours := s.requests.isKnown(w.Alert.Record, w.Cluster) || over && s.explain(w, true)
		if !ours && !over {
			waiting = append(waiting, w)
			continue
		}
		settled = append(settled, w.Alert.Key)
		delete(s.requests.outcomes, w.Alert.Record.RequestID)
		if !ours && s.isFirstReport(w.Alert, now) {
			w.Own = s.self(w.Cluster).is(w.Alert)
			intruders = append(intruders, w)
		}
	}
	clear(s.suspects[len(waiting):])
	s.suspects = waiting
	return intruders, settled
}

// isFirstReport says whether an unexplained record tells of an intruder for the first time: each request has two
// records, and as many again for each further audit device.
func (s *Screen) isFirstReport(a *alert.Alert, now time.Time) bool {
	if !s.requests.remember(a) {
		return false
	}
	_, again := s.reported[a.Record.RequestID]
	s.reported[a.Record.RequestID] = now
	return !again || a.Record.RequestID == ""
}

// MayBeOurs reports whether a record has a token of ours or of a peer. It changes nothing.
func (s *Screen) MayBeOurs(a *alert.Alert, cluster string) bool {
	self := s.self(cluster)
	return self.is(a) || self.isPeer(a.Record.Actor()) && a.InGroup(alert.GroupOwn) || asksLikeUs(a)
}

// Remembers says whether we would know of what an audit record tells, if it had been us.
func (s *Screen) Remembers(a *alert.Alert) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests.remember(a)
}

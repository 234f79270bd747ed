// Package observe counts what a subject did in windows of time, by Vault's clock, and knows what is new about it. It is
// pure: the daemon's time is an argument. It must never read a clock, a file or the network.
package observe

import (
	"container/list"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/session"
)

// Bounds on memory. What is forgotten first is the subject that was idle longest, and of a subject what it did over and
// over. Addresses, which are the subjects that Vault does not know, have places of their own, a quarter as many: a
// flood that needs no token drives out nothing else.
const (
	MaxSubjects = 100_000
	MaxActs     = 256       // per subject; counts above it say "at least"
	maxAllActs  = 300_000   // of all subjects, 24 bytes each
	maxHabits   = 3_000_000 // of all subjects, 8 bytes each
)

// Observations is what is known of a subject when one of its alerts is decided, that alert included.
type Observations struct {
	Subject    string `json:"subject,omitempty"`
	Requests   int    `json:"requests"`
	Reads      int    `json:"reads"`
	Deletes    int    `json:"deletes"`
	Denied     int    `json:"denied"`
	Paths      int    `json:"paths"`       // distinct
	FirstToday bool   `json:"first_today"` // the subject's first act of that day (UTC, Vault's clock)
	AtLeast    bool   `json:"at_least"`    // more acts than are kept: the true counts are higher

	Last1m   Span              `json:"-"`
	Last5m   Span              `json:"-"`
	Last10m  Span              `json:"-"`
	Last1h   Span              `json:"-"`
	Usual    Usual             `json:"-"`
	New      Novelty           `json:"-"`
	Pattern  Pattern           `json:"-"`
	Baseline baseline.Facts    `json:"-"` // filled by Detect
	Findings detector.Findings `json:"-"` // likewise
	Maker    string            `json:"-"` // the subject that made the token, if it was another one
	Lately   Lately            `json:"-"` // for people; asked for only where somebody reads it
	Session  Session           `json:"-"`
}

// Doing is an audit record, with what is known of it besides.
type Doing struct {
	Cluster  string
	Subject  string        // who did it; empty: nobody who could be told from others
	Record   *alert.Record // nil: there is none, or a part of it is missing
	Network  string        // name of the declared network that it came from
	Outside  bool          // networks are declared, and it came from none of them
	Declared bool          // it fits a declared job
	Accepted Times

	route   endpoint.Route  // of Record; Add finds it
	session session.Session // likewise
}

// Windows holds what all subjects did. It is not safe for concurrent use: the pipeline is its one owner.
type Windows struct {
	subjects map[[2]string]*subject // by cluster and name
	known    pool
	nobody   pool // addresses
	shared   shared

	requests requests
	cut      requests // of which a part is missing; without an id and an operation
	foreign  requests // claimed by lines that did not come from Vault's logs; without anything in common

	round   uint32 // of counting
	places  []met  // by their number
	origins []met
	listed  map[uint32]listedFolder // reused by walked

	revocations []Revocation
	sessions    session.Tracker
	detectors   *detector.Tracker
}

// pool is subjects that share a bound.
type pool struct {
	idle       *list.List // of *subject, front = most recently active
	acting     *list.List // those of them that have acts, in the same order
	limit      int        // subjects
	mostActs   int
	acts       int
	mostHabits int
	habits     int
	lost       int64 // time of the newest act of all subjects that were forgotten
	forgotten  int64 // the same, for telling who is new: that does not hang on the last minutes before a crash
}

func newPool(limit, acts, habits int) pool {
	return pool{idle: list.New(), acting: list.New(), limit: max(1, limit), mostActs: acts, mostHabits: habits}
}

// subject is somebody, and what is known of him.
type subject struct {
	state
	name         [2]string
	pool         *pool
	idle, acting *list.Element
}

// New returns empty windows for at most limit subjects that Vault knows.
func New(limit int) *Windows {
	return &Windows{
		subjects: make(map[[2]string]*subject), shared: newShared(), detectors: detector.NewTracker(),
		known: newPool(limit, maxAllActs, maxHabits), nobody: newPool(limit/4, maxAllActs/4, maxHabits/4),
		places: make([]met, maxNumbers), origins: make([]met, maxNumbers), listed: make(map[uint32]listedFolder),
	}
}

// Add counts a record for a subject and returns what is now known of it. Each request counts once, though it has two
// records. A record without a subject, or with a time that is not accepted, counts nowhere: it makes no subject known,
// and nobody's first act of the day.
func (w *Windows) Add(d Doing) Observations {
	if d.Subject == "" || d.Record == nil || !d.Accepted.Hold(d.Record.Time) {
		return Observations{Subject: d.Subject}
	}
	s := w.touch([2]string{d.Cluster, d.Subject})
	today := dayOf(d.Record.Time)
	first := today > s.Day
	if first {
		s.Day, s.NewSecrets = today, 0
	}
	s.prune(d.Accepted.From.Add(-longest).UnixMicro())
	d.route = endpoint.RouteOf(d.Record)
	d.session = w.sessions.Observe(d.Cluster, d.Subject, d.Record, w.revocations)
	next := deedOf(d)
	w.shared.keepPath(next, d.Record)
	a := next.act
	if d.Record.Forwarded {
		s.retract(a.ID)
	} else {
		a = w.note(s, d, next, today)
	}
	spans := w.count(s, d.Record.Time.UnixMicro(), wholeSubject)
	seen := Observations{
		Subject: d.Subject, FirstToday: first, Last1m: spans[0], Last5m: spans[1], Last10m: spans[2], Last1h: spans[3],
		Requests: spans[0].Requests, Reads: spans[0].Reads, Deletes: spans[0].Deletes, Denied: spans[0].Denied, Paths: spans[0].Paths, AtLeast: spans[0].AtLeast,
		Usual: s.usual(today), New: s.novelty(a, today), Maker: w.shared.makerOf(d),
	}
	s.raisePeak(today, seen)
	if !d.Record.Forwarded {
		seen.Pattern = w.pattern(s, d, a, seen)
	}
	seen.Session = w.observeSession(s, d, a, &seen)
	if !d.Record.Forwarded {
		w.shared.note(d, a)
	}
	return seen
}

// Detect adds to seen what the detectors find in a record that Add has counted, and lets the baselines learn from it.
func (w *Windows) Detect(seen *Observations, baselines *baseline.Baselines, request detector.Request) {
	request.Session = seen.Session.ID
	request.Reset = seen.Session.Reset
	result := w.detectors.Observe(baselines, request)
	seen.Findings = result.Findings
	seen.Baseline = result.Facts
	seen.Session.Baseline = result.SessionFacts
}

// MakerOf is Observations.Maker by what is known now. The record may be nil.
func (w *Windows) MakerOf(cluster, subject string, record *alert.Record) string {
	return w.shared.makerOf(Doing{Cluster: cluster, Subject: subject, Record: record})
}

func (w *Windows) touch(name [2]string) *subject {
	if s, ok := w.subjects[name]; ok {
		s.pool.idle.MoveToFront(s.idle)
		return s
	}
	p := &w.known
	if isNobody(name[1]) {
		p = &w.nobody
	}
	if p.idle.Len() >= p.limit {
		w.forget(p.idle.Back().Value.(*subject))
	}
	s := &subject{name: [2]string{strings.Clone(name[0]), strings.Clone(name[1])}, pool: p}
	s.mayBeBack(p.lost, p.forgotten)
	w.subjects[s.name], s.idle = s, p.idle.PushFront(s)
	return s
}

// forget drops a subject with all that is known of it, and remembers that there was somebody.
func (w *Windows) forget(s *subject) {
	s.drop()
	s.pool.lost, s.pool.forgotten = max(s.pool.lost, s.Lost), max(s.pool.forgotten, s.Lost)
	s.pool.habits -= len(s.Habits)
	s.pool.idle.Remove(s.idle)
	delete(w.subjects, s.name)
}

// drop forgets a subject's acts, and remembers that there were some.
func (s *subject) drop() {
	if n := len(s.Acts); n > 0 {
		s.Lost = max(s.Lost, s.Acts[n-1].At)
	}
	s.pool.acts -= len(s.Acts)
	s.Acts, s.Places, s.Origins = nil, nil, nil
	if s.acting != nil {
		s.pool.acting.Remove(s.acting)
		s.acting = nil
	}
}

// prune drops the acts that no later record can need any more.
func (s *subject) prune(before int64) {
	old := 0
	for old < len(s.Acts) && s.Acts[old].At < before {
		old++
	}
	if old > 0 {
		s.Acts = append(s.Acts[:0], s.Acts[old:]...)
		s.pool.acts -= old
		s.tidy()
	}
}

// retract drops the act of a request that a standby has forwarded: the active node logs it under another id.
func (s *subject) retract(id uint64) {
	if i := slices.IndexFunc(s.Acts, func(a act) bool { return a.ID == id }); id != 0 && i >= 0 {
		s.Acts = slices.Delete(s.Acts, i, i+1)
		s.pool.acts--
		s.tidy()
	}
}

// note adds an act, unless it is another record of a request that was noted.
func (w *Windows) note(s *subject, d Doing, next deed, today uint16) act {
	p := s.pool
	if s.acting == nil {
		s.acting = p.acting.PushFront(s)
	}
	p.acting.MoveToFront(s.acting)
	s.countLease(next)
	if same, found := s.merge(next.act); found {
		return same
	}
	next.locate(d)
	if next.unleases && s.Leases > 0 { // the request hashes the lease's id, so only the number can be compared
		s.Leases, next.Kind = s.Leases-1, other
	}
	if len(s.Acts) >= MaxActs {
		p.acts -= s.shrink()
	}
	habits := len(s.Habits)
	next.Novel = s.learn(next, today)
	p.habits += len(s.Habits) - habits
	noted := s.insert(next)
	for p.acts++; p.acts > p.mostActs; {
		oldest := p.acting.Back().Value.(*subject)
		if oldest == s {
			break // one subject alone has at most MaxActs
		}
		oldest.drop()
	}
	for p.habits > p.mostHabits && p.idle.Len() > 1 {
		w.forget(p.idle.Back().Value.(*subject))
	}
	return noted
}

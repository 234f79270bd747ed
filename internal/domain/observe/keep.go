package observe

import (
	"bufio"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/session"
)

// saved says how much follows.
type saved struct {
	Subjects  int
	Lost      [2]int64 // of those that Vault knows, and of addresses
	Forgotten [2]int64
	// Requests and Foreign are the two rings, the oldest first. 0.1.0 has neither.
	Requests, Foreign []savedRequest
	Sessions          session.Tracker // 0.2.0 has none
	Snapshots         int             // of the detectors, which follow the subjects; 0.2.0 has none
}

type savedRequest struct {
	Common, ID, Operation uint64
	At                    int64
}

func (r *requests) saved() (all []savedRequest) {
	for _, one := range slices.Concat(r.ring[r.next:], r.ring[:r.next]) {
		all = append(all, savedRequest{one.common, one.id, one.operation, one.at})
	}
	return all
}

func (r *requests) load(all []savedRequest) {
	for _, one := range all {
		r.add(request{one.Common, one.ID, one.Operation, one.At})
	}
}

// savedSubject is a subject as it is written down.
type savedSubject struct {
	Cluster, Name string
	State         state
}

// Copying copies what subjects did out of the windows, one part after the other, so that somebody can write it down
// while they are used.
type Copying struct {
	windows   *Windows
	left      []*subject // the one that was idle longest first, as they came
	shelves   []func() (more bool)
	shared    shared // what was copied of it
	detectors *detector.Copier
	begun     bool
}

// Part is a part of what was copied.
type Part struct {
	first    bool
	head     saved // of the first part, likewise shared
	shared   shared
	subjects []savedSubject
	snapshot *detector.Snapshot
}

// Bounds on what is copied at once: each takes about a millisecond.
const (
	partOf  = 1 << 13 // things of subjects
	shelfOf = 1 << 11 // things on a shelf
)

// Copy begins to copy.
func (w *Windows) Copy() *Copying {
	c := &Copying{windows: w, left: make([]*subject, 0, len(w.subjects)), shared: shared{Since: maps.Clone(w.shared.Since)}}
	c.detectors = w.detectors.Copy()
	c.shelves = []func() bool{
		copyShelf(&c.shared.Failures, &w.shared.Failures), copyShelf(&c.shared.Policies, &w.shared.Policies),
		copyShelf(&c.shared.Accounts, &w.shared.Accounts), copyShelf(&c.shared.Makers, &w.shared.Makers), copyShelf(&c.shared.Carriers, &w.shared.Carriers),
		copyShelf(&c.shared.Wraps, &w.shared.Wraps), copyShelf(&c.shared.Denials, &w.shared.Denials), copyShelf(&c.shared.JWTs, &w.shared.JWTs),
		copyShelf(&c.shared.Agents, &w.shared.Agents), copyShelf(&c.shared.Series, &w.shared.Series), copyShelf(&c.shared.Logins, &w.shared.Logins),
		copyShelf(&c.shared.Owners, &w.shared.Owners),
	}
	for _, p := range []*pool{&w.known, &w.nobody} {
		for e := p.idle.Back(); e != nil; e = e.Prev() {
			c.left = append(c.left, e.Value.(*subject))
		}
	}
	return c
}

// Next copies the next part, and is for the owner of the windows only. Behind the last one comes io.EOF. Each subject
// is copied as it is by then; of one that was forgotten meanwhile that is little.
func (c *Copying) Next() (Part, error) {
	if len(c.shelves) > 0 {
		if more := c.shelves[0](); !more {
			c.shelves = c.shelves[1:]
		}
		return Part{}, nil
	}
	if !c.begun {
		c.begun = true
		w := c.windows
		return Part{first: true, shared: c.shared, head: saved{
			Subjects: len(c.left), Lost: [2]int64{w.known.lost, w.nobody.lost}, Forgotten: [2]int64{w.known.forgotten, w.nobody.forgotten},
			Requests: w.requests.saved(), Foreign: w.foreign.saved(), Sessions: w.sessions.Clone(), Snapshots: c.detectors.Parts(),
		}}, nil
	}
	if len(c.left) == 0 && c.detectors.Parts() == 0 {
		return Part{}, io.EOF
	}
	if len(c.left) == 0 {
		return Part{snapshot: new(c.detectors.Next())}, nil
	}
	var part Part
	for things := 0; things < partOf && len(c.left) > 0; c.left = c.left[1:] {
		s := c.left[0]
		part.subjects = append(part.subjects, savedSubject{s.name[0], s.name[1], s.state.clone()})
		things += 32 + len(s.Acts) + len(s.Places) + len(s.Origins) + len(s.Habits)
	}
	return part, nil
}

func (s *state) clone() state {
	copied := *s
	copied.Acts, copied.Places, copied.Origins, copied.Habits = slices.Clone(s.Acts), slices.Clone(s.Places), slices.Clone(s.Origins), slices.Clone(s.Habits)
	return copied
}

// Save writes down what next gives, until that says io.EOF. So a restart forgets nothing.
func Save(to io.Writer, next func() (Part, error)) error {
	buffer := bufio.NewWriterSize(to, 1<<16)
	encoder := gob.NewEncoder(buffer)
	for {
		part, err := next()
		if errors.Is(err, io.EOF) {
			return buffer.Flush()
		}
		if err == nil && part.first {
			err = errors.Join(encoder.Encode(part.head), encoder.Encode(part.shared))
		}
		for i := range part.subjects {
			err = errors.Join(err, encoder.Encode(&part.subjects[i]))
		}
		if part.snapshot != nil {
			err = errors.Join(err, encoder.Encode(part.snapshot))
		}
		if err != nil {
			return err
		}
	}
}

// Load takes up what was saved. Unless it is whole, and nothing was handled since, more was done until now than is
// known, and counts say so.
func Load(from io.Reader, whole bool, now time.Time) (*Windows, error) {
	w := New(MaxSubjects)
	decoder := gob.NewDecoder(bufio.NewReaderSize(from, 1<<16))
	var head saved
	if err := decoder.Decode(&head); err != nil {
		return nil, fmt.Errorf("how much there is: %w", err)
	}
	if err := decoder.Decode(&w.shared); err != nil {
		return nil, fmt.Errorf("what is shared: %w", err)
	}
	w.requests.load(head.Requests)
	w.foreign.load(head.Foreign)
	w.sessions = head.Sessions
	for i := range head.Subjects {
		var next savedSubject
		if err := decoder.Decode(&next); err != nil {
			return nil, fmt.Errorf("subject %d of %d: %w", i+1, head.Subjects, err)
		}
		w.takeUp(next)
	}
	if err := w.loadDetectors(decoder, head.Snapshots); err != nil {
		return nil, err
	}
	for i, p := range []*pool{&w.known, &w.nobody} {
		p.lost, p.forgotten = head.Lost[i], head.Forgotten[i]
		if !whole {
			p.lost = now.UnixMicro()
			for e := p.idle.Front(); e != nil; e = e.Next() {
				e.Value.(*subject).Lost = p.lost
			}
		}
	}
	return w, nil
}

func (w *Windows) loadDetectors(decoder *gob.Decoder, snapshots int) error {
	for i := range snapshots {
		var snapshot detector.Snapshot
		if err := decoder.Decode(&snapshot); err != nil {
			return fmt.Errorf("part %d of %d of the detectors' counts: %w", i+1, snapshots, err)
		}
		if err := w.detectors.Restore(snapshot); err != nil {
			return err
		}
	}
	return nil
}

func (w *Windows) takeUp(next savedSubject) {
	s := w.touch([2]string{next.Cluster, next.Name})
	s.state = next.State
	s.pool.habits += len(s.Habits)
	if s.pool.acts += len(s.Acts); len(s.Acts) > 0 {
		s.acting = s.pool.acting.PushFront(s)
	}
}

package observe

import (
	"time"

	"custom-vault/internal/domain/session"
)

// lengths are those of the spans that are told, the shortest first.
var lengths = [...]time.Duration{time.Minute, 5 * time.Minute, 10 * time.Minute, longest}

const longest = time.Hour

// met remembers in which sets a number was met in one round of counting.
type met struct {
	round uint32
	in    set
}

// set is one or more sets of things of which the different ones are counted.
type set uint8

const (
	paths set = 1 << iota
	readPaths
	writtenPaths
	deletedPaths
	deniedPaths
	mounts
	roles
	names
)

// Sets of origins.
const (
	addresses set = 1 << iota
	tokens
)

// first reports whether a number is met in a set for the first time in this round.
func (w *Windows) first(marks []met, number uint16, in set) bool {
	m := &marks[number]
	if m.round != w.round {
		*m = met{round: w.round}
	}
	if m.in&in != 0 {
		return false
	}
	m.in |= in
	return true
}

// count counts the acts of a session, or of wholeSubject, within spans that end at a time. It goes back from there: what is met
// first is in the shortest span that it is in, and in all longer ones.
func (w *Windows) count(s *subject, end int64, of session.ID) [len(lengths)]Span {
	var spans [len(lengths)]Span
	w.round++
	which := 0
	for i := s.until(end) - 1; i >= 0; i-- {
		for which < len(lengths) && end-s.Acts[i].At >= lengths[which].Microseconds() {
			which++
		}
		if which == len(lengths) {
			break
		}
		if s.isIn(&s.Acts[i], of) {
			w.countAct(&spans[which], s, &s.Acts[i])
		}
	}
	for i := range spans {
		if i > 0 {
			spans[i].add(&spans[i-1])
		}
		spans[i].AtLeast = s.Lost > end-lengths[i].Microseconds()
	}
	return spans
}

// Later counts a subject's acts after a time. Counts leave them out, and a record that comes late has some.
func (w *Windows) Later(cluster, subject string, than time.Time) int {
	s := w.subjects[[2]string{cluster, subject}]
	if s == nil {
		return 0
	}
	return len(s.Acts) - s.until(than.UnixMicro())
}

func (w *Windows) countAct(span *Span, s *subject, a *act) {
	different := func(number uint16, in set, n *int) {
		if w.first(w.places, number, in) {
			*n++
		}
	}
	p := &s.Places[a.Place]
	span.Requests++
	different(a.Place, paths, &span.Paths)
	different(p.MountNumber, mounts, &span.Mounts)
	if w.first(w.origins, s.Origins[a.Origin].Number, addresses) {
		span.Addresses++
	}
	if o := &s.Origins[a.Origin]; o.Token != 0 && w.first(w.origins, o.TokenNumber, tokens) {
		span.Tokens++
	}
	switch {
	case a.Kind == loggingIn:
		if a.Outcome >= failed {
			span.FailedLogins++
			if p.What != 0 {
				different(p.WhatNumber, names, &span.Names)
			}
		}
		return
	case a.Kind == revoking && a.Outcome < failed:
		span.Revocations++
		return
	case a.Outcome == denied:
		span.Denied++
		different(a.Place, deniedPaths, &span.DeniedPaths)
		return
	case a.Kind != listing && p.What != 0:
		different(p.WhatNumber, roles, &span.Roles)
	}
	switch a.Kind {
	case reading:
		span.Reads++
		different(a.Place, readPaths, &span.ReadPaths)
	case listing:
		span.Lists++
	case writing, issuing, decrypting:
		span.Writes++
		different(a.Place, writtenPaths, &span.WrittenPaths)
		if a.Kind == issuing {
			span.Issued++
		}
		if a.Kind == decrypting {
			span.Decrypted += unpacked(a.Keys)
		}
	case deleting:
		span.Deletes++
		different(a.Place, deletedPaths, &span.DeletedPaths)
	case other, revoking, loggingIn, kindsEnd:
	}
}

func (s *Span) add(shorter *Span) {
	s.Requests += shorter.Requests
	s.Reads += shorter.Reads
	s.Lists += shorter.Lists
	s.Writes += shorter.Writes
	s.Deletes += shorter.Deletes
	s.Denied += shorter.Denied
	s.FailedLogins += shorter.FailedLogins
	s.Paths += shorter.Paths
	s.ReadPaths += shorter.ReadPaths
	s.WrittenPaths += shorter.WrittenPaths
	s.DeletedPaths += shorter.DeletedPaths
	s.DeniedPaths += shorter.DeniedPaths
	s.Mounts += shorter.Mounts
	s.Addresses += shorter.Addresses
	s.Roles += shorter.Roles
	s.Revocations += shorter.Revocations
	s.Tokens += shorter.Tokens
	s.Names += shorter.Names
	s.Issued += shorter.Issued
	s.Decrypted += shorter.Decrypted
}

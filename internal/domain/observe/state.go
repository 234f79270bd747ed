package observe

import "slices"

// state is what is known of a subject.
type state struct {
	First   uint16 // day on which it was first seen; 0: never
	Day     uint16 // the last one
	Peaks   [8]peak
	Forgot  [habits]uint16 // the last day of which a habit of each kind had to be forgotten
	Granted uint64         // sum of the policies that the entity had last, and of the day; 0: not known, 1: none so far
	Lost    int64          // time of the newest act that a bound has dropped
	Acts    []act          // by time
	Places  []place
	Origins []origin
	Habits  []uint64

	ForgotPolicy uint16 // as Forgot, of policies
	Stays        [4]stay
	NewSecrets   uint16 // read on the day Day
	Leases       uint16 // that it has taken and not given back, up to maxLeases
}

// maxNumbers bounds the tables of places and origins. There are never more than twice as many as acts, and as many as
// have come since that was last looked at.
const maxNumbers = 4 * MaxActs

// maxLeases bounds how many revocations a subject's own leases excuse. The audit log does not show when one expires.
const maxLeases = 1000

// countLease counts a lease once, though several audit devices log the answer. It comes before merge.
func (s *state) countLease(next deed) {
	if next.leased && !slices.ContainsFunc(s.Acts, func(a act) bool { return a.ID == next.ID && a.ID != 0 && a.Outcome == done }) {
		s.Leases = min(s.Leases+1, maxLeases)
	}
}

// merge finds the act of the request that another record tells of, and adds what is new.
func (s *state) merge(next act) (act, bool) {
	if next.ID == 0 {
		return act{}, false
	}
	for i := len(s.Acts) - 1; i >= 0; i-- {
		if s.Acts[i].ID != next.ID {
			continue
		}
		a := s.Acts[i]
		a.Outcome, a.Keys = max(a.Outcome, next.Outcome), max(a.Keys, next.Keys)
		if next.At < a.At { // a request was when the first of its records was written
			a.At = next.At
			s.Acts = slices.Delete(s.Acts, i, i+1)
			s.put(a)
		} else {
			s.Acts[i] = a
		}
		return a, true
	}
	return act{}, false
}

// insert adds an act.
func (s *state) insert(next deed) act {
	next.Place, next.Origin = s.placeNumber(next.place), s.originNumber(next.origin)
	s.put(next.act)
	return next.act
}

// put keeps the order of time. Most acts are the latest.
func (s *state) put(a act) {
	s.Acts = slices.Insert(roomForOne(s.Acts), s.until(a.At), a)
}

// roomForOne grows a full list by an eighth. append would double it, and these lists are most of the daemon's memory.
func roomForOne[T any](list []T) []T {
	if len(list) < cap(list) {
		return list
	}
	return append(slices.Grow([]T(nil), len(list)+len(list)/8+2), list...)
}

// until is how many acts were not after a time.
func (s *state) until(at int64) int {
	i := len(s.Acts)
	for i > 0 && s.Acts[i-1].At > at {
		i--
	}
	return i
}

func (s *state) placeNumber(p place) uint16 {
	n := len(s.Places)
	p.MountNumber, p.WhatNumber = uint16(n), uint16(n)
	for i := n - 1; i >= 0; i-- {
		known := &s.Places[i]
		if known.Path == p.Path && known.What == p.What {
			return uint16(i)
		}
		if known.Mount == p.Mount {
			p.MountNumber = known.MountNumber
		}
		if known.What == p.What {
			p.WhatNumber = known.WhatNumber
		}
	}
	s.Places = append(roomForOne(s.Places), p)
	return uint16(n)
}

func (s *state) originNumber(o origin) uint16 {
	n := uint16(len(s.Origins))
	o.Number, o.TokenNumber = n, n
	for i := len(s.Origins) - 1; i >= 0; i-- {
		known := &s.Origins[i]
		if known.Address == o.Address {
			o.Number = known.Number
		}
		if known.Token == o.Token {
			o.TokenNumber = known.TokenNumber
		}
		samePlace := known.Address == o.Address && known.Network == o.Network && known.Client == o.Client
		if samePlace && known.Token == o.Token && known.Session == o.Session {
			return uint16(i)
		}
	}
	s.Origins = append(s.Origins, o)
	return n
}

// tidy drops places and origins that no act has any more.
func (s *state) tidy() {
	if most := 2*len(s.Acts) + 16; len(s.Places) <= most && len(s.Origins) <= most {
		return
	}
	places, origins := s.Places, s.Origins
	s.Places, s.Origins = nil, nil
	for i := range s.Acts {
		a := &s.Acts[i]
		a.Place, a.Origin = s.placeNumber(places[a.Place]), s.originNumber(origins[a.Origin])
	}
}

// shrink makes room where a subject has done too much, and says how many acts that has cost. What it did over and over
// goes first, but for the last time. Then the oldest acts go of the kind of which there are most. So nobody hides what
// he takes among thousands of other requests.
func (s *state) shrink() (dropped int) {
	before := len(s.Acts)
	over := before / 4
	last := make(map[act]int)
	for i := range s.Acts {
		last[s.Acts[i].deed()] = i
	}
	kept := s.Acts[:0]
	for i, a := range s.Acts {
		if over > 0 && last[a.deed()] != i {
			s.Lost = max(s.Lost, a.At)
			over--
			continue
		}
		kept = append(kept, a)
	}
	s.Acts = kept
	for ; over > 0; over-- {
		most := s.commonest()
		i := slices.IndexFunc(s.Acts, func(a act) bool { return a.sort() == most })
		s.Lost = max(s.Lost, s.Acts[i].At)
		s.Acts = slices.Delete(s.Acts, i, i+1)
	}
	s.tidy()
	return before - len(s.Acts)
}

// deed is what an act has in common with others of the same.
func (a act) deed() act {
	return act{Place: a.Place, Origin: a.Origin, Kind: a.Kind, Outcome: a.Outcome}
}

// sort numbers kinds with their outcomes.
func (a act) sort() int { return int(a.Kind)*int(outcomesEnd) + int(a.Outcome) }

// commonest is the sort of which there are most acts.
func (s *state) commonest() int {
	var number [int(kindsEnd) * int(outcomesEnd)]int
	most := 0
	for i := range s.Acts {
		number[s.Acts[i].sort()]++
	}
	for sort, n := range number {
		if n > number[most] {
			most = sort
		}
	}
	return most
}

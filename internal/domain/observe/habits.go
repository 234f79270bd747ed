package observe

import (
	"math"
	"slices"
	"time"
)

// Lengths of memory, in days.
const (
	memoryDays = 30 // what was not seen for so long is new
	learnDays  = 14 // so long a subject has to be known before what is new of it says something
	peakDays   = 3  // so many days have to be known before one of them is usual
)

// habit is a kind of things that a subject uses again and again.
type habit uint8

const (
	ofPath habit = iota
	ofMount
	ofAddress
	ofNetwork
	ofClient
	ofToken
	habits
	ofPolicy = habits // its day of forgetting is kept apart, since files have that of the others
)

// mostHabits are remembered of each kind. What was not used for the longest time is forgotten first.
var mostHabits = [habits + 1]int{ofPath: 128, ofMount: 24, ofAddress: 32, ofNetwork: 16, ofClient: 16, ofToken: 16, ofPolicy: 32}

// novel has a bit for each habit that a request is the first of, and one if the subject is new.
type novel uint8

const (
	newSubject novel = 1 << habits
	newPolicy  novel = newSubject << 1
)

func (n novel) is(of habit) bool { return n&(1<<of) != 0 }

// A habit is kept as a part of its sum, its kind and the last day on which it was seen.
const (
	dayBits  = 16
	kindBits = 3
)

func dayOfHabit(kept uint64) uint16 { return uint16(kept) }

// learn remembers what a subject uses, and tells what of that is new.
func (s *state) learn(d deed, today uint16) novel {
	var found novel
	if s.First == 0 {
		if s.First = today; s.Forgot == [habits]uint16{} {
			found = newSubject
		}
	}
	for of, sum := range [habits]uint64{
		ofPath: d.place.Path, ofMount: spread(d.place.Mount), ofAddress: spread(d.origin.Address),
		ofNetwork: spread(d.origin.Network), ofClient: spread(d.origin.Client), ofToken: spread(d.origin.Token),
	} {
		if sum != 0 && s.remember(habit(of), sum, today) {
			found |= 1 << of
		}
	}
	if d.secret && found.is(ofPath) && today == s.Day && s.NewSecrets < math.MaxUint16 {
		s.NewSecrets++
	}
	s.stay(d, found)
	if len(d.policies) == 0 {
		if d.origin.Token != 0 { // the entity is known to have none; a login does not tell yet
			s.Granted = max(s.Granted, 1)
		}
		return found
	}
	if all := sumOf(d.policies...) + uint64(today); all != s.Granted { // mostly they are those of the last time
		first := s.Granted == 0
		s.Granted = all
		for _, policy := range d.policies {
			if s.remember(ofPolicy, sumOf(policy), today) && !first {
				found |= newPolicy
			}
		}
	}
	return found
}

// spread puts a short sum where the long ones have the bits that are kept.
func spread(sum uint32) uint64 { return uint64(sum) << 32 }

// remember notes a habit, and reports whether it is surely a new one.
func (s *state) remember(of habit, sum uint64, today uint16) bool {
	next := sum>>(dayBits+kindBits)<<(dayBits+kindBits) | uint64(of)<<dayBits | uint64(today)
	number, oldest := 0, -1
	for i, kept := range s.Habits {
		switch {
		case kept>>dayBits == next>>dayBits:
			s.Habits[i] = max(kept, next) // the later day
			return !within(dayOfHabit(kept), today, memoryDays)
		case habit(kept>>dayBits&(1<<kindBits-1)) == of:
			if number++; oldest < 0 || dayOfHabit(kept) < dayOfHabit(s.Habits[oldest]) {
				oldest = i
			}
		}
	}
	if number < mostHabits[of] {
		s.Habits = append(roomForOne(s.Habits), next)
	} else {
		*s.forgot(of) = max(*s.forgot(of), dayOfHabit(s.Habits[oldest]))
		s.Habits[oldest] = next
	}
	return !within(*s.forgot(of), today, memoryDays)
}

// forgot is the last day of which a habit of a kind had to be forgotten.
func (s *state) forgot(of habit) *uint16 {
	if of == ofPolicy {
		return &s.ForgotPolicy
	}
	return &s.Forgot[of]
}

// within reports whether a day was less than so many days before another one.
func within(day, today uint16, days int) bool { return int(today)-int(day) < days }

// mayBeBack notes that a subject may be one of those that were forgotten, and when the last of them were active.
func (s *state) mayBeBack(lost, forgotten int64) {
	s.Lost = lost
	if forgotten > 0 {
		for of := range s.Forgot {
			s.Forgot[of] = dayOf(time.UnixMicro(forgotten))
		}
		s.ForgotPolicy = dayOf(time.UnixMicro(forgotten))
	}
}

// stay is a network from which a subject comes, and since when, in minutes since 1970.
type stay struct{ Network, Since uint32 }

// A network is a usual one after a time: the first that is known of a subject, after an hour.
const (
	settles      = 3 * 24 * 60 // minutes
	firstSettles = 60
)

// stay remembers since when a subject comes from a network. There is room for few: the latest gives way, so that nobody
// drives out where the subject is at home.
func (s *state) stay(d deed, found novel) {
	if d.origin.Network == 0 {
		return
	}
	next := stay{d.origin.Network, uint32(d.At / time.Minute.Microseconds())}
	if found&newSubject != 0 {
		next.Since -= settles - firstSettles
	}
	latest := 0
	for i, known := range s.Stays {
		if known.Network == next.Network {
			if found.is(ofNetwork) || next.Since < known.Since {
				s.Stays[i] = next
			}
			return
		}
		if known.Since == 0 || s.Stays[latest].Since != 0 && known.Since > s.Stays[latest].Since {
			latest = i
		}
	}
	s.Stays[latest] = next
}

// cameLately reports whether a subject has only lately begun to come from the network of an act.
func (s *state) cameLately(a act) bool {
	network := s.Origins[a.Origin].Network
	for _, known := range s.Stays {
		if known.Network == network {
			return network != 0 && a.At/time.Minute.Microseconds() < int64(known.Since)+settles
		}
	}
	return network != 0
}

func (s *state) novelty(a act, today uint16) Novelty {
	found := a.Novel
	return Novelty{
		Learned: !within(s.First, today, learnDays), Actor: found&newSubject != 0,
		Path: found.is(ofPath), Mount: found.is(ofMount), Address: found.is(ofAddress), Network: found.is(ofNetwork), Client: found.is(ofClient), Policy: found&newPolicy != 0,
		Lately: s.cameLately(a), Secrets: int(s.NewSecrets),
	}
}

// peak is the most that a subject did on a day: how many different paths it has read within five minutes, and within an
// hour; how many items it has decrypted within five minutes.
type peak struct{ Day, Most, Hourly, Decrypted uint16 }

func (s *state) raisePeak(today uint16, seen Observations) {
	if seen.Last1h.ReadPaths+seen.Last5m.Decrypted == 0 {
		return
	}
	at := 0
	for i, p := range s.Peaks {
		if p.Day == today {
			at = i
			break
		}
		if p.Day < s.Peaks[at].Day {
			at = i
		}
	}
	p := &s.Peaks[at]
	if p.Day < today {
		*p = peak{Day: today}
	}
	if p.Day == today {
		p.Most, p.Hourly = max(p.Most, uint16(seen.Last5m.ReadPaths)), max(p.Hourly, uint16(seen.Last1h.ReadPaths))
		p.Decrypted = max(p.Decrypted, uint16(min(seen.Last5m.Decrypted, math.MaxUint16)))
	}
}

// usual is the median of the days before, of each thing those on which the subject did it.
func (s *state) usual(today uint16) Usual {
	median := func(of func(peak) uint16) int {
		var room [len(s.Peaks)]uint16
		days := room[:0]
		for _, p := range s.Peaks {
			if of(p) > 0 && p.Day < today && within(p.Day, today, memoryDays) {
				days = append(days, of(p))
			}
		}
		if len(days) < peakDays {
			return 0
		}
		slices.Sort(days)
		return int(days[len(days)/2])
	}
	return Usual{
		ReadPaths: median(func(p peak) uint16 { return p.Most }), Hourly: median(func(p peak) uint16 { return p.Hourly }),
		Decrypted: median(func(p peak) uint16 { return p.Decrypted }),
	}
}

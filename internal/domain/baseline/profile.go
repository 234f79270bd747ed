package baseline

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"time"
)

// day counts days since 1970, in UTC.
type day uint16

func dayOf(at time.Time) day { return day(at.Unix() / 86400) }

func (d day) time() time.Time { return time.Unix(int64(d)*86400, 0).UTC() }

// Lengths of time, in days.
const (
	delayDays     = 7  // until something new is usual
	heldDays      = 28 // the same, if it came with an alarm
	memoryDays    = 45 // longer than a month, so that a monthly job stays usual
	siteFirstDays = 7  // what a site does in these is usual from the next day on
	firstDays     = 2  // the same for an identity or a role
)

// class is a sort of mark.
type class uint8

// The numbers are stored.
const (
	ofNetwork  class = iota // a declared network, else a /16 or a /48
	ofSubnet                // the /24 or /64 of a public address
	ofAddress               // only of a machine
	ofClient                // the product in the user agent
	ofHour                  // of the day, UTC
	ofActivity              // a verb and a kind of package endpoint
	ofFolder
	ofAsset
	classes
)

// maxMarks bounds each class of a profile. A profile that has more is wide in that class, and nothing of it is new.
var maxMarks = [classes]int{
	ofNetwork: 128, ofSubnet: 256, ofAddress: 64, ofClient: 32, ofHour: 24, ofActivity: 64, ofFolder: 1024, ofAsset: 2048,
}

// Key identifies a feature. It has a class in the top 3 bits, and then a part of a SHA-256, so that an attacker cannot make
// a new name look like a usual one.
type Key uint64

func keyOf(of class, name string) Key { return Key(of)<<61 | Key(sumOf(name)>>3) }

func (k Key) class() class { return class(k >> 61) }

func sumOf(text string) uint64 {
	var room [192]byte
	sum := sha256.Sum256(append(room[:0], text...))
	return binary.LittleEndian.Uint64(sum[:])
}

// probation says when something that was first seen on a day becomes usual.
type probation struct {
	First    day  `json:"f"`
	Held     bool `json:"h,omitempty"`
	Accepted bool `json:"a,omitempty"`
}

// mark is something that a profile was seen with.
type mark struct {
	Key Key `json:"k"`
	probation
	Last  day    `json:"l"`
	Days  uint8  `json:"d"`           // on which it was seen, up to 255
	Users uint8  `json:"u,omitempty"` // identities that came to it; only of an auth method, and of the site's folders
	Name  string `json:"n,omitempty"` // for people; not of an asset
}

// peak is the most that one visit of a day has done of an activity.
type peak struct {
	Activity Key `json:"k"`
	probation
	Count uint32 `json:"c"`
}

// profile is what an identity, a role or an auth method was seen to do.
type profile struct {
	First  day    `json:"first"`
	Last   day    `json:"last"`
	Days   uint16 `json:"days"`           // on which it was active
	Taught day    `json:"taught"`         // what was first seen before this day is usual from the next day on
	Wide   uint8  `json:"wide,omitempty"` // a bit for each class that has overflowed
	Marks  []mark `json:"marks"`          // by key
	Peaks  []peak `json:"peaks,omitempty"`
}

// wake notes a day of activity, and forgets what is too old. It reports whether the day is a new one.
func (p *profile) wake(today, siteFirst day) bool {
	if p.First == 0 {
		p.First, p.Taught = today, max(today+firstDays, siteFirst+siteFirstDays)
	}
	if today <= p.Last {
		return false
	}
	p.Last, p.Days = today, p.Days+1
	p.Marks = slices.DeleteFunc(p.Marks, func(m mark) bool { return m.Last+memoryDays < today })
	p.Peaks = slices.DeleteFunc(p.Peaks, func(k peak) bool { return k.First+memoryDays < today })
	for of := range classes {
		if len(p.marksOf(of)) < maxMarks[of]/2 {
			p.Wide &^= 1 << of
		}
	}
	return true
}

// established reports whether the profile was active on two days before this one, and so can tell what is new.
func (p *profile) established() bool { return p != nil && p.Days > firstDays }

// hasHistory is established for a profile that knows what is usual. A new job whose first runs were held does not: every
// later run would look like a break with a quiet past.
func (p *profile) hasHistory(today day) bool {
	if !p.established() {
		return false
	}
	for _, k := range p.Peaks { // the oldest first
		if k.First >= p.First+firstDays {
			break
		}
		if k.Held && !p.settled(k.probation, today) {
			return false
		}
	}
	return true
}

func (p *profile) pastFirstWeek(today day) bool { return p.First+siteFirstDays <= today }

func (p *profile) settled(since probation, today day) bool {
	switch {
	case since.Accepted:
		return true
	case since.Held:
		return since.First+heldDays <= today
	}
	return since.First+delayDays <= today || since.First < min(p.Taught, today)
}

func (p *profile) search(k Key) (int, bool) {
	return slices.BinarySearchFunc(p.Marks, k, func(m mark, k Key) int { return cmp.Compare(m.Key, k) })
}

// find gives nil for what the profile has never seen, and for no profile.
func (p *profile) find(k Key) *mark {
	if p == nil {
		return nil
	}
	if i, ok := p.search(k); ok {
		return &p.Marks[i]
	}
	return nil
}

func (p *profile) marksOf(of class) []mark {
	from, _ := p.search(Key(of) << 61)
	to, _ := p.search(Key(of)<<61 | (1<<61 - 1))
	return p.Marks[from:to]
}

func (p *profile) usual(k Key, today day) bool {
	if p == nil {
		return false
	}
	m := p.find(k)
	return m != nil && p.settled(m.probation, today) || p.Wide&(1<<k.class()) != 0
}

// often reports whether something usual was seen on several days. In a wide profile it is taken to be.
func (p *profile) often(k Key) bool {
	m := p.find(k)
	return m == nil || m.Days > firstDays
}

// usuals counts the usual marks of a class.
func (p *profile) usuals(of class, today day) (n int) {
	for _, m := range p.marksOf(of) {
		if p.settled(m.probation, today) {
			n++
		}
	}
	return n
}

// expectsNew reports whether a profile often meets new features of a class: more than once in twenty days, by the
// Good-Turing estimate, which is the share of those that were seen only once.
func (p *profile) expectsNew(of class, today day) bool {
	once, all := 0, 0
	for _, m := range p.marksOf(of) {
		if !p.settled(m.probation, today) {
			continue
		}
		all += int(m.Days)
		if m.Days == 1 {
			once++
		}
	}
	return once*20 > all || p.Wide&(1<<of) != 0
}

// note marks something, and reports whether that is the first time. Only usual marks make a profile wide: else an attacker could
// blind it with a flood of names. Past the bound his are not kept, and stay new.
func (p *profile) note(k Key, name string, today day) (first bool) {
	i, known := p.search(k)
	if known {
		if m := &p.Marks[i]; today > m.Last {
			m.Last, m.Days = today, uint8(min(int(m.Days)+1, math.MaxUint8))
		}
		return false
	}
	if of := k.class(); len(p.marksOf(of)) >= maxMarks[of] {
		if p.Wide&(1<<of) == 0 && p.usuals(of, today) >= maxMarks[of]*3/4 {
			p.Wide |= 1 << of
		}
		return false
	}
	if n := len(p.Marks); n == cap(p.Marks) { // append would double it, and marks are most of the memory
		p.Marks = append(make([]mark, 0, n+n/8+3), p.Marks...)
	}
	p.Marks = slices.Insert(p.Marks, i, mark{Key: k, probation: probation{First: today}, Last: today, Days: 1, Name: clip(name)})
	return true
}

func (p *profile) raise(activity Key, count int, today day) {
	for i := len(p.Peaks) - 1; i >= 0 && p.Peaks[i].First >= today; i-- {
		if k := &p.Peaks[i]; k.Activity == activity && k.First == today {
			k.Count = max(k.Count, uint32(count))
			return
		}
	}
	p.Peaks = append(p.Peaks, peak{activity, probation{First: today}, uint32(count)})
}

// most is the usual peak of an activity.
func (p *profile) most(activity Key, today day) (most int) {
	if p == nil {
		return 0
	}
	for _, k := range p.Peaks {
		if k.Activity == activity && int(k.Count) > most && p.settled(k.probation, today) {
			most = int(k.Count)
		}
	}
	return most
}

// probations visits those of all marks and peaks that were in use on some days.
func (p *profile) probations(from, until day, visit func(*probation)) {
	for i := range p.Marks {
		if m := &p.Marks[i]; m.Last >= from && m.First <= until {
			visit(&m.probation)
		}
	}
	for i := range p.Peaks {
		if k := &p.Peaks[i]; k.First >= from && k.First <= until {
			visit(&k.probation)
		}
	}
}

// hold keeps what is pending and was used today from being learned.
func (p *profile) hold(today day) {
	p.probations(today, today, func(since *probation) { since.Held = since.Held || !p.settled(*since, today) })
}

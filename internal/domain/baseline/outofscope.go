package baseline

import "slices"

// The secrets that a person reads outside their own folders are counted for a week, so that a slow collection adds up.

type outOfScopeRead struct {
	Asset Key `json:"k"`
	Day   day `json:"d"`
}

const (
	maxOutOfScope = 512  // secrets of one person
	maxWeeks      = 1024 // samples of the site
	leastWeeks    = 50   // samples before the site's percentile says anything
)

// AddOutOfScopeRead counts the request's secret if it is outside the person's own folders. The role covers only the first
// week of a person, because administrators together read everything.
func (r *Reference) AddOutOfScopeRead() (added bool) {
	person := r.identity
	roleCovers := !person.pastFirstWeek(r.today) && r.IsInScope()
	if roleCovers || r.isOwnFolder() || len(person.OutOfScope) >= maxOutOfScope {
		return false
	}
	if slices.ContainsFunc(person.OutOfScope, func(read outOfScopeRead) bool { return read.Asset == r.Asset }) {
		return false
	}
	person.OutOfScope = append(person.OutOfScope, outOfScopeRead{Asset: r.Asset, Day: r.today})
	return true
}

// DropOutOfScopeRead takes back the latest read of today: a rotation or a migration writes what it reads.
func (r *Reference) DropOutOfScopeRead() {
	reads := r.identity.OutOfScope
	if n := len(reads); n > 0 && reads[n-1].Day == r.today {
		r.identity.OutOfScope = reads[:n-1]
	}
}

// OutOfScopeReads returns the person's count for the last week.
func (r *Reference) OutOfScopeReads() int { return len(r.identity.OutOfScope) }

// SiteOutOfScopeReads returns the 98th percentile of that count at the site, or 0 if there are too few samples.
func (r *Reference) SiteOutOfScopeReads() int {
	if len(r.site.Weeks) < leastWeeks {
		return 0
	}
	sorted := slices.Sorted(slices.Values(r.site.Weeks))
	return int(sorted[len(sorted)*98/100])
}

// closeLastDay adds a person's count to the site's samples, and forgets the reads that are a week old or were reported.
func (r *Reference) closeLastDay() {
	person := r.identity
	if !person.established() || person.machine() {
		return
	}
	if !r.IsPastFirstWeek() { // everything is new in the first days
		person.OutOfScope = nil
		return
	}
	lastAlarm := person.lastAlarm()
	if lastAlarm+delayDays < r.today {
		kept := r.site.Weeks[max(0, len(r.site.Weeks)-maxWeeks+1):]
		r.site.Weeks = append(kept, uint16(len(person.OutOfScope)))
	}
	person.OutOfScope = slices.DeleteFunc(person.OutOfScope, func(read outOfScopeRead) bool {
		return read.Day+delayDays <= r.today || read.Day <= lastAlarm
	})
}

package baseline

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

// Least amounts that are strong. Above them what is usual decides: three times as many secrets, five times as many requests.
const (
	machineTakes   = 15 // secrets, in at least machineFolders; in fewer it takes oneFolderTakes
	machineFolders = 3
	oneFolderTakes = 40
	machineStrays  = 10 // secrets outside its folders
	newcomerTakes  = 25 // by a machine whose role is new, too
	strangerTakes  = 5
	personTakes    = 30
	scriptTakes    = 15 // by a person's script that lists folders
	unusedTakes    = 5  // in folders that nobody uses
	gainedTakes    = 2  // by a right that is new
	personStrays   = 24 // within a week, outside the person's own folders
	personWrites   = 50
	harms          = 10 // secrets destroyed, or overwritten by somebody who does not do that there
	newRoles       = 3  // for credentials
	uses           = 100
	requests       = 15 // of any other activity, within an hour
	refusals       = 10 // different paths; three times as many for a person
)

// grade is 1 for half of a threshold, 2 for all of it, and 3 for twice as much.
func grade(amount, threshold int) int {
	switch {
	case amount >= 2*threshold:
		return overwhelming
	case amount >= threshold:
		return strong
	case 2*amount >= threshold:
		return weak
	}
	return 0
}

// judged reports whether the site is known well enough to judge amounts.
func (s *sighting) judged() bool { return s.site.established() }

// known reports whether the identity or its role has a baseline.
func (s *sighting) known() bool { return s.who.established() || s.role.established() }

// most is the usual peak of an activity.
func (s *sighting) most(activity key) int {
	if own := s.who.most(activity, s.today); s.who.established() && s.machine {
		return own
	} else if s.who.established() {
		return max(own, s.role.most(activity, s.today)/2)
	}
	return s.role.most(activity, s.today)
}

// deed answers whether the visit takes, gains or hides more than is usual. Housekeeping is no deed, whatever came before.
func (s *sighting) deed(hands int) (a answer) {
	foreign := hands >= stranger && s.unlikeAMove() || !s.machine && hands >= overwhelming // nothing is usual for him
	if !s.judged() && !foreign || !s.denied && (s.Verb == endpoint.Other || s.Verb == endpoint.Login) {
		return a
	}
	s.weighTaken(&a, foreign, hands)
	a.raise(min(strong, grade(s.visit.unused, unusedTakes)), "It read %d secrets in folders that nobody uses", s.visit.unused)
	if v := s.visit; s.site.pastFirstWeek(s.today) {
		a.raise(min(strong, grade(v.gained-v.written-v.created, gainedTakes)), "It read %s outside its folders, by a right that is new to it: %s",
			display.Count(v.gained, "secret"), display.Word(v.gainedBy, maxName))
	}
	s.weighChanged(&a, foreign)
	s.weighRequests(&a, foreign)
	s.weighNovel(&a, hands)
	if s.machine && hands >= strong && (!foreign || s.visit.refused < refusals) { // it has counted there
		return a
	}
	search := s.weighSearch()
	if a.reasons = append(a.reasons, search.reasons...); a.points > 0 {
		search.points = min(search.points, weak)
	}
	a.points = min(a.points+search.points, overwhelming)
	return a
}

// unlikeAMove reports whether a visit has more against it than its place, client and hour, which all change when a fleet moves.
func (s *sighting) unlikeAMove() bool {
	v := s.visit
	return v.moved || v.otherClient || v.risk.hands > 0 || v.taken >= machineTakes || s.pinned() || s.weighSearch().points > 0
}

// weighSearch weighs signs that somebody does not know the way. They alone add to the others: a release can do several new things
// at once, but it does not look around.
func (s *sighting) weighSearch() (a answer) {
	v := s.visit
	if !s.machine {
		a.raise(min(strong, grade(v.refused, 3*refusals)), "Vault refused it %d paths", v.refused)
		return a
	}
	a.raise(min(strong, grade(v.refused+2, refusals)), "Vault refused it %d paths", v.refused)
	for _, r := range v.novel {
		if s.known() && (r.Verb == endpoint.List || r.Verb == endpoint.Survey) {
			a.raise(weak, "It %s, which it does not usually do", activityName(r))
		}
	}
	return a
}

func (s *sighting) weighTaken(a *answer, foreign bool, hands int) {
	v, most, points := s.visit, s.most(taking), 0
	switch {
	case v.taken == 0:
	case !s.machine:
		kept := v.taken - v.written - v.created // a rotation or a migration writes what it reads
		if points = grade(kept, max(personTakes, 3*most)); v.listed >= machineFolders {
			points = max(points, min(strong, grade(min(kept, v.quick), max(scriptTakes, most*3/2))))
		}
		if strays := len(*s.outOfScope); v.strays > 0 && s.site.pastFirstWeek(s.today) && s.role.established() {
			if week := min(strong, grade(strays, s.site.strayThreshold())); week > points {
				a.raise(week, "Within a week it read %d secrets outside its usual folders", strays)
				return
			}
		}
	case !s.known() && v.takenFolders > machineFolders && s.who.First > s.site.First+firstDays: // else it only seems new
		points = min(strong, grade(v.taken, newcomerTakes))
	case s.known():
		points = s.machinesTake(most)
	}
	carried := hands >= overwhelming && (v.moved || v.otherClient) && s.machine // a release logs in anew
	if foreign && (v.taken >= strangerTakes || hands >= certain) && v.taken > 0 || carried && points > 0 {
		points = max(points, strong)
	}
	if points == 0 {
		return
	}
	read := "It read " + display.Count(v.taken, "secret") + " in " + display.Count(v.takenFolders, "folder")
	switch {
	case s.who.established():
		a.raise(points, "%s, %d of them new to it. In %d days it read at most %d at a time", read, v.fresh, s.who.Days-1, most)
	case s.role.established():
		a.raise(points, "%s. It is new, and others of its role read at most %d at a time", read, most)
	case s.judged():
		a.raise(points, "%s. It is new, and so is its role", read)
	default:
		a.raise(points, "%s", read)
	}
}

// machinesTake: a release may read all of its own folder, and a backup finds new secrets every night.
func (s *sighting) machinesTake(most int) int {
	v, least := s.visit, oneFolderTakes
	if v.takenFolders >= machineFolders {
		least = machineTakes
	}
	points := max(grade(v.taken, max(least, 3*most)), grade(v.strange, max(machineStrays, most/2)))
	if v.strangeFolders > max(machineFolders, most/4) {
		points = max(points, strong)
	}
	if v.fresh >= max(3, most/4) {
		points = max(points, weak)
	}
	return points
}

func (s *sighting) weighChanged(a *answer, foreign bool) {
	v := s.visit
	if v.written+v.destroyed == 0 || !s.known() {
		return
	}
	writes, destroys := max(personWrites, 3*s.most(writing)), max(harms, 3*s.most(destroying))
	if s.machine {
		writes = max(harms, 3*s.most(writing))
	}
	if foreign {
		writes, destroys = newRoles, newRoles
	}
	points := max(grade(v.written, writes), grade(v.destroyed, destroys))
	if !s.machine && s.site.pastFirstWeek(s.today) {
		points = max(points, min(strong, grade(v.harmed, 3*harms)))
	}
	a.raise(points, "It overwrote %s and deleted %d; usually at most %d and %d",
		display.Count(v.written, "secret"), v.destroyed, s.most(writing), s.most(destroying))
}

func (s *sighting) weighRequests(a *answer, foreign bool) {
	v := s.visit
	if s.known() && v.minted > 0 {
		points := max(weak, min(strong, grade(v.minted, newRoles)))
		a.raise(points, "It got credentials of %s that it does not use", display.Count(v.minted, "role"))
	}
	for _, t := range v.hours {
		most, least := s.most(t.activity), requests
		gains := t.request.Verb == endpoint.Grant || t.request.Verb == endpoint.Hide
		if t.request.Verb == endpoint.Use {
			least = uses
		}
		switch threshold := max(least, 5*most); {
		case foreign && gains:
			a.raise(strong, "It changed %s", t.request.Kind)
		case foreign:
			a.raise(grade(t.count, least/5), "It asked for %d %s within an hour", t.count, t.request.Kind)
		case s.administers() && (gains || t.request.Verb == endpoint.Configure): // a large plan of Terraform
		case s.known():
			a.raise(grade(t.count, threshold), "It asked for %d %s within an hour; usually at most %d", t.count, t.request.Kind, most)
		}
	}
}

// weighNovel gives points for the gravest activity that is not usual.
func (s *sighting) weighNovel(a *answer, hands int) {
	points, verb, kind := 0, "", ""
	for _, r := range s.visit.novel {
		next, does := 0, "changed"
		if r.Verb == endpoint.Grant {
			does = "created or changed"
		}
		switch changes := r.Verb == endpoint.Grant || r.Verb == endpoint.Configure; {
		case r.Grave:
			next, does = strong, "asked for"
		case r.Verb == endpoint.Hide, changes && (!s.administers() || hands >= overwhelming):
			next = strong
		case changes:
			next = weak
		case r.Verb == endpoint.Use && s.machine:
			next, does = weak, "asked for"
		}
		if next > points {
			points, verb, kind = next, does, r.Kind
		}
	}
	if s.known() && (s.machine || s.site.pastFirstWeek(s.today)) {
		if points == strong && s.visit.fresh >= newRoles { // and goes on to take what it never took
			points++
		}
		a.raise(points, "It %s %s, which it does not usually do", verb, kind)
	}
}

// administers reports whether the identity or its role usually reads or writes Vault's settings.
func (s *sighting) administers() bool { return s.usualHere(surveying) || s.usualHere(granting) }

func isRoot(record *alert.Record) bool { return slices.Contains(record.Auth.Policies, "root") }

// routine reports whether the identity has done as much of this before, from here.
func (s *sighting) routine() bool {
	atHome := s.who.usual(s.client.key, s.today) && (s.who.usual(s.network.key, s.today) || s.siteChanges(s.network.key))
	if !atHome || s.denied || isRoot(s.Record) {
		return false
	}
	if s.machine && (s.Verb == endpoint.Grant || s.Verb == endpoint.Configure) && s.administers() {
		return true
	}
	return s.who.usual(s.activity, s.today) && s.visit.amount(s.activity) <= 2*s.who.most(s.activity, s.today)+1
}

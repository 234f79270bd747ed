package baseline

import (
	"slices"

	"custom-vault/internal/domain/endpoint"
)

// hostile reports whether a request shows more than a move would. The first services that move must not hold the move back.
func (s *sighting) hostile(facts Facts) bool {
	return facts.Deed >= strong || facts.Hands >= stranger && s.unlikeAMove()
}

// learn marks what the request shows. Whoever is out of the baseline teaches the role and the auth method nothing.
func (s *sighting) learn(facts Facts) {
	teaches := !s.hostile(facts) || !s.site.pastFirstWeek(s.today)
	from := []named{s.network, s.subnet, s.client, {key: hourKeys[s.Time.UTC().Hour()]}}
	if s.machine {
		from = append(from, s.address)
	}
	if s.visit.abrupt || s.machine && s.away {
		from = append(from, hopping)
	}
	if s.public() && s.machine {
		from = append(from, onInternet)
	}
	for _, n := range from {
		if n.key == 0 {
			continue
		}
		first := s.who.note(n.key, n.name, s.today)
		if !teaches || n.key.class() == ofAddress {
			continue
		}
		s.role.note(n.key, n.name, s.today)
		s.method.note(n.key, n.name, s.today)
		if m := s.method.find(n.key); first && m != nil && m.Users < together {
			m.Users++
		}
	}
	if s.denied || s.Verb == endpoint.Other || s.Verb == endpoint.Login {
		return
	}
	if s.learnDeed(&s.who.profile); !teaches {
		return
	}
	s.learnDeed(&s.role.profile)
	s.learnRights()
	// That a backup reads a folder does not make it one that is in use.
	bulk := s.visit.listed > 0 && s.machine || s.most(taking) >= oneFolderTakes
	if folder := keyOf(ofFolder, s.Folder); s.activity == writing || s.activity == taking && !bulk && s.visit.met[folder]&isUnused == 0 {
		s.site.note(folder, "", s.today)
	}
}

func (s *sighting) learnDeed(p *profile) {
	p.note(s.activity, activityName(s.Request), s.today)
	if amount := s.visit.amount(s.activity); amount > 0 {
		p.raise(s.activity, amount, s.today)
	}
	if s.activity == taking || s.activity == writing || s.Verb == endpoint.Mint {
		p.note(keyOf(ofFolder, s.Folder), s.Folder, s.today)
	}
	if s.activity == taking {
		p.note(keyOf(ofAsset, s.Request.Asset), "", s.today)
	}
}

var verbs = map[endpoint.Verb]string{
	endpoint.Take: "reads", endpoint.Mint: "gets", endpoint.Use: "asks for", endpoint.List: "lists", endpoint.Survey: "reads",
	endpoint.Write: "writes", endpoint.Destroy: "ends", endpoint.Grant: "changes", endpoint.Configure: "changes", endpoint.Hide: "changes",
}

func activityName(r endpoint.Request) string { return verbs[r.Verb] + " " + r.Kind }

// repeatsFor is how many days an alarm counts as told.
const repeatsFor = 14

// sound notes an alarm, holds back what came with it, and reports whether it repeats one of an earlier day. In the site's first days
// nothing is held: a false alarm then would leave a nightly job without a baseline.
func (s *sighting) sound(facts Facts) (repeats bool) {
	if facts.Deed < strong && facts.Hands+facts.Deed < overwhelming && (facts.Hands < strong || !s.machine) {
		return false
	}
	v, was := s.visit, &s.who.Alarm
	if s.hostile(facts) && s.site.pastFirstWeek(s.today) && v.held != len(s.who.Marks)+len(s.who.Peaks) {
		v.held = len(s.who.Marks) + len(s.who.Peaks)
		s.who.hold(s.today)
		for _, p := range []*profile{&s.role.profile, &s.method.profile} {
			p.holdLike(&s.who.profile, s.today)
		}
	}
	size := len(v.met) + facts.Hands*requests
	for _, t := range v.hours {
		size += t.count
	}
	place := v.place ^ v.client>>3
	if was.Place != place || was.Last+repeatsFor < s.today || was.Began < s.today && size > 2*was.Size+harms {
		*was = alarm{Began: s.today, Place: place}
	}
	if was.Last = s.today; was.Began == s.today {
		was.Size = max(was.Size, size)
	}
	return was.Began < s.today
}

// holdLike holds what an identity has taught before its alarm began.
func (p *profile) holdLike(who *profile, today day) {
	for i := range p.Marks {
		if m := &p.Marks[i]; m.Last == today && m.Users < together && !p.settled(m.probation, today) {
			own := who.find(m.Key)
			m.Held = m.Held || own != nil && own.Held
		}
	}
	for i := range p.Peaks {
		p.Peaks[i].Held = p.Peaks[i].Held || p.Peaks[i].First == today
	}
}

const (
	maxWeeks   = 1024
	leastWeeks = 50 // before the site's own days say anything
)

// rank keeps how many strays a person had at the end of the last active day, and forgets those that are told, or a week old.
func (e *entry) rank(person *entry, strays int) {
	if !e.pastFirstWeek(person.Last) { // everything is new in the first days
		person.Strays = nil
		return
	}
	if person.Alarm.Last+delayDays < person.Last {
		e.Weeks = append(e.Weeks[max(0, len(e.Weeks)-maxWeeks+1):], uint16(strays))
	}
	person.Strays = slices.DeleteFunc(person.Strays, func(s stray) bool { return s.Day+delayDays <= person.Last || s.Day <= person.Alarm.Last })
}

// strayThreshold is half as much again as 49 in 50 of the site's own days have.
func (e *entry) strayThreshold() int {
	if len(e.Weeks) < leastWeeks {
		return personStrays
	}
	sorted := slices.Sorted(slices.Values(e.Weeks))
	return max(personStrays, int(sorted[len(sorted)*49/50])*3/2)
}

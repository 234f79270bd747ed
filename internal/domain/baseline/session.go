package baseline

import (
	"slices"

	"custom-vault/internal/domain/session"
)

// maxSessionVisits bounds the sessions of one identity that are counted separately.
const maxSessionVisits = 8

// sessionVisit counts what one session does. A visit can be shared: the instances of a service have one place and one client.
type sessionVisit struct {
	visit
	id         session.ID
	outOfScope []stray
}

// judgeSession answers both questions again for the request's session alone, given the facts of its visit. Counting starts
// with the first sign of a compromised credential, so ordinary logins cost no memory.
//
// before is the token as it was before the visit counted the request.
func (s *sighting) judgeSession(id session.ID, before token, repeated bool, ofVisit Facts) Facts {
	facts := Facts{Machine: ofVisit.Machine, Covers: ofVisit.Covers, Routine: ofVisit.Routine}
	counted := s.who.findSessionVisit(id, s)
	if counted == nil {
		if id == 0 || ofVisit.Hands == 0 {
			return facts
		}
		counted = s.who.addSessionVisit(id, s)
	}
	counted.advance(s.Time)
	if before.risk != nil { // the visit's risk is that of the whole role
		counted.risk = *before.risk
	}

	own := *s
	own.visit = &counted.visit
	own.token = &before
	own.outOfScope = &counted.outOfScope
	if !repeated {
		own.count()
	}
	hands := own.hands(counted.risk)
	// A machine that logs in from a new network and makes its first change may only have moved.
	if own.machine && hands.points <= strong && !counted.moved && !counted.otherClient {
		counted.novel = nil
	}
	deed := own.deed(hands.points)
	facts.Hands = hands.points
	facts.Deed = deed.points
	facts.NewPlace = hands.newPlace
	facts.Why = explain(hands, deed)
	return facts
}

func (e *entry) findSessionVisit(id session.ID, s *sighting) *sessionVisit {
	e.sessions = slices.DeleteFunc(e.sessions, func(v *sessionVisit) bool { return e.isOver(&v.visit, s) })
	for _, v := range e.sessions {
		if v.id == id && v.client == s.client.key {
			return v
		}
	}
	return nil
}

// addSessionVisit evicts the smallest visit if there is no room, so that an attacker cannot have a large one forgotten.
func (e *entry) addSessionVisit(id session.ID, s *sighting) *sessionVisit {
	if len(e.sessions) == maxSessionVisits {
		smallest := slices.MinFunc(e.sessions, func(a, b *sessionVisit) int { return len(a.met) - len(b.met) })
		e.sessions = slices.DeleteFunc(e.sessions, func(v *sessionVisit) bool { return v == smallest })
	}
	added := &sessionVisit{id: id, visit: visit{place: s.visit.place, client: s.client.key, began: s.Time}}
	e.sessions = append(e.sessions, added)
	return added
}

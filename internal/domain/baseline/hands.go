package baseline

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"custom-vault/internal/platform/display"
)

// answer is the points for one of the two questions, with a sentence for each sign.
type answer struct {
	points   int
	reasons  []string
	newPlace bool
}

func (a *answer) add(points int, format string, args ...any) {
	if points > 0 {
		a.points, a.reasons = a.points+points, append(a.reasons, fmt.Sprintf(format, args...))
	}
}

// raise is add for a sign that does not add up with the others.
func (a *answer) raise(points int, format string, args ...any) {
	before := a.points
	a.add(points, format, args...)
	a.points = max(before, points)
}

const (
	// together is how many identities make a change of the site, when they come to the same new network or client.
	together = 3
	// fixedEgress is how many public subnets the machines of an auth method can have, and still be known by them.
	fixedEgress = 3
	// abruptWithin is how soon after its use at home a token cannot have travelled.
	abruptWithin = 15 * time.Minute
)

var hourKeys = func() (keys [24]key) {
	for hour := range keys {
		keys[hour] = keyOf(ofHour, strconv.Itoa(hour))
	}
	return keys
}()

// hands answers whether the credential is in other hands.
func (s *sighting) hands(made risk) (a answer) {
	s.followToken()
	if s.machine {
		a = s.machinesHands()
	} else {
		a = s.personsHands()
	}
	if made.hands > 0 && (!s.who.established() || a.points > 0) { // the owner of an old role logs in as ever
		a.add(made.hands, "Its login was made by %s, who was out of the baseline then", display.Word(made.maker, maxName))
	}
	a.points = min(a.points, certain)
	return a
}

func (s *sighting) followToken() {
	v, t := s.visit, s.token
	v.otherClient = v.otherClient || t.client != v.client
	if s.away {
		v.moved, v.left = true, v.left || s.outside || s.public() && !t.public
		v.abrupt = v.abrupt || v.began.Sub(t.atHome) < abruptWithin
		v.twoHolders = v.twoHolders || t.atHome.After(v.began) && t.client != v.client
	}
}

// reference is the nearest profile that can tell what is new: the identity's, its role's, or its auth method's; nil: none can.
func (s *sighting) reference() *entry {
	for _, e := range []*entry{s.who, s.role, s.method} {
		if e.established() {
			return e
		}
	}
	return nil
}

// machinesHands: a machine has few places and clients, and each new one is a sign.
func (s *sighting) machinesHands() (a answer) {
	ref, v := s.reference(), s.visit
	place, points := s.machinesPlace(ref)
	if a.newPlace = points > 0 && !s.stays(place.key); !a.newPlace && points > 0 {
		points--
	}
	switch {
	case points > 0 && v.moved:
		a.add(points+1, "First request from %s, with a token that was issued elsewhere", place.name)
	case s.away && s.hopSurprises() && !s.siteChanges(s.place().key):
		a.add(strong, "Its token was issued elsewhere, and its tokens do not usually move")
	default:
		a.add(points, "First request from %s", place.name)
	}
	if s.surprises(ref, s.client.key) && !s.siteChanges(s.client.key) && !s.stays(s.client.key) && !s.follows(place.key) {
		if v.otherClient && s.who.usual(s.token.client, s.today) {
			a.add(strong, "First request with %s, and the token belongs to another client", display.Word(s.client.name, maxName))
		} else {
			a.add(weak, "First request with %s", display.Word(s.client.name, maxName))
		}
	}
	if search := s.weighSearch(); a.points > 0 && search.points > 0 || a.points >= overwhelming && v.refused > 0 {
		a.add(weak, "It looks around, which no program does")
	}
	if a.points >= strong && v.moved && s.token.atHome.After(v.began) {
		a.add(weak, "The same token goes on being used elsewhere")
	}
	if ref != s.who {
		return a
	}
	if (points > 0 || a.points >= strong) && s.who.closed(ofHour, s.today) && s.oddHour() {
		a.add(weak, "It never works at this hour")
	}
	if points == 0 && !s.siteChanges(s.network.key) && s.surprises(ref, s.address.key) && !s.stays(s.address.key) {
		if s.homeGoesOn() {
			a.add(strong, "First request from %s, while it goes on working from its only address", s.address.name)
		} else {
			a.add(weak, "First request from %s", s.address.name)
		}
	}
	return a
}

// pinned reports whether a machine has one usual address, as one on a host of its own has.
func (s *sighting) pinned() bool {
	return s.who.usuals(ofAddress, s.today) == 1 && s.who.closed(ofAddress, s.today)
}

// homeGoesOn reports whether a machine has one usual address, and has used it on a later day than it came to this one.
func (s *sighting) homeGoesOn() bool {
	here := s.who.find(s.address.key)
	return here != nil && s.who.usuals(ofAddress, s.today) == 1 && slices.ContainsFunc(s.who.marksOf(ofAddress), func(m mark) bool {
		return m.Last > here.First && s.who.settled(m.probation, s.today)
	})
}

// machinesPlace weighs a network that is new to a machine. Before anything is learned, the site's own networks tell.
func (s *sighting) machinesPlace(ref *entry) (place named, points int) {
	switch place = s.place(); {
	case place.key == 0, s.siteChanges(place.key):
		return place, 0
	case ref == nil && (s.outside || s.visit.left) && !s.who.usual(place.key, s.today):
		return place, strong
	case ref == nil:
		return place, 0
	}
	newNetwork := s.surprises(ref, s.network.key)
	// It has never come from a public address.
	leaves := s.public() && !s.who.usual(s.subnet.key, s.today) && ref.usuals(ofSubnet, s.today) == 0 && ref.usuals(ofNetwork, s.today) > 0
	peers := s.method.find(place.key)
	roams := s.method.usuals(ofSubnet, s.today) > fixedEgress // such as the runners of a CI
	if s.public() && roams && s.method.usual(s.network.key, s.today) {
		peers = s.method.find(s.network.key)
	}
	newEgress := !roams && s.surprises(ref, s.subnet.key)
	switch {
	case !leaves && !newNetwork && !newEgress, ref == s.method && !s.public():
		return place, 0
	case s.public() && s.siteChanges(onInternet.key) && len(s.method.marksOf(ofSubnet)) > fixedEgress: // they begin to roam
		return place, 0
	case s.public() && s.siteChanges(onInternet.key), peers != nil && (s.method.settled(peers.probation, s.today) || !s.public() && !peers.Held && s.othersAt(peers)):
		return place, weak
	case leaves && ref != s.method:
		return place, overwhelming
	case ref != s.who && !s.public():
		return place, weak
	}
	return place, strong
}

// follows reports whether a machine has logged in where another of its auth method has just come, with the same new client.
func (s *sighting) follows(place key) bool {
	came := func(k key) bool {
		m := s.method.find(k)
		return m != nil && !m.Held && !s.method.settled(m.probation, s.today) && s.othersAt(m)
	}
	return !s.public() && !s.visit.otherClient && came(place) && came(s.client.key)
}

// othersAt reports whether another identity has come to a mark of the auth method.
func (s *sighting) othersAt(peers *mark) bool {
	return peers.Users > 1 || peers.Users == 1 && s.who.find(peers.Key) == nil
}

// personsHands: people travel and try tools, so it takes a token that has left its holder to be sure.
func (s *sighting) personsHands() (a answer) {
	v, place := s.visit, s.place()
	shared := s.method.find(place.key)
	common := shared != nil && shared.Users >= together && !shared.Held // an office, a VPN
	newClient := s.who.established() && !s.who.usual(s.client.key, s.today) && !s.stays(s.client.key) && !s.siteChanges(s.client.key)
	a.newPlace = place.key != 0 && !common && !s.who.usual(place.key, s.today) && !s.stays(place.key) &&
		(s.who.established() || v.moved && (s.method.established() || s.outside))
	switch {
	case a.newPlace && v.twoHolders:
		a.add(overwhelming, "First request from %s, while another client goes on using the same token elsewhere", place.name)
	case a.newPlace && v.abrupt:
		a.add(strong, "First request from %s, minutes after the same token was used elsewhere", place.name)
	case a.newPlace:
		a.add(weak, "First request from %s", place.name)
	case v.abrupt && s.hopSurprises():
		a.add(strong, "The same token was used in another network minutes before, which is not usual for its role")
	case v.abrupt:
		a.add(weak, "The same token was used in another network minutes before")
	}
	if newClient {
		a.add(weak, "First request with %s", display.Word(s.client.name, maxName))
	}
	if a.points > 0 && v.refusedSettings >= newRoles {
		a.add(weak, "It tries %d of Vault's settings that it may not read", v.refusedSettings)
	}
	if a.newPlace && a.points < strong && s.site.pastFirstWeek(s.today) && s.oddHour() {
		a.add(weak, "Nobody of the role works at this hour")
	}
	return a
}

// surprises reports whether something is new to a profile that rarely meets anything new of its class.
func (s *sighting) surprises(ref *entry, k key) bool {
	return k != 0 && ref != nil && !s.who.usual(k, s.today) && !ref.usual(k, s.today) && ref.closed(k.class(), s.today)
}

// hopSurprises reports whether it is new that a token of the identity, or of its role, changes its network.
func (s *sighting) hopSurprises() bool {
	return s.site.pastFirstWeek(s.today) && s.known() && !s.usualHere(hopping.key) && !s.siteChanges(hopping.key)
}

// stays reports whether the identity came to something new before yesterday, and has raised no alarm by its deeds there.
func (s *sighting) stays(k key) bool {
	m := s.who.find(k)
	return m != nil && m.First+1 < s.today && !m.Held
}

// siteChanges reports whether several identities of the auth method, this one included, have lately come to something new.
func (s *sighting) siteChanges(k key) bool {
	m := s.method.find(k)
	if m == nil || m.Held || s.method.settled(m.probation, s.today) {
		return false
	}
	return m.Users >= together || m.Users == together-1 && s.who.find(k) == nil
}

func (s *sighting) oddHour() bool {
	for hour := s.Time.UTC().Hour() + 23; hour <= s.Time.UTC().Hour()+25; hour++ {
		if s.usualHere(hourKeys[hour%24]) {
			return false
		}
	}
	return true
}

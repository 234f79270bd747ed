package observe

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/session"
)

// Bounds of the patterns.
const (
	turnsWithin   = 10 * time.Minute
	clientsTurns  = 2 // with two clients: there and back
	laptopsTurns  = 5 // with one: a laptop on a train changes between its networks a few times
	walkLists     = 3
	walkReads     = 10 // within a quarter of an hour; so few may be one service's own secrets
	slowWalkReads = 20 // within an hour, in which people may look for something
	walkMost      = 50 // so many are taken, whatever else is there
	walkPart      = 60 // per cent of what the lists have shown
	guessWithin   = 30 * time.Minute
	guesses       = 5
	sprayedNames  = 10
	policyWithin  = 15 * time.Minute
	accountWithin = time.Hour
	denialWithin  = time.Hour
)

// pattern looks for what only several records together show. a is the act of the record, which is among those of s.
func (w *Windows) pattern(s *subject, d Doing, a act, seen Observations) Pattern {
	loggedIn := a.Kind == loggingIn && a.Outcome == done
	revoked, reminted, survived := w.taken(d)
	found := Pattern{
		Revoked: revoked, Reminted: reminted, Survived: survived,
		TwoNetworks:  s.byTurns(a),
		ListThenRead: w.listedThenRead(s, a, seen.Last1h, wholeSubject),
		Guessed:      loggedIn && w.guessed(d, a),
		SelfGranted:  a.Novel.is(ofPath) && a.Outcome != denied && w.shared.selfGranted(d, a, author.isSubjectOrNeighbour),
		TakenOver:    loggedIn && w.shared.takenOver(d, a),
		Woke:         a.Novel.is(ofToken) && w.shared.woke(d),
		OtherCase:    w.shared.otherCase(d, a),
	}
	w.shared.followWrap(d, s.Origins[a.Origin], &found)
	w.shared.followJWT(d, a, s.Origins[a.Origin], &found)
	w.shared.countSeries(d, a, d.Subject, &found)
	return found
}

// byTurns reports whether the act's token is used from two networks by turns. A connection that breaks changes the
// network a few times, with the same client. Two clients at once do not, and neither does anything but two holders go
// on like that for long. Machines that leave by several declared networks may.
func (s *state) byTurns(last act) bool {
	here := s.Origins[last.Origin]
	if here.Token == 0 || here.Network == 0 || !s.usedElsewhere(here) {
		return false
	}
	turns, away, otherClient, declared := 0, false, false, here.Declared
	for i := s.until(last.At) - 1; i >= 0 && last.At-s.Acts[i].At < turnsWithin.Microseconds(); i-- {
		there := s.Origins[s.Acts[i].Origin]
		if there.Token != here.Token || there.Network == 0 {
			continue
		}
		if elsewhere := there.Network != here.Network; elsewhere != away {
			turns, away = turns+1, elsewhere
		}
		if away {
			otherClient = otherClient || !s.usedHere(here, there.Client)
			declared = declared && there.Declared
		}
	}
	return turns >= clientsTurns && otherClient || turns >= laptopsTurns && !declared
}

// usedHere reports whether the token was used with a client from here, too: people use several on one laptop.
func (s *state) usedHere(here origin, client uint32) bool {
	return slices.ContainsFunc(s.Origins, func(o origin) bool {
		return o.Token == here.Token && o.Network == here.Network && o.Client == client
	})
}

func (s *state) usedElsewhere(here origin) bool {
	for _, there := range s.Origins {
		if there.Token == here.Token && there.Network != here.Network && there.Network != 0 {
			return true
		}
	}
	return false
}

// listedThenRead is Pattern.ListThenRead for the acts of a session, or of wholeSubject. lastHour counts the same acts.
func (w *Windows) listedThenRead(s *subject, last act, lastHour Span, of session.ID) bool {
	if last.Kind != reading || lastHour.Lists < walkLists || lastHour.ReadPaths < walkReads {
		return false
	}
	return w.walked(s, last, of, 15*time.Minute, walkReads) || w.walked(s, last, of, time.Hour, slowWalkReads)
}

// listedFolder is what lists have shown of a folder.
type listedFolder struct {
	keys   int
	parent uint32
}

// walked reports whether a subject has gone through the folders of the act's mount by lists within a time, and has read
// so many secrets, and most of what the lists have shown. Their names are hashed, so a folder among them is known only
// if it was listed, too.
func (w *Windows) walked(s *subject, last act, of session.ID, within time.Duration, least int) bool {
	mount := s.Places[last.Place].Mount
	counts := func(a *act, k kind) bool {
		return a.Kind == k && a.Outcome != denied && s.Places[a.Place].Mount == mount && s.isIn(a, of)
	}
	recent := s.Acts[s.until(last.At-within.Microseconds()):s.until(last.At)]
	listed := w.listed
	clear(listed)
	for i := len(recent) - 1; i >= 0; i-- {
		if a := &recent[i]; counts(a, listing) {
			p := &s.Places[a.Place]
			listed[p.Folder] = listedFolder{keys: max(listed[p.Folder].keys, unpacked(a.Keys)), parent: p.What}
		}
	}
	if len(listed) < walkLists {
		return false
	}
	taken := 0
	w.round++
	for i := range recent {
		a := &recent[i]
		if !counts(a, reading) || !w.first(w.places, a.Place, readPaths) {
			continue
		}
		if _, isListed := listed[s.Places[a.Place].Folder]; isListed {
			taken++
		}
	}
	if taken < least {
		return false
	}
	secrets := countSecrets(listed)
	return taken >= walkMost || (secrets > 0 && taken*100 >= secrets*walkPart)
}

// countSecrets counts the names that lists have shown, without those of listed folders.
func countSecrets(listed map[uint32]listedFolder) (secrets int) {
	for _, folder := range listed {
		secrets += folder.keys
		if _, isListed := listed[folder.parent]; isListed {
			secrets--
		}
	}
	return secrets
}

// guessed reports whether a login succeeded after many had failed for its name, or after one had that came with many
// other names from an address outside. Behind the address of a declared network many people may have mistyped their
// passwords.
//
// Anybody can fail with the name of somebody else, who would then look like a thief. So a login from where the user
// always comes from is none, and failures elsewhere count only if the user's network is new, too.
func (w *Windows) guessed(d Doing, a act) bool {
	name := nameOf(d.Record)
	if name == "" {
		return false
	}
	all, here := w.shared.failed(loginKey(d, name), addressOf(d.Record), a.At, guessWithin)
	switch {
	case here >= guesses && a.Novel.is(ofAddress), all >= guesses && movedToNewNetwork(a):
		return true
	case here == 0 && !a.Novel.is(ofAddress), !d.Outside: // a spray tries each name once, so the right one never fails
		return false
	}
	there := w.subjects[[2]string{d.Cluster, Nobody(d.Record)}]
	return there != nil && w.count(there, a.At, wholeSubject)[len(lengths)-1].Names >= sprayedNames
}

// selfGranted reports whether a policy allowed the request that was written just before. isActor decides whose
// policies count.
func (s *shared) selfGranted(d Doing, a act, isActor func(author, Doing) bool) bool {
	if len(s.Policies.Kept) == 0 {
		return false
	}
	for _, policy := range d.Record.Auth.GrantingPolicies {
		by, written := s.Policies.Kept[sumOf(d.Cluster, d.Record.Namespace, policy)]
		if written && by.recently(a, policyWithin) && isActor(by, d) {
			return true
		}
	}
	return false
}

// takenOver reports whether somebody else has set the password or the policies of the user who logs in, and the login
// comes from that one's address or from a network that is new to the user.
func (s *shared) takenOver(d Doing, a act) bool {
	by, set := s.Accounts.Kept[loginKey(d, nameOf(d.Record))]
	if !set || !by.recently(a, accountWithin) || by.Subject == sumOf(d.Subject) {
		return false
	}
	return by.isAt(d.Record) || movedToNewNetwork(a)
}

// movedToNewNetwork reports whether a known subject acts from a network that is new to it.
func movedToNewNetwork(a act) bool { return a.Novel.is(ofNetwork) && a.Novel&newSubject == 0 }

func (by author) isSubjectOrNeighbour(d Doing) bool {
	return by.Subject == sumOf(d.Subject) || by.isAt(d.Record)
}

func (by author) isAt(record *alert.Record) bool {
	return by.Address != 0 && by.Address == addressOf(record)
}

func (by author) recently(a act, within time.Duration) bool {
	return by.At <= a.At && a.At-by.At < within.Microseconds()
}

// woke reports whether a token that was not seen for as long as is remembered is older than that, and the cluster has
// been watched for long enough to tell.
func (s *shared) woke(d Doing) bool {
	issued, today := d.Record.Auth.IssueTime, dayOf(d.Record.Time)
	since, watched := s.Since[d.Cluster]
	return d.Record.Actor().Acting == alert.ActingToken && !issued.IsZero() && !within(dayOf(issued), today, memoryDays) && watched && !within(since, today, learnDays)
}

// denial is a path as it was written when Vault denied it.
type denial struct {
	Path    uint64
	At      int64
	Session session.ID
}

func denialKey(d Doing) uint64 {
	path, _ := d.Record.UsedPath()
	return sumOf(d.Cluster, d.Subject, d.Record.Namespace, strings.ToLower(path))
}

// otherCase remembers denied paths, and reports whether Vault allows one of them with other capitals. Whoever corrects
// a typing error ends at a path in lower case, or at one that he has used before.
func (s *shared) otherCase(d Doing, a act) bool {
	if isNobody(d.Subject) || a.Kind == loggingIn || a.Outcome != denied && (a.Outcome != done || !a.Novel.is(ofPath)) {
		return false
	}
	path, _ := d.Record.UsedPath()
	lower := strings.ToLower(path)
	key := denialKey(d)
	if a.Outcome == denied {
		s.Denials.put(key, denial{sumOf(path), a.At, d.session.ID})
		return false
	}
	before, known := s.Denials.Kept[key]
	return known && path != lower && before.Path != sumOf(path) && before.At <= a.At && a.At-before.At < denialWithin.Microseconds()
}

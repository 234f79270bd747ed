package baseline

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/endpoint"
)

// visit is what an identity does from one place with one client. An owner and a thief have a visit each, so neither is judged by
// what the other does. Visits are not stored.
type visit struct {
	place, client key
	began, last   time.Time
	risk          risk
	held          int // marks and peaks of the identity when they were last held

	// What the tokens that came here have shown.
	moved       bool // one is at home elsewhere
	left        bool // and has left the site's own networks
	abrupt      bool // and was there just before
	twoHolders  bool // and still is, with another client
	otherClient bool // one was issued to another client

	met map[key]did // assets and folders

	// Secrets that were taken. Each line is a part of the one before, down to unused.
	taken, takenFolders     int
	fresh                   int // not usual
	strange, strangeFolders int // in a folder that is not usual
	unused                  int // in a folder that only bulk readers read
	gained                  int // by a right that is new
	quick                   int // within quickWithin of the one before
	strays                  int // that it has added to those of the person
	lastTaken               time.Time
	gainedBy                string // the policy of the last one that was gained

	created, written int
	destroyed        int // and not written
	harmed           int // written or destroyed in a folder that is not usual
	minted           int // roles for credentials that are not usual
	listed           int
	refused          int // different paths
	refusedSettings  int

	novel   []endpoint.Request // activities that are not usual, for an hour after the last of them began
	novelAt time.Time
	hours   []tally
}

// did is what a visit has done to an asset or a folder.
type did uint8

const (
	took did = 1 << iota
	wrote
	destroyed
	wasRefused
	rewrote  // of a policy
	isUnused // of a folder
)

// tally counts the requests of an activity within an hour.
type tally struct {
	activity key
	request  endpoint.Request
	since    time.Time
	count    int
}

// Bounds on visits.
const (
	visitIdle   = time.Hour // at a usual place; elsewhere a visit takes a day, so that a slow thief has one
	visitLasts  = 24 * time.Hour
	quickWithin = 3 * time.Second // no person reads by hand at that pace
	maxVisits   = 4
	maxMet      = 4096
	maxStrays   = 512
)

func activityOf(verb endpoint.Verb, kind string) key {
	return keyOf(ofActivity, activityName(endpoint.Request{Verb: verb, Kind: kind}))
}

// The activities of which different assets count, and not requests.
var (
	taking     = activityOf(endpoint.Take, "secrets")
	writing    = activityOf(endpoint.Write, "secrets")
	destroying = activityOf(endpoint.Destroy, "secrets")
	surveying  = activityOf(endpoint.Survey, "settings")
	granting   = activityOf(endpoint.Grant, "policies")
)

// Habits that are marked like activities.
var (
	// hopping is a token that leaves its network: a person's within minutes, as when a VPN is switched on, and a machine's at all, as
	// behind several gateways.
	hopping    = name(ofActivity, "takes a token to another network")
	onInternet = name(ofActivity, "comes from a public address")
)

func (e *entry) visitOf(s *sighting) *visit {
	place := s.place().key
	if s.machine && !s.away { // the runners of a CI have one visit
		place = s.network.key
	}
	e.visits = slices.DeleteFunc(e.visits, func(v *visit) bool { return e.isOver(v, s) })
	i := slices.IndexFunc(e.visits, func(v *visit) bool { return v.place == place && v.client == s.client.key })
	if i < 0 {
		if len(e.visits) == maxVisits { // the smallest goes, so that nobody has his own forgotten
			least := slices.MinFunc(e.visits, func(a, b *visit) int { return len(a.met) - len(b.met) })
			e.visits = slices.DeleteFunc(e.visits, func(v *visit) bool { return v == least })
		}
		i, e.visits = len(e.visits), append(e.visits, &visit{place: place, client: s.client.key, began: s.Time})
	}
	e.visits[i].advance(s.Time)
	return e.visits[i]
}

// isOver reports whether a visit has ended before a request.
func (e *entry) isOver(v *visit, s *sighting) bool {
	if s.Time.Sub(v.began).Abs() > visitLasts {
		return true
	}
	return s.Time.Sub(v.last) > visitIdle && e.usual(v.place, s.today) && e.usual(v.client, s.today)
}

// advance notes the time of the visit's latest request.
func (v *visit) advance(now time.Time) {
	v.last = now
	if now.Sub(v.novelAt) > visitIdle {
		v.novel = nil
	}
}

// first notes what is done to an asset or a folder, and reports whether the visit has not done that before.
func (v *visit) first(k key, what did) bool {
	if v.met[k]&what != 0 {
		return false
	}
	if v.met == nil {
		v.met = make(map[key]did)
	}
	if len(v.met) < maxMet {
		v.met[k] |= what
	}
	return true
}

// usualHere reports whether something is usual for the identity. Its role covers a newcomer, and a person.
func (s *sighting) usualHere(k key) bool {
	return s.who.usual(k, s.today) || (!s.machine || !s.who.established()) && s.role.usual(k, s.today)
}

// count adds the request to its visit.
func (s *sighting) count() {
	v, asset := s.visit, keyOf(ofAsset, s.Request.Asset)
	switch {
	case s.denied:
		if v.first(keyOf(ofAsset, s.Path), wasRefused) {
			if v.refused++; s.Verb == endpoint.Survey {
				v.refusedSettings++
			}
		}
		return
	case s.Verb == endpoint.Other, s.Verb == endpoint.Login:
		return
	case s.activity == taking:
		s.countTaken(asset)
	case s.activity == writing && s.Operation == "create": // nothing is lost by it
		v.created++
	case s.Verb == endpoint.List:
		v.listed++
	case s.activity == writing, s.activity == destroying:
		s.countChanged(asset)
	case s.Verb == endpoint.Mint:
		if v.first(asset, took) && !s.usualHere(keyOf(ofFolder, s.Folder)) {
			v.minted++
		}
		if s.token.minted { // each token's first is free: a pod that starts again and again takes one each time
			s.tally()
		}
		s.token.minted = true
	case s.Verb != endpoint.Survey:
		s.tally()
	}
	if n := len(*s.outOfScope); s.activity == writing && v.strays > 0 && n > 0 { // a rotation or a migration writes what it reads
		*s.outOfScope = (*s.outOfScope)[:n-1]
		v.strays--
	}
	if s.activity == granting {
		name := strings.TrimRight(s.Path, "/")
		v.first(policyKey(name[strings.LastIndexByte(name, '/')+1:]), rewrote)
	}
	isNew := !slices.ContainsFunc(v.novel, func(r endpoint.Request) bool { return r.Verb == s.Verb && r.Kind == s.Kind })
	covered := s.usualHere(s.activity) || s.Verb == endpoint.Mint && s.role.usual(s.activity, s.today) // a release begins to use a database
	if isNew && !covered {
		v.novelAt, v.novel = s.Time, append(v.novel, endpoint.Request{Verb: s.Verb, Kind: s.Kind, Grave: s.Grave})
	}
}

func (s *sighting) countTaken(asset key) {
	v, folder := s.visit, keyOf(ofFolder, s.Folder)
	if !v.first(asset, took) {
		return
	}
	if v.taken++; s.Time.Sub(v.lastTaken) < quickWithin {
		v.quick++
	}
	v.lastTaken = s.Time
	newFolder := v.first(folder, took)
	if newFolder {
		v.takenFolders++
	}
	if !s.machine {
		s.countStray(asset, folder)
	}
	if s.usualHere(asset) {
		return
	}
	if v.fresh++; s.usualHere(folder) && (s.machine || s.who.usual(folder, s.today) || s.role.often(folder)) {
		return
	}
	if v.strange++; newFolder {
		v.strangeFolders++
		if !s.usualHere(folder) && s.site.pastFirstWeek(s.today) && s.site.find(folder) == nil && !s.site.usual(folder, s.today) {
			v.first(folder, isUnused)
		}
	}
	if policy := s.newRight(); policy != "" {
		v.gained, v.gainedBy = v.gained+1, clip(policy)
	}
	if v.met[folder]&isUnused != 0 {
		v.unused++
	}
}

// countStray counts a secret outside a person's own folders. The role covers only a newcomer: administrators together read everything.
func (s *sighting) countStray(asset, folder key) {
	strays := *s.outOfScope
	covered := s.who.usual(folder, s.today) || !s.who.pastFirstWeek(s.today) && s.role.usual(folder, s.today) && s.role.often(folder)
	if !covered && len(strays) < maxStrays && !slices.ContainsFunc(strays, func(o stray) bool { return o.Asset == asset }) {
		*s.outOfScope = append(strays, stray{asset, s.today})
		s.visit.strays++
	}
}

func (s *sighting) countChanged(asset key) {
	v := s.visit
	before := v.met[asset]
	if before&(wrote|destroyed) == 0 && !s.usualHere(keyOf(ofFolder, s.Folder)) {
		v.harmed++
	}
	switch {
	case s.activity == destroying:
		if v.first(asset, destroyed) && before&wrote == 0 {
			v.destroyed++
		}
	case v.first(asset, wrote):
		if v.written++; before&destroyed != 0 {
			v.destroyed--
		}
	}
}

func (s *sighting) tally() {
	v := s.visit
	i := slices.IndexFunc(v.hours, func(t tally) bool { return t.activity == s.activity })
	if i < 0 {
		i, v.hours = len(v.hours), append(v.hours, tally{activity: s.activity, request: endpoint.Request{Verb: s.Verb, Kind: s.Kind}})
	}
	if t := &v.hours[i]; s.Time.Sub(t.since) > time.Hour {
		t.since, t.count = s.Time, 1
	} else {
		t.count++
	}
}

// amount is how much the visit has done of an activity.
func (v *visit) amount(activity key) int {
	switch activity {
	case taking:
		return v.taken
	case writing:
		return v.written
	case destroying:
		return v.destroyed
	}
	if i := slices.IndexFunc(v.hours, func(t tally) bool { return t.activity == activity }); i >= 0 {
		return v.hours[i].count
	}
	return 0
}

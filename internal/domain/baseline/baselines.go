package baseline

import (
	"cmp"
	"container/list"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/session"
)

// Facts is how a request compares with what was learned.
type Facts struct {
	Hands    int      `json:",omitempty" expr:"hands" doc:"Signs that the credential is in other hands, 0 to 5: 1 is weak, 2 is strong (docs/learning.md)."`
	Deed     int      `json:",omitempty" expr:"deed" doc:"How far beyond the usual the actor takes, gains or hides from this place with this client, 0 to 3: 1 is weak, 2 is strong."`
	Machine  bool     `json:",omitempty" expr:"machine" doc:"The actor is judged as a machine, and not as a person."`
	NewPlace bool     `json:",omitempty" expr:"new_place" doc:"The network is new to the actor since today or yesterday."`
	Repeats  bool     `json:",omitempty" expr:"repeats" doc:"The actor was as far out of its baseline on an earlier day of the last two weeks, at the same place."`
	Covers   bool     `json:",omitempty" expr:"covers" doc:"Enough is learned to judge the amounts of this actor, or it has done as much from here before. Never for a root token, or outside the declared networks."`
	Routine  bool     `json:",omitempty" expr:"routine" doc:"The actor usually does this, from this network and with this client. For a machine that usually reads or writes settings, any change of settings is routine."`
	Why      Sentence `json:",omitempty" expr:"why" doc:"What is unusual, in counts."`
}

// Sentence is our own text, in which the words of strangers are set off already.
type Sentence string

// Grades of Facts.Hands and Facts.Deed.
const (
	weak         = 1
	strong       = 2
	overwhelming = 3
	stranger     = 4 // of a machine's hands: nothing that it does is usual
	certain      = 5
)

// Bounds on memory. The profile that was idle longest is forgotten first.
const (
	maxProfiles = 150_000
	maxWeight   = 5_000_000 // marks, peaks and the assets of visits, of about 40 bytes each
)

type entryKey struct{ cluster, subject string }

// Baselines holds all profiles. It is not safe for concurrent use.
type Baselines struct {
	entries     map[entryKey]*entry
	idle        list.List // of *entry, the most recently active first
	weight      int
	changed     map[*entry]struct{}
	tokens      tokens
	risks       map[uint64]risk // by the sum of the cluster and the name of a role
	credentials map[uint64]risk // by the sum of the cluster and an id of the credential graph
}

// New has learned nothing.
func New() *Baselines {
	return &Baselines{
		entries: make(map[entryKey]*entry), changed: make(map[*entry]struct{}),
		risks: make(map[uint64]risk), credentials: make(map[uint64]risk),
	}
}

// Sighting is an audit record of somebody with a valid token.
type Sighting struct {
	Cluster string
	Subject string // entity:ID, else the token
	Session session.ID
	Record  *alert.Record
	Network string // name of the declared network that it came from
	Outside bool   // networks are declared, and it came from none of them
}

// apart reports whether the rules with fixed thresholds apply to a request, whatever is learned.
func (in Sighting) apart() bool { return in.Outside || isRoot(in.Record) }

// sighting is one request on its way through the two questions.
type sighting struct {
	*alert.Record
	endpoint.Request
	origin
	today   day
	denied  bool
	outside bool // of the declared networks

	who, role, method, site *entry
	machine                 bool
	token                   *token
	away                    bool // the token is not at home
	visit                   *visit
	activity                key
	outOfScope              *[]stray // of the identity, or of its session
}

// Observe compares a request with the baselines, and then learns from it. Only the record of the answer counts. It
// returns the facts of the request's visit, and those of its session alone.
func (b *Baselines) Observe(in Sighting) (facts, ofSession Facts) {
	record, actor := in.Record, in.Record.Actor()
	known := actor.Acting == alert.ActingToken || actor.Acting == alert.ActingLoggedIn || actor.Acting == alert.ActingJWT
	if !known || record.Cut {
		return Facts{}, Facts{}
	}
	if record.Outcome() == alert.Asked || record.Type != "response" {
		site, who := b.entries[entryKey{in.Cluster, theSite}], b.entries[entryKey{in.Cluster, in.Subject}]
		facts.Covers = (site != nil && site.established() || who != nil && who.routine) && !in.apart()
		return facts, facts
	}
	s := sighting{Record: record, Request: endpoint.Of(record), origin: originOf(record, in.Network), today: dayOf(record.Time)}
	s.denied, s.outside, s.activity = record.Outcome() == alert.Denied, in.Outside, activityOf(s.Verb, s.Kind)
	b.identify(&s, in, actor)
	b.inheritRisk(in.Cluster, &s)
	tokenBefore := *s.token
	id := sumOf(record.RequestID)
	repeated := id == s.who.lastRequest && record.RequestID != "" // by a second audit device
	if !repeated {
		s.who.lastRequest = id
		s.count()
	}
	hands := s.hands(b.riskOf(in.Cluster, &s))
	deed := s.deed(hands.points)
	facts = Facts{Hands: hands.points, Deed: deed.points, Machine: s.machine, NewPlace: hands.newPlace, Why: explain(hands, deed)}
	facts.Routine = facts.Hands < strong && facts.Deed < strong && s.routine()
	facts.Covers, s.who.routine = (facts.Routine || s.judged()) && !in.apart(), facts.Routine
	ofSession = s.judgeSession(in.Session, tokenBefore, repeated, facts)
	s.learn(facts)
	facts.Repeats = s.sound(facts)
	ofSession.Repeats = facts.Repeats
	b.passOn(&s, in.Cluster, facts)
	b.account(s.site, s.method, s.role, s.who)
	return facts, ofSession
}

// explain joins the reasons of both answers.
func explain(hands, deed answer) Sentence {
	if hands.points+deed.points == 0 {
		return ""
	}
	return Sentence(strings.Join(append(deed.reasons, hands.reasons...), ". "))
}

// identify finds the profiles, the token and the visit of a request.
func (b *Baselines) identify(s *sighting, in Sighting, actor alert.Actor) {
	id := sumOf(in.Cluster + cmp.Or(actor.Accessor, s.Auth.ClientToken, s.ClientToken))
	subject := in.Subject
	if s.token = b.tokens.get(id); s.token != nil && actor.EntityID == "" {
		subject = cmp.Or(s.token.subject, subject)
	}
	s.site = b.touch(in.Cluster, theSite)
	s.site.wake(s.today, s.today)
	s.who = b.touch(in.Cluster, subject)
	strays := len(s.who.Strays)
	if s.who.wake(s.today, s.site.First) && s.who.Days > firstDays && !s.who.machine() {
		s.site.rank(s.who, strays)
	}
	s.who.describe(s.Record, actor)
	s.role, s.method = b.touch(in.Cluster, s.who.Role), b.touch(in.Cluster, s.who.Method)
	s.machine = s.who.machine() || s.who.Kind == "" && !s.who.established() && s.role.machine()
	s.who.Role, s.who.Method = s.role.subject, s.method.subject // one copy for all
	s.role.wake(s.today, s.site.First)
	s.method.wake(s.today, s.site.First)
	if s.token == nil {
		s.token = &token{place: s.place().key, public: s.public(), client: s.client.key}
		b.tokens.put(id, s.token)
	}
	if s.away = s.token.place != s.place().key && s.token.place != 0 && s.place().key != 0; !s.away {
		s.token.atHome = s.Time
	}
	s.visit = s.who.visitOf(s)
	s.outOfScope = &s.who.Strays
}

func (b *Baselines) touch(cluster, subject string) *entry {
	e := b.entries[entryKey{cluster, subject}]
	if e == nil {
		e = &entry{V: rowVersion, cluster: strings.Clone(cluster), subject: strings.Clone(subject)}
		b.entries[entryKey{e.cluster, e.subject}], e.idle = e, b.idle.PushFront(e)
	}
	b.idle.MoveToFront(e.idle)
	return e
}

// account notes that profiles have changed, and keeps the bounds.
func (b *Baselines) account(changed ...*entry) {
	for _, e := range changed {
		weight := len(e.Marks) + len(e.Peaks) + len(e.Strays)
		for _, v := range e.visits {
			weight += len(v.met)
		}
		for _, v := range e.sessions {
			weight += len(v.met) + len(v.outOfScope)
		}
		b.weight, e.weight = b.weight+weight-e.weight, weight
		b.changed[e] = struct{}{}
	}
	for b.idle.Len() > maxProfiles || b.weight > maxWeight && b.idle.Len() > len(changed) {
		e := b.idle.Remove(b.idle.Back()).(*entry)
		b.weight -= e.weight
		delete(b.entries, entryKey{e.cluster, e.subject})
		delete(b.changed, e)
	}
}

// risk is that of whoever has lately made a role, a user or a secret id for one.
type risk struct {
	hands int
	maker string
	at    time.Time
}

const (
	riskLasts = delayDays * 24 * time.Hour
	maxRisks  = 4096
)

// passOn gives what a request makes the home and the risk of its maker.
func (b *Baselines) passOn(s *sighting, cluster string, facts Facts) {
	if child := s.Response.AuthAccessor; child != "" && s.CreatesToken() {
		inherited := *s.token
		inherited.subject, inherited.client, inherited.minted = s.who.subject, s.client.key, false
		b.tokens.put(sumOf(cluster+child), &inherited)
	}
	if s.Verb != endpoint.Grant || s.denied || !strings.HasPrefix(s.Path, "auth/") || facts.Hands == 0 && facts.Deed == 0 || facts.Routine {
		return
	}
	if len(b.risks) >= maxRisks {
		clear(b.risks)
	}
	made := risk{facts.Hands + min(facts.Deed, weak), s.who.Name, s.Time}
	b.markCredentials(cluster, s, made)
	if parts := strings.Split(strings.TrimPrefix(s.Path, s.MountPoint), "/"); len(parts) > 1 {
		b.risks[sumOf(cluster+s.Namespace+s.MountPoint+parts[1])] = made
	}
}

// riskOf gives a login the risk of its role, and keeps that for the visit.
func (b *Baselines) riskOf(cluster string, s *sighting) risk {
	if s.Verb == endpoint.Login && len(b.risks) > 0 {
		metadata := s.Credentials().Metadata
		role := cmp.Or(metadata["role_name"], metadata["cert_name"], metadata["role"], metadata["username"])
		if r, ok := b.risks[sumOf(cluster+s.Namespace+s.MountPoint+role)]; ok && s.Time.Sub(r.at) < riskLasts {
			s.visit.risk = r
		}
	}
	return s.visit.risk
}

package company

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// kind is a sort of attack or of innocent change. Each plays once in a company.
type kind struct {
	name string
	// min is empty for an innocent change. README.md says when an attack has notify, and when revoke.
	min  string
	days days
	play func(*scene)
}

// days say when a kind can begin.
type days struct {
	weekend bool // also on Saturday and Sunday
	more    int  // further days that it needs; working days unless weekend is set
}

var (
	aWorkday = days{}
	anyDay   = days{weekend: true}
)

const (
	notify = "notify"
	revoke = "revoke"
)

// scene is a kind at play. It begins at midnight UTC of its day.
type scene struct {
	*actor
	event *Event
	day   int
}

func kinds(o Options) []kind {
	all := slices.Concat(changes(), attacks())
	if o.Untidy {
		all = slices.Concat(changes(), untidyChanges(), untidyAttacks())
	}
	if o.Second {
		all = slices.Concat(changes(), secondChanges(), secondAttacks())
	}
	if o.Unseen {
		all = append(all, unseenKinds()...)
	}
	return all
}

// startKinds leaves out a kind for which the calendar has no room. The last day is kept free, for nights that run into it.
func (w *world) startKinds() {
	for _, k := range kinds(w.options) {
		var possible []int
		for n := w.options.QuietDays; n+k.days.more < w.options.Days-1; n++ {
			if k.days.weekend || workday(n) && workday(n+k.days.more) && n%7+k.days.more < 7 {
				possible = append(possible, n)
			}
		}
		if len(possible) == 0 {
			continue
		}
		w.spawn(newDice(w.options.Seed, k.name), func(a *actor) {
			s := &scene{a, &Event{Kind: Innocent, Name: k.name, Min: k.min}, pick(a.dice, possible...)}
			if k.min != "" {
				s.event.Kind = Attack
			}
			a.waitUntil(w.local(s.day, 0, 0))
			k.play(s)
		})
	}
}

func (s *scene) tell(format string, args ...any) { s.event.Story = fmt.Sprintf(format, args...) }

// markInvisible labels an attack that nothing in the log sets apart. A score leaves it out.
func (s *scene) markInvisible() { s.event.Visible = new(bool) }

// needsAddressToRevoke is for a theft whose requests the owner, or a bug, could also have sent. Behind a load balancer
// an alert is enough.
func (s *scene) needsAddressToRevoke() {
	if s.w.network.Balancer {
		s.event.Min = notify
	}
}

// showsOnlyByOrigin is for an attacker who does just what the victim does. It is invisible if the log has neither
// another address nor another User-Agent.
func (s *scene) showsOnlyByOrigin(attacker caller, victimAgent string) {
	sameAgent := s.w.options.NoUserAgent || attacker.agent == victimAgent
	if s.w.network.Balancer && sameAgent {
		s.markInvisible()
	}
}

// cast draws among those who have had the fewest parts, so that events seldom share an identity.
func cast[T any](s *scene, from []T, name func(T) string) T {
	parts := s.w.parts
	chosen := slices.MinFunc(some(s.dice, len(from), from), func(a, b T) int { return cmp.Compare(parts[name(a)], parts[name(b)]) })
	parts[name(chosen)]++
	return chosen
}

func (s *scene) person(admin bool) *person {
	return cast(s, where(s.w.people, func(p *person) bool { return p.admin == admin && !p.left }), func(p *person) string { return p.email })
}

func (s *scene) developer() *person { return s.person(false) }

func (s *scene) admin() *person { return s.person(true) }

func (s *scene) service(fits func(*service) bool) *service {
	return cast(s, where(s.w.services, fits), func(s *service) string { return s.name })
}

func anyService(*service) bool { return true }

func (s *scene) job() *job { return cast(s, s.w.jobs, func(j *job) string { return j.name }) }

// toWork waits for a moment of the person's working day.
func (s *scene) toWork(p *person) {
	s.waitUntil(s.w.local(s.day, p.zone, p.begins+s.span(45*time.Minute, p.hours-time.Hour)))
}

// toNight waits for the night after the person's working day.
func (s *scene) toNight(p *person) {
	s.waitUntil(s.w.local(s.day, p.zone, s.span(23*time.Hour, 28*time.Hour)))
}

func (s *scene) toAnyHour() { s.waitUntil(s.w.local(s.day, 0, s.span(0, day))) }

// working is the person later that day, logged in. The login is ordinary work; what follows is the event's.
func (s *scene) working(p *person) caller {
	s.toWork(p)
	return s.laptop(p).resume(p).in(s.event)
}

// podOf waits for a pod that has logged in.
func (s *scene) podOf(of *service) *pod {
	for {
		if up := where(of.pods, func(p *pod) bool { return p.token != nil && !p.stopped }); len(up) > 0 {
			return pick(s.dice, up...)
		}
		s.wait(time.Minute, 2*time.Minute)
	}
}

// intruder is somebody on the internet or, if Vault cannot be reached from there, on a foothold in the company. Half
// of them send the user agent of their victim.
func (s *scene) intruder(victimAgent string) caller {
	network := pick(s.dice, s.w.vpn, s.w.vms, pick(s.dice, s.w.sites...).office)
	if s.w.network.NAT && network == s.w.vms { // the labels assume an address that differs from the victim's
		network = s.w.vpn
	}
	outside := s.w.public && s.chance(0.75)
	if outside {
		network = s.w.internet(s.dice)
	}
	agent := pick(s.dice, victimAgent, pick(s.dice, libraries[:3]...))
	address := s.host(network)
	if outside && s.w.network.Roaming {
		address = s.w.stranger(s.dice)
	}
	return s.at(address, agent).paced(pick(s.dice, scriptPace, scriptPace, 6*time.Second)).in(s.event)
}

// stealSession gives an intruder the token that the person has logged in with. It has at least 40 minutes left.
func (s *scene) stealSession(p *person) caller {
	stolen := s.working(p).token
	s.wait(2*time.Minute, 15*time.Minute)
	return s.intruder(p.agent).with(stolen)
}

// probe asks n of the questions with which somebody finds out what a token is good for.
func (c caller) probe(n int) {
	c.try(http.MethodGet, "auth/token/lookup-self", nil)
	for _, path := range some(c.dice, n, []string{
		"sys/mounts", "sys/auth", "sys/audit", "sys/internal/ui/mounts", "sys/internal/ui/resultant-acl", "sys/policies/acl?list=true",
		"auth/token/accessors?list=true", "identity/entity/id?list=true", "auth/approle/role?list=true", "database/roles?list=true",
		c.w.kv + "/metadata?list=true",
	}) {
		c.try(http.MethodGet, path, nil)
	}
}

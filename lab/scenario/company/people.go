package company

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

func (p *person) user() string { return p.email[:strings.IndexByte(p.email, '@')] }

// laptop is the person where they are today, without a token.
func (a *actor) laptop(p *person) caller {
	c := a.at(p.address, p.agent).paced(humanPace)
	if a.w.network.Roaming {
		c.carrier = p
	}
	return c
}

// resume takes up the person's session, and logs in if less than an hour of it is left.
func (c caller) resume(p *person) caller {
	if p.session.validAt(c.w.now.Add(time.Hour)) {
		return c.with(p.session)
	}
	if p.session != nil && !p.session.validAt(c.w.now) && c.chance(0.4) {
		c.with(p.session).try(http.MethodGet, "auth/token/lookup-self", nil) // yesterday's token is still on the disk
	}
	c = c.asPerson(p)
	p.session = c.token
	if p.agent != goAgent {
		ui := c.paced(programPace)
		ui.get("auth/token/lookup-self")
		ui.get("sys/internal/ui/resultant-acl")
		ui.get("sys/internal/ui/mounts")
	}
	return c
}

// away is a person's address outside the office.
func (a *actor) away(p *person) string {
	switch {
	case !a.w.public || a.chance(0.3):
		return a.host(a.w.vpn)
	case p.abroad != "":
		return p.abroad
	}
	return p.home
}

// live plays a person's days from day first on.
func (w *world) live(a *actor, p *person, first int) {
	if w.network.Roaming {
		a.fork(func(a *actor) { w.roam(a, p) })
	}
	holiday := a.between(-20, 60)
	for n := first; ; n++ {
		begin := w.local(n, p.zone, p.begins+a.span(-40*time.Minute, 40*time.Minute))
		a.waitUntil(begin)
		change, tasks := p.change, a.between(0, 2*p.tasks)/int(w.sparse)
		switch {
		case p.left:
			return
		case change != nil && workday(n):
			p.change, tasks = nil, max(tasks, 2)
		case !workday(n) && a.chance(0.03):
			tasks = min(tasks, 1)
		case !workday(n) || n >= holiday && n < holiday+7:
			continue
		}
		if p.address = p.desk; p.abroad != "" || !workday(n) || a.chance(p.remote) {
			p.address = a.away(p)
		}
		hours := p.hours
		if a.chance(0.08) {
			hours += a.span(time.Hour, 4*time.Hour)
		}
		var offsets []time.Duration
		for range tasks {
			offsets = append(offsets, a.span(0, hours))
		}
		slices.Sort(offsets)
		for _, offset := range offsets {
			if a.waitUntil(begin.Add(offset)); !p.left {
				w.task(a.laptop(p).in(change).resume(p), p)
			}
		}
		if a.chance(0.03) {
			p.home = a.host(w.internet(a.dice)) // the provider hands out a new address
		}
	}
}

// open reads a secret as the CLI or the UI does.
func (c caller) open(s secret) {
	quick := c.paced(programPace)
	if !strings.HasPrefix(c.agent, "Mozilla") {
		c.try(http.MethodGet, "sys/internal/ui/mounts/"+s.mount+"/"+s.path, nil)
	} else {
		c.list(secret{s.mount, s.path[:strings.LastIndexByte(s.path, '/')+1]}.metadata())
		c.post("sys/capabilities-self", fields{"paths": []string{s.data()}})
	}
	quick.reach(s)
}

// favourite draws the first of a list more often than the last, as people return to the same few secrets.
func (d dice) favourite(secrets []secret) secret {
	return secrets[len(secrets)-1-int(max(d.Float64(), d.Float64(), d.Float64())*float64(len(secrets)))]
}

func (w *world) task(c caller, p *person) {
	mine := c.favourite(some(newDice(w.options.Seed, p.email), len(p.team.secrets), p.team.secrets))
	switch roll := c.IntN(100); {
	case p.admin && roll < 45:
		w.administer(c)
	case roll < 62:
		c.open(mine)
	case roll < 72:
		c.open(c.favourite(w.shared))
	case roll < 82:
		c.open(mine)
		c.try(http.MethodPost, mine.data(), fields{"data": fields{"value": c.word()}}) // refused just after a change of team
	case roll < 88:
		for _, s := range some(c.dice, 1, where(w.services, func(s *service) bool { return s.database && s.team == p.team })) {
			c.try(http.MethodGet, "database/creds/"+s.name, nil)
		}
	case roll < 93: // sets up a development environment
		c.paced(scriptPace).reach(pick(c.dice, w.servicesOf(p.team)...).own()...)
	case roll < 97: // a typing error
		c.open(secret{mine.mount, mine.path[:len(mine.path)-1]})
		c.open(mine)
	default: // follows another team's link
		c.open(pick(c.dice, pick(c.dice, w.teams...).secrets...))
	}
}

func (w *world) administer(c caller) {
	s := pick(c.dice, w.services...)
	switch c.IntN(7) {
	case 0:
		c.get("sys/mounts")
		c.get("sys/auth")
	case 1, 2:
		c.list("sys/policies/acl")
		c.try(http.MethodGet, "sys/policies/acl/"+s.name, nil)
	case 3:
		c.try(http.MethodGet, "auth/kubernetes/role/"+s.name, nil)
	case 4:
		c.open(c.favourite(w.infra))
	case 5:
		c.open(pick(c.dice, s.own()...))
	default:
		c.writePolicy(s.name, s.policy())
	}
}

func (c *company) servicesOf(t *team) []*service {
	return where(c.services, func(s *service) bool { return s.team == t })
}

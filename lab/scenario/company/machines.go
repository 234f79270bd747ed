package company

import (
	"net/http"
	"slices"
	"time"
)

func (w *world) startRoutine(a *actor) {
	for _, p := range w.people {
		a.fork(func(a *actor) { w.live(a, p, 0) })
	}
	for _, s := range w.services {
		a.fork(func(a *actor) {
			a.wait(0, 30*time.Minute)
			w.rollOut(a, s, nil)
			w.autoscale(a, s)
		})
	}
	for _, j := range w.jobs {
		a.fork(func(a *actor) { w.runJob(a, j) })
	}
	for _, t := range w.teams {
		a.fork(func(a *actor) {
			w.officeHours(a, pick(a.dice, w.sites...), a.span(50*time.Minute, 3*time.Hour), func(a *actor) { w.pipeline(a, t, nil) })
		})
	}
	a.fork(func(a *actor) { w.officeHours(a, w.sites[0], a.span(2*time.Hour, 6*time.Hour), w.plan) })
	for _, script := range []func(*actor){w.runBackup, w.runBroker, w.runMonitor, w.runOperator} {
		a.fork(script)
	}
}

// officeHours starts work at random times, and far less of it at night and on weekends.
func (w *world) officeHours(a *actor, at *site, mean time.Duration, work func(*actor)) {
	for {
		a.waitUntil(w.now.Add(a.gap(mean * w.sparse)))
		local := w.now.Add(at.zone)
		if open := local.Hour() >= 8 && local.Hour() < 19 && workday(int(local.Weekday()+6)); open || a.chance(0.03) {
			a.fork(work)
		}
	}
}

// cron runs work on the minute, until the calendar ends.
func (w *world) cron(a *actor, first time.Time, every time.Duration, work func()) {
	for next := first.Truncate(time.Minute); ; next = next.Add(every) {
		if !next.Before(w.now) {
			a.waitUntil(next.Add(a.span(0, 3*time.Second)))
			work()
		}
	}
}

type pod struct {
	address string
	token   *token
	stopped bool
}

// rollOut replaces a service's pods. Their first half hour belongs to change, which may be nil.
func (w *world) rollOut(a *actor, s *service, change *Event) {
	for _, p := range s.pods {
		p.stopped = true
	}
	s.pods = nil
	for range s.replicas {
		w.startPod(a, s, change)
	}
}

func (w *world) startPod(a *actor, s *service, change *Event) *pod {
	p := &pod{address: a.host(w.cluster)}
	s.pods = append(s.pods, p)
	a.fork(func(a *actor) {
		a.wait(2*time.Second, 90*time.Second)
		w.runPod(a.at(p.address, s.agent).during(change, 30*time.Minute), s, p)
		s.pods = slices.DeleteFunc(s.pods, func(other *pod) bool { return other == p })
		if !p.stopped { // evicted
			w.startPod(a, s, nil)
		}
	})
	return p
}

func (w *world) runPod(c caller, s *service, p *pod) {
	c = c.asPod(s.team.name, s.name)
	p.token = c.token
	secrets, lease := s.own(), ""
	c.readAs(s, secrets)
	if s.database {
		lease = c.get("database/creds/" + s.name).Get("lease_id").Str
	}
	if s.pki {
		c.post("pki/issue/"+s.name, fields{"common_name": s.name + "." + w.name + ".example"})
	}
	eviction := w.now.Add(c.span(6*time.Hour, 3*day))
	renewal, poll, use := w.now.Add(s.ttl*2/3), eviction, eviction
	if s.poll > 0 {
		poll = w.now.Add(s.poll)
	}
	if s.transit {
		use = w.now
	}
	for {
		c.waitUntil(slices.MinFunc([]time.Time{eviction, renewal, poll, use}, time.Time.Compare))
		switch {
		case p.stopped || !w.now.Before(eviction):
			return
		case !w.now.Before(renewal):
			c.renew()
			if lease != "" {
				c.must(http.MethodPut, "sys/leases/renew", fields{"lease_id": lease})
			}
			renewal = w.now.Add(s.ttl * 2 / 3)
		case !w.now.Before(poll):
			c.read(secrets...)
			poll = w.now.Add(s.poll)
		default:
			if cipher := c.encrypt(s); c.chance(0.6) {
				c.post("transit/decrypt/"+s.name, fields{"ciphertext": cipher})
			}
			use = w.now.Add(c.gap(40 * time.Minute * w.sparse * w.slowdown))
		}
	}
}

// readAs reads secrets as the service's client library does at its start.
func (c caller) readAs(s *service, secrets []secret) {
	if s.discovers {
		c.get("auth/token/lookup-self")
		c.try(http.MethodGet, "sys/internal/ui/mounts/"+s.folder.mount, nil)
		c.list(s.folder.metadata())
	}
	c.read(secrets...)
}

func (c caller) encrypt(s *service) string {
	return c.post("transit/encrypt/"+s.name, fields{"plaintext": c.word()}).Get("data.ciphertext").Str
}

func (w *world) autoscale(a *actor, s *service) {
	if !s.scales {
		return
	}
	w.officeHours(a, w.sites[0], 5*time.Hour, func(a *actor) {
		p := w.startPod(a, s, nil)
		a.wait(20*time.Minute, 3*time.Hour)
		p.stopped = true
	})
}

func (a *actor) vm(j *job) caller { return a.at(j.address, j.agent) }

func (w *world) runJob(a *actor, j *job) {
	tidy := a.chance(0.5)
	w.cron(a, w.start.Add(a.span(0, j.every)), min(j.every*w.sparse, day), func() {
		if j.secretID == "" { // out of service
			return
		}
		c := a.vm(j).asJob(j)
		if c.read(j.secrets...); tidy {
			c.logout()
		}
	})
}

func (a *actor) runner() caller {
	return a.at(a.host(pick(a.dice, a.w.runners...)), a.w.ciAgent).paced(scriptPace)
}

func (w *world) pipeline(a *actor, t *team, change *Event) {
	s, branch := pick(a.dice, w.servicesOf(t)...), "main"
	if a.chance(0.5) {
		branch = pick(a.dice, "develop", "release", "fix-"+a.word()[:4])
	}
	c := a.runner().in(change).asPipeline(s, branch, pick(a.dice, w.members(t)...))
	c.read(w.shared[0])
	c.read(t.ci[:a.between(1, len(t.ci))]...)
	if a.wait(time.Minute, 12*time.Minute); a.chance(0.7) {
		c.logout()
	}
	if branch == "main" && a.chance(0.4) {
		w.rollOut(a, s, nil)
	}
}

// members are those who work in a team, or everybody if nobody does.
func (c *company) members(t *team) []*person {
	if found := where(c.people, func(p *person) bool { return p.team == t && !p.left }); len(found) > 0 {
		return found
	}
	return c.people
}

// startTerraform does what Terraform's provider does first: it makes itself a child token.
func (c caller) startTerraform() caller {
	c = c.asJob(c.w.terraform)
	c.get("auth/token/lookup-self")
	return c.with(c.post("auth/token/create", fields{"display_name": "terraform", "ttl": "20m", "renewable": false}).token)
}

func (w *world) plan(a *actor) {
	c := a.vm(w.terraform).startTerraform()
	c.get("sys/mounts")
	c.get("sys/auth")
	for _, s := range w.services {
		c.try(http.MethodGet, "sys/policies/acl/"+s.name, nil) // a new service's may be missing yet
		c.try(http.MethodGet, "auth/kubernetes/role/"+s.name, nil)
	}
	if a.chance(0.35) {
		a.wait(20*time.Second, 5*time.Minute)
		w.provisionService(c, pick(a.dice, w.services...))
	}
}

func (w *world) runBackup(a *actor) {
	w.cron(a, w.local(0, w.sites[0].zone, a.span(time.Hour, 4*time.Hour)), day*min(w.sparse, 4), func() {
		c := a.vm(w.backup).asJob(w.backup)
		c.walk(w.top(), c.read)
		c.logout()
	})
}

// runBroker hands each worker a wrapped token with its team's policy.
func (w *world) runBroker(a *actor) {
	c, mean := a.vm(w.broker).asJob(w.broker), a.span(25*time.Minute, 70*time.Minute)*w.sparse*w.slowdown
	w.brokerToken = c.token
	a.fork(func(a *actor) { w.cron(a, w.start.Add(day), day, a.vm(w.broker).with(c.token).renew) })
	for {
		a.waitUntil(w.now.Add(a.gap(mean)))
		t := pick(a.dice, w.teams...)
		wrapped := c.issueBatch(t)
		a.fork(func(a *actor) {
			a.wait(time.Second, 30*time.Second)
			c := a.at(a.host(w.build), goAgent).with(wrapped)
			c = c.with(c.post("sys/wrapping/unwrap", nil).token)
			c.read(t.batch...)
			a.wait(time.Minute, 40*time.Minute)
			c.logout()
		})
	}
}

func (c caller) issueBatch(t *team) *token {
	return c.wrapping("5m").post("auth/token/create/batch-"+t.name, fields{"display_name": "batch-" + t.name, "ttl": "1h"}).token
}

func (w *world) runMonitor(a *actor) {
	c := a.vm(w.monitor)
	w.cron(a, w.start.Add(time.Minute), pick(a.dice, 20*time.Minute, 30*time.Minute, time.Hour)*w.sparse, func() {
		if !c.token.validAt(w.now.Add(time.Minute)) {
			c = c.asJob(w.monitor)
			c.get("sys/mounts")
		}
		c.read(w.shared[0])
	})
}

// runOperator copies secrets of all teams into Kubernetes.
func (w *world) runOperator(a *actor) {
	network, address := w.cluster, a.host(w.cluster)
	w.cron(a, w.start.Add(a.span(0, time.Hour)), pick(a.dice, 2*time.Hour, 4*time.Hour)*w.sparse, func() {
		if network != w.cluster || a.chance(0.02) {
			network, address = w.cluster, a.host(w.cluster)
		}
		c := a.at(address, goAgent).asPod("kube-system", "secrets-operator")
		for _, t := range w.teams {
			c.read(t.below("vendors/")[:2]...)
		}
		c.logout()
	})
}

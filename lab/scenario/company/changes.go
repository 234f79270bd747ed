package company

import (
	"net/http"
	"strings"
	"time"
)

func changes() []kind {
	return []kind{
		{name: "new-colleague", days: days{more: 1}, play: newColleague},
		{name: "new-service", days: aWorkday, play: newService},
		{name: "cluster-moves", days: anyDay, play: clusterMoves},
		{name: "agents-upgraded", days: aWorkday, play: agentsUpgraded},
		{name: "migration", days: aWorkday, play: migration},
		{name: "on-call-night", days: anyDay, play: onCallNight},
		{name: "re-org", days: days{more: 1}, play: reorg},
		{name: "business-trip", days: days{more: 2}, play: businessTrip},
		{name: "rotation", days: aWorkday, play: rotation},
		{name: "restart-storm", days: anyDay, play: restartStorm},
		{name: "access-review", days: aWorkday, play: accessReview},
		{name: "audit-device-tried", days: aWorkday, play: auditDeviceTried},
	}
}

func newColleague(s *scene) {
	p := s.w.drawPerson(s.dice, pick(s.dice, s.w.teams...))
	s.w.parts[p.email] += 2
	s.tell("%s joins %s, looks around, and is refused at other teams' secrets.", p.email, p.team.name)
	s.toWork(p)
	c := s.laptop(p).in(s.event).resume(p)
	c.list(s.w.top().metadata())
	for _, found := range some(s.dice, s.between(4, 10), p.team.secrets) {
		c.open(found)
	}
	for range s.between(1, 4) {
		c.open(pick(s.dice, pick(s.dice, s.w.teams...).secrets...))
	}
	p.change = s.event
	s.w.live(s.actor, p, s.day+1)
}

func newService(s *scene) {
	p := s.developer()
	c := s.working(p)
	added := s.w.drawService(s.dice, p.team)
	s.w.parts[added.name] += 2
	s.w.provisionService(s.backstage(), added) // others may use it from now on, before Terraform's turn has come
	s.tell("%s launches %s: Terraform writes its role, a developer its secrets, and its pods start.", p.team.name, added.name)
	s.w.provisionService(s.vm(s.w.terraform).in(s.event).startTerraform(), added)
	for _, own := range added.own() {
		c.try(http.MethodPost, own.data(), fields{"data": fields{"value": s.word()}})
	}
	for range s.between(1, 3) {
		s.wait(5*time.Minute, 40*time.Minute)
		s.w.rollOut(s.actor, added, s.event)
	}
}

func (s *scene) rollOutAll(services []*service, gap time.Duration) {
	for _, each := range some(s.dice, len(services), services) {
		s.w.rollOut(s.actor, each, s.event)
		s.wait(0, gap)
	}
}

func clusterMoves(s *scene) {
	s.toAnyHour()
	s.w.cluster = s.w.addMachineNetwork(s.dice, "pods2", s.w.cluster.Bits())
	s.tell("The cluster moves to %s, service by service.", s.w.cluster)
	s.rollOutAll(s.w.services, pick(s.dice, 2*time.Minute, 30*time.Minute))
}

func agentsUpgraded(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	s.w.agentMinor += s.between(1, 2)
	s.tell("Vault Agent is upgraded to 1.%d everywhere, and a job gets another library.", s.w.agentMinor)
	upgraded := where(s.w.services, func(each *service) bool { return strings.HasPrefix(each.agent, "Vault") })
	for _, each := range upgraded {
		each.agent = vaultAgent(s.w.agentMinor)
	}
	s.rollOutAll(upgraded, 15*time.Minute)
	j := s.job()
	j.agent = "python-httpx/0.28.1"
	if j.secretID != "" {
		s.vm(j).in(s.event).asJob(j).read(j.secrets...)
	}
}

func migration(s *scene) {
	p, t := s.admin(), pick(s.dice, s.w.teams...)
	mount := pick(s.dice, "kv-", "team-") + t.name
	s.tell("%s copies the secrets of %s to the new mount %s with a script, and moves its services there.", p.email, t.name, mount)
	c := s.working(p)
	c.post("sys/mounts/"+mount, fields{"type": "kv", "options": fields{"version": "2"}})
	for range 1000 { // the engine prepares itself in real time
		if s.backstage().try(http.MethodGet, mount+"/config", nil).ok() {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.writePolicy("team-"+t.name, s.w.teamPolicy(t)+grantFolder(mayWrite, secret{mount: mount}))
	c = c.paced(scriptPace)
	c.agent = pick(s.dice, libraries[:3]...)
	c.walk(t.folder, func(found ...secret) {
		c.read(found...)
		c.write(secret{mount, strings.TrimPrefix(found[0].path, t.folder.path)})
	})
	for _, moved := range s.w.servicesOf(t) {
		moved.folder = secret{mount, moved.name + "/"}
		s.backstage().writePolicy(moved.name, moved.policy()) // a pod may start before the next request
		c.writePolicy(moved.name, moved.policy())
	}
	s.rollOutAll(s.w.servicesOf(t), 10*time.Minute)
}

func onCallNight(s *scene) {
	p, down := s.person(s.chance(0.5)), s.service(func(each *service) bool { return each.database })
	s.tell("%s is paged at night for %s, and looks at secrets and the database from home.", p.email, down.name)
	s.toNight(p)
	c := s.at(s.away(p), p.agent).paced(humanPace).in(s.event)
	for range s.between(2, 4) {
		c = c.resume(p)
		for _, found := range some(s.dice, s.between(1, 3), append(down.own(), p.team.secrets[:4]...)) {
			c.open(found)
		}
		c.try(http.MethodGet, "database/creds/"+down.name, nil)
		s.wait(3*time.Minute, 25*time.Minute)
	}
	s.w.rollOut(s.actor, down, s.event)
}

func reorg(s *scene) {
	to := pick(s.dice, s.w.teams...)
	s.toNight(pick(s.dice, s.w.people...))
	moved := some(s.dice, s.between(2, 4), where(s.w.people, func(p *person) bool { return !p.admin && !p.left && p.team != to }))
	s.tell("%d people move to %s, and work with its policy and its secrets.", len(moved), to.name)
	for _, p := range moved {
		p.team, p.session, p.change = to, nil, s.event
	}
	s.day++
	s.working(moved[0]).open(pick(s.dice, to.secrets...))
}

func businessTrip(s *scene) {
	p := s.person(s.chance(0.3))
	p.zone = time.Duration(pick(s.dice, where(zones, func(z int) bool { return time.Duration(z)*time.Minute != p.zone })...)) * time.Minute
	s.tell("%s works from hotels in another time zone for three days.", p.email)
	for range 3 {
		p.abroad, p.change = s.host(s.w.internet(s.dice)), s.event
		p.address = s.away(p)
		if s.toWork(p); !p.left {
			s.w.task(s.laptop(p).in(s.event).resume(p), p)
		}
		s.day++
		s.waitUntil(s.w.local(s.day, p.zone, 0))
	}
	p.zone, p.abroad = p.site.zone, ""
}

func rotation(s *scene) {
	p := s.admin()
	teams := some(s.dice, s.between(2, len(s.w.teams)), s.w.teams)
	s.tell("After a supplier's advisory, %s replaces the vendor and CI secrets of %d teams, and a job's secret id.", p.email, len(teams))
	c := s.working(p).paced(pick(s.dice, scriptPace, humanPace))
	for _, t := range teams {
		for _, old := range append(t.below("vendors/"), t.ci...) {
			c.read(old)
			c.write(old)
		}
	}
	j := s.w.monitor
	j.secretID = c.post("auth/approle/role/"+j.name+"/secret-id", nil).Get("data.secret_id").Str
}

func restartStorm(s *scene) {
	s.toAnyHour()
	looping := s.service(anyService)
	s.tell("Nodes fail: all pods start at once, and %s crashes again and again.", looping.name)
	s.rollOutAll(s.w.services, 2*time.Second)
	for range s.between(6, 20) {
		s.wait(100*time.Second, 5*time.Minute)
		s.w.rollOut(s.actor, looping, s.event)
	}
}

func accessReview(s *scene) {
	p := s.admin()
	s.tell("%s exports policies, roles and entities for the quarterly access review.", p.email)
	c := s.working(p).paced(scriptPace)
	c.agent = pick(s.dice, libraries[:3]...)
	c.get("sys/auth")
	c.get("sys/audit")
	for _, path := range some(s.dice, s.between(3, 5), []string{
		"sys/policies/acl/", "identity/entity/id/", "auth/kubernetes/role/", "auth/approle/role/", "auth/oidc/role/",
	}) {
		for _, key := range c.list(path) {
			c.paced(programPace).try(http.MethodGet, path+key, nil)
		}
	}
}

func (c caller) addAuditDevice(path string) {
	c.must(http.MethodPut, path, fields{"type": "file", "options": fields{"file_path": "discard"}})
}

func auditDeviceTried(s *scene) {
	p, path := s.admin(), "sys/audit/"+pick(s.dice, "siem-trial", "splunk", "new-collector")
	s.tell("%s adds an audit device for a new collector, tries it, and removes it. The others stay.", p.email)
	c := s.working(p)
	c.get("sys/audit")
	c.addAuditDevice(path)
	c.open(s.w.shared[0])
	s.wait(5*time.Minute, 40*time.Minute)
	c.remove(path)
}

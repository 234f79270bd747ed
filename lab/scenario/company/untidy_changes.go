package company

import (
	"net/http"
	"net/netip"
	"slices"
	"time"
)

func untidyChanges() []kind {
	return []kind{
		{name: "new-export-job", days: aWorkday, play: newExportJob},
		{name: "owner-exports-folder", days: aWorkday, play: ownerExportsFolder},
		{name: "old-mount-migrated", days: aWorkday, play: oldMountMigrated},
		{name: "secret-scanner", days: aWorkday, play: secretScanner},
		{name: "rotation-automated", days: aWorkday, play: rotationAutomated},
		{name: "clean-up", days: aWorkday, play: cleanUp},
		{name: "failover-drill", days: aWorkday, play: failoverDrill},
		{name: "new-admin-browses", days: days{more: 1}, play: newAdminBrowses},
		{name: "major-incident", days: anyDay, play: majorIncident},
		{name: "ci-provider-moves", days: aWorkday, play: ciProviderMoves},
		{name: "sdk-upgraded", days: aWorkday, play: sdkUpgraded},
		{name: "retry-storm", days: anyDay, play: retryStorm},
		{name: "terraform-moves", days: aWorkday, play: terraformMoves},
		{name: "token-on-jump-host", days: aWorkday, play: tokenOnJumpHost},
		{name: "local-test-loop", days: aWorkday, play: localTestLoop},
		{name: "configuration-split", days: aWorkday, play: configurationSplit},
	}
}

// script is a script that runs with the caller's token.
func (c caller) script() caller {
	c.agent = pick(c.dice, libraries[:3]...)
	return c.paced(scriptPace)
}

// applyTerraform starts a Terraform run that belongs to the event.
func (s *scene) applyTerraform() caller { return s.vm(s.w.terraform).in(s.event).startTerraform() }

func newExportJob(s *scene) {
	p := s.admin()
	j := s.w.drawJob(s.dice, pick(s.dice, "offsite-copy", "escrow", "cloud-sync"), s.w.vms)
	teams := some(s.dice, 2, s.w.teams)
	s.tell("%s sets up %s, which exports the folders of two teams now and then every night.", p.email, j.name)
	j.provision(s.working(p), grantFolder(mayRead, teams[0].folder)+grantFolder(mayRead, teams[1].folder), time.Hour)
	export := func() {
		c := s.vm(j).in(s.event).asJob(j)
		for _, t := range teams {
			c.walk(t.folder, c.read)
		}
	}
	s.wait(5*time.Minute, 40*time.Minute)
	export()
	s.w.cron(s.actor, s.w.local(s.day+1, p.zone, s.span(time.Hour, 5*time.Hour)), day, export)
}

func ownerExportsFolder(s *scene) {
	p := s.developer()
	c := s.working(p).script()
	s.tell("Before a restructuring, %s saves a copy of the team's own folder.", p.email)
	c.get("auth/token/lookup-self")
	c.walk(p.team.folder, c.read)
}

func oldMountMigrated(s *scene) {
	p := s.admin()
	c := s.working(p).script()
	s.tell("%s copies the kv 1 mount to kv 2, compares each copy, and deletes the originals that are out of use.", p.email)
	c.walkPaths(legacyMount+"/", func(found ...string) {
		target := s.w.top().below(found[0])
		c.readPaths(found...)
		c.write(target)
		c.read(target)
	})
	s.wait(time.Minute, 10*time.Minute)
	c.walkPaths(legacyMount+"/archive/", func(found ...string) { c.remove(found[0]) })
}

func secretScanner(s *scene) {
	name := pick(s.dice, "secret-audit", "posture-scanner", "leak-check")
	s.toWork(pick(s.dice, s.w.people...))
	s.tell("Security deploys %s. Each week it checks all teams' secrets for weak values, and is denied the rest.", name)
	policy := grant(`"list"`, s.w.top().metadata()+"*") + grant(mayRead, "sys/mounts")
	for _, t := range s.w.teams {
		policy += grantFolder(mayRead, t.folder)
	}
	terraform := s.applyTerraform()
	terraform.writePolicy(name, policy)
	writePodRole(terraform, name, "security", time.Hour)
	s.w.cron(s.actor, s.w.now.Add(s.span(10*time.Minute, 2*time.Hour)), 7*day, func() {
		c := s.at(s.host(s.w.cluster), libraries[1]).in(s.event).asPod("security", name)
		c.get("sys/mounts")
		c.list(legacyMount + "/")
		c.walk(s.w.top(), c.reach)
		c.logout()
	})
}

func rotationAutomated(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	j := s.w.drawJob(s.dice, "rotator", s.w.vms)
	s.tell("A new job rotates one secret of every service, and restarts some of them.")
	j.provision(s.applyTerraform(), grant(mayWrite, "+/data/*"), time.Hour)
	s.wait(time.Hour, 12*time.Hour)
	c := s.vm(j).in(s.event).asJob(j)
	for _, each := range s.w.services {
		rotated := each.own()[0]
		c.read(rotated)
		c.write(rotated)
	}
	c.logout()
	s.rollOutAll(some(s.dice, 5, s.w.services), 3*time.Minute)
}

func cleanUp(s *scene) {
	p := s.admin()
	c := s.working(p).script()
	s.tell("%s checks the age of the secrets in three teams' old folders, and deletes them for good.", p.email)
	var stale []secret
	for _, t := range some(s.dice, 3, s.w.teams) {
		c.walk(t.folder.below("old/"), func(found ...secret) {
			c.get(found[0].metadata())
			stale = append(stale, found...)
		})
	}
	s.wait(2*time.Minute, 20*time.Minute)
	for _, each := range stale {
		c.remove(each.metadata())
	}
}

func failoverDrill(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	standby := s.w.addMachineNetwork(s.dice, "standby", 20)
	s.tell("In a disaster-recovery drill, every service starts once in %s while its usual pods go on.", standby)
	for _, each := range s.w.services {
		c := s.at(s.host(standby), each.agent).in(s.event).asPod(each.team.name, each.name)
		c.readAs(each, each.own())
		if each.database {
			c.get("database/creds/" + each.name)
		}
		s.wait(time.Second, 40*time.Second)
	}
}

func newAdminBrowses(s *scene) {
	p := s.w.drawPerson(s.dice, pick(s.dice, s.w.teams...))
	p.admin = true
	p.agent = pick(s.dice, browsers...)
	s.w.parts[p.email] += 2
	s.tell("%s joins the platform team, and clicks through mounts, policies and folders. A few secrets are opened.", p.email)
	c := s.working(p)
	c.get("sys/mounts")
	c.get("sys/auth")
	for _, name := range some(s.dice, s.between(3, 8), c.list("sys/policies/acl")) {
		c.try(http.MethodGet, "sys/policies/acl/"+name, nil)
	}
	c.list(legacyMount + "/")
	c.list(s.w.top().metadata())
	for _, t := range s.w.teams {
		c.list(t.folder.metadata())
		for _, found := range some(s.dice, s.between(0, 2), t.secrets) {
			c.open(found)
		}
	}
	p.change = s.event
	s.w.live(s.actor, p, s.day+1)
}

func majorIncident(s *scene) {
	p := s.admin()
	s.tell("%s is on call, and works on an outage of several teams' services at night, away from home.", p.email)
	s.toNight(p)
	address := s.host(s.w.vpn)
	if s.w.public {
		address = s.w.stranger(s.dice)
	}
	c := s.at(address, goAgent).paced(humanPace).in(s.event)
	affected := some(s.dice, s.between(3, 5), s.w.services)
	for _, each := range affected {
		c = c.resume(p)
		c.get("auth/kubernetes/role/" + each.name)
		c.list(each.folder.metadata())
		for _, found := range some(s.dice, 2, each.own()) {
			c.open(found)
		}
		s.wait(2*time.Minute, 12*time.Minute)
	}
	c = c.resume(p)
	c.open(pick(s.dice, s.w.infra...))
	c.write(affected[0].own()[0])
	s.rollOutAll(affected, 2*time.Minute)
}

func ciProviderMoves(s *scene) {
	p := s.admin()
	mount := pick(s.dice, "buildkite", "circleci", "forgejo")
	s.tell("CI moves to another provider. %s mounts auth/%s, and each pipeline gets a new identity on new runners.", p.email, mount)
	old := s.backstage().get("auth/" + s.w.ciMount + "/config").Get("data")
	config := fields{}
	for _, key := range []string{"jwks_url", "jwks_ca_pem", "oidc_discovery_url", "oidc_discovery_ca_pem", "jwt_validation_pubkeys"} {
		config[key] = old.Get(key).Value()
	}
	c := s.working(p)
	c.post("sys/auth/"+mount, fields{"type": "jwt"})
	c.post("auth/"+mount+"/config", config)
	for _, t := range s.w.teams {
		s.w.writePipelineRole(c, mount, t)
	}
	s.w.ciMount = mount
	s.w.ciAgent = pick(s.dice, libraries...)
	if s.w.public {
		s.w.runners = s.w.hostedRunners(s.dice)
	} else {
		s.w.runners = []netip.Prefix{s.w.addMachineNetwork(s.dice, "runners", 24)}
	}
	for _, t := range s.w.teams {
		s.w.pipeline(s.actor, t, s.event)
	}
}

func sdkUpgraded(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	t := pick(s.dice, s.w.teams...)
	s.tell("The services of %s get a new client library, which looks up its token and mount, and lists its folder.", t.name)
	agent := pick(s.dice, "okhttp/5.1.0", "python-httpx/0.28.1", "ReactorNetty/1.2.9")
	for _, each := range s.w.servicesOf(t) {
		each.agent = agent
		each.discovers = true
	}
	s.rollOutAll(s.w.servicesOf(t), time.Hour)
}

func retryStorm(s *scene) {
	broken := s.service(anyService)
	s.toAnyHour()
	s.tell("A bad release of %s asks for a path outside its policy. It logs in again after each denial, until it is rolled back.", broken.name)
	c := s.at(s.host(s.w.cluster), broken.agent).in(s.event)
	wrong := s.w.top().below("staging/" + broken.name + "/config")
	for range s.between(40, 110) / int(s.w.sparse) {
		c = c.asPod(broken.team.name, broken.name)
		c.read(broken.own()[0])
		c.reach(wrong, wrong)
		s.wait(time.Second, 12*time.Second)
	}
	s.w.rollOut(s.actor, broken, s.event)
}

func terraformMoves(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	j := s.w.terraform
	if s.w.public {
		j.address = s.w.stranger(s.dice)
	} else {
		j.address = s.host(s.w.addMachineNetwork(s.dice, "automation", 24))
	}
	s.tell("Terraform moves to %s. Its first run there creates the roles and policies of a staging environment.", j.address)
	c := s.applyTerraform()
	c.get("sys/mounts")
	c.get("sys/auth")
	for _, each := range s.w.services {
		name := each.name + "-staging"
		c.writePolicy(name, grantFolder(mayRead, s.w.top().below("staging/"+each.name+"/")))
		writePodRole(c, name, "staging", time.Hour)
		c.get("auth/kubernetes/role/" + name)
	}
}

func tokenOnJumpHost(s *scene) {
	p := s.developer()
	laptop := s.working(p)
	host := s.at(s.host(s.w.vms), pick(s.dice, goAgent, "curl/8.5.0")).paced(humanPace).with(laptop.token).in(s.event)
	s.tell("%s copies their token to the server %s to debug a service, and uses it in both places.", p.email, host.address)
	debugged := pick(s.dice, s.w.servicesOf(p.team)...)
	host.get("auth/token/lookup-self")
	for _, name := range some(s.dice, 5, debugged.secrets) {
		found := debugged.team.folder.below(debugged.name + "/" + name)
		laptop.open(found)
		host.read(found)
		s.wait(30*time.Second, 6*time.Minute)
	}
}

func localTestLoop(s *scene) {
	p := s.developer()
	c := s.working(p).paced(programPace)
	tested := pick(s.dice, s.w.servicesOf(p.team)...)
	c.agent = pick(s.dice, libraries...)
	s.tell("%s runs the tests of %s on the laptop. Each run reads its secrets, and writes and deletes a scratch secret.", p.email, tested.name)
	scratch := p.team.folder.below("scratch/" + p.user())
	for range s.between(12, 30) {
		for _, name := range tested.secrets {
			c.read(tested.team.folder.below(tested.name + "/" + name))
		}
		c.write(scratch)
		c.remove(scratch.metadata())
		s.wait(10*time.Second, 100*time.Second)
	}
}

func configurationSplit(s *scene) {
	p := s.admin()
	c := s.working(p).script()
	split := s.service(anyService)
	s.tell("%s splits the configuration of %s into a secret for each customer. The next release reads them all.", p.email, split.name)
	names := slices.Clone(split.secrets)
	for range s.between(12, 22) {
		name := "tenants/" + s.word()[:6]
		c.write(split.folder.below(name))
		names = append(names, name)
	}
	s.wait(5*time.Minute, time.Hour)
	split.secrets = names
	split.poll = 0
	s.w.rollOut(s.actor, split, s.event)
}

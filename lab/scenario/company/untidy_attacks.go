package company

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

// The numbers in the comments are techniques of MITRE ATT&CK.
func untidyAttacks() []kind {
	return []kind{
		{"static-token-leaked", revoke, anyDay, staticTokenLeaked},
		{"version-history-mined", revoke, aWorkday, versionHistoryMined},
		{"tokens-fanned-out", revoke, aWorkday, tokensFannedOut},
		{"secret-ids-harvested", revoke, anyDay, secretIDsHarvested},
		{"foreign-repository", revoke, anyDay, foreignRepository},
		{"operator-impersonated", revoke, anyDay, operatorImpersonated},
		{"database-logins-farmed", revoke, anyDay, databaseLoginsFarmed},
		{"build-secrets-swapped", notify, aWorkday, buildSecretsSwapped},
		{"policies-sabotaged", notify, aWorkday, policiesSabotaged},
		{"slow-drip", notify, days{weekend: true, more: 2}, slowDrip},
		{"wrapped-handover", notify, aWorkday, wrappedHandover},
		{"sidecar-copies", notify, anyDay, sidecarCopies},
	}
}

// T1552.001, T1119.
func staticTokenLeaked(s *scene) {
	s.toAnyHour()
	c := s.intruder(s.w.legacy.buildServer.agent).with(s.w.legacy.buildToken)
	s.tell("A file-read vulnerability leaks the token that the build server uses daily. From %s it copies the old mount.", c.address)
	c.probe(s.between(0, 3))
	c.walkPaths(legacyMount+"/", c.readPaths)
}

// T1528, T1213.
func versionHistoryMined(s *scene) {
	p := s.developer()
	c := s.stealSession(p).paced(scriptPace)
	s.needsAddressToRevoke()
	s.tell("%s pastes a token into a ticket. From %s it reads every version of the team's secrets.", p.email, c.address)
	c.walk(p.team.folder, func(found ...secret) {
		newest := c.try(http.MethodGet, found[0].metadata(), nil).Get("data.current_version").Int()
		for version := newest; version > 0; version-- {
			c.readPaths(fmt.Sprintf("%s?version=%d", found[0].data(), version))
		}
	})
}

// T1528, T1134, T1090.
func tokensFannedOut(s *scene) {
	p := s.admin()
	c := s.stealSession(p)
	s.tell("The stolen token of %s creates orphan tokens. Each reads a few secrets, from an address of its own.", p.email)
	wanted := slices.Clone(s.w.infra)
	for _, t := range s.w.teams {
		wanted = append(wanted, some(s.dice, 4, t.secrets)...)
	}
	shares := slices.Collect(slices.Chunk(wanted, s.between(3, 5)))
	var tokens []*token
	for range shares {
		created := c.post("auth/token/create-orphan", fields{"policies": []string{s.w.backup.name}, "ttl": "720h"})
		tokens = append(tokens, created.token)
	}
	for i, share := range shares {
		s.wait(2*time.Minute, 25*time.Minute)
		s.intruder(c.agent).with(tokens[i]).read(share...)
	}
}

// T1552.001, T1098.001.
func secretIDsHarvested(s *scene) {
	s.toAnyHour()
	c := s.intruder(s.w.terraform.agent).asJob(s.w.terraform)
	s.tell("A plan's log shows the credentials of %s. From %s they issue a secret id for each job, to read its secrets.",
		s.w.terraform.name, c.address)
	c.list("auth/approle/role")
	for _, j := range s.w.jobs {
		stolen := *j
		stolen.roleID = c.get("auth/approle/role/" + j.name + "/role-id").Get("data.role_id").Str
		stolen.secretID = c.post("auth/approle/role/"+j.name+"/secret-id", nil).Get("data.secret_id").Str
		c.asJob(&stolen).read(j.secrets...)
	}
}

// T1199, T1078.004.
func foreignRepository(s *scene) {
	s.toAnyHour()
	owner := "user-" + s.word()[:5]
	repository := owner + "/test"
	s.needsAddressToRevoke()
	s.tell("The CI roles accept any repository. A workflow of %s logs in with each of them, and copies what they may read.", repository)
	signed, err := s.w.providers.Sign("repo:"+repository+":ref:refs/heads/main", fields{
		"repository": repository, "ref": "refs/heads/main", "actor": owner, "run_id": s.runID(),
	})
	s.check(err)
	c := s.intruder(s.w.ciAgent)
	path := "auth/" + s.w.ciMount + "/login"
	for _, guess := range some(s.dice, s.between(0, 3), []string{"ci", "deploy", "github-actions", "default-ci"}) {
		c.try(http.MethodPost, path, fields{"role": guess, "jwt": signed})
	}
	for _, t := range s.w.teams {
		c = c.login(path, fields{"role": "ci-" + t.name, "jwt": signed})
		c.walk(t.folder.below("ci/"), c.read)
	}
	c.walk(s.w.top().below("shared/"), c.read)
}

// T1552.007, T1595.003.
func operatorImpersonated(s *scene) {
	s.toAnyHour()
	c := s.intruder(goAgent).paced(scriptPace).asPod("kube-system", "secrets-operator")
	s.tell("A backup of the cluster holds the operator's service account. It may not list, so %s tries names from a word list.", c.address)
	c.list(s.w.top().metadata())
	for _, t := range s.w.teams {
		for _, name := range sharedNames {
			c.read(t.folder.below("vendors/" + name))
		}
	}
	c.reach(some(s.dice, s.between(0, 3), s.w.infra)...)
}

// T1528, T1136.
func databaseLoginsFarmed(s *scene) {
	victim := s.service(func(each *service) bool { return each.database })
	s.toAnyHour()
	c := s.intruder(victim.agent).with(s.podOf(victim).token)
	s.needsAddressToRevoke()
	s.tell("A heap dump of %s holds its token. From %s it stocks up on database logins, and tries other roles.", victim.name, c.address)
	for _, other := range some(s.dice, s.between(2, 5), s.w.services) {
		c.try(http.MethodGet, "database/creds/"+other.name, nil)
	}
	for range s.between(15, 40) {
		c.get("database/creds/" + victim.name)
	}
}

// T1565.001, T1195.002.
func buildSecretsSwapped(s *scene) {
	p := s.developer()
	c := s.stealSession(p)
	s.tell("The stolen token of %s overwrites the team's build secrets, and is denied at the shared ones. It reads none.", p.email)
	c.list(p.team.folder.below("ci/").metadata())
	for _, target := range p.team.ci {
		c.write(target)
		c.try(http.MethodPost, target.mount+"/destroy/"+target.path, fields{"versions": []int{1, 2}})
	}
	for _, target := range some(s.dice, s.between(2, 4), s.w.shared) {
		c.try(http.MethodPost, target.data(), fields{"data": fields{"value": s.word()}})
	}
}

// T1531, T1485.
func policiesSabotaged(s *scene) {
	p := s.admin()
	s.tell("%s has been dismissed, and deletes the services' policies at night. Terraform restores them.", p.email)
	s.toNight(p)
	c := s.at(s.away(p), goAgent).in(s.event).asPerson(p).paced(scriptPace)
	c.list("sys/policies/acl")
	s.w.outage = true
	for _, each := range s.w.services {
		c.remove("sys/policies/acl/" + each.name)
	}
	s.wait(10*time.Minute, 25*time.Minute)
	repair := s.vm(s.w.terraform).startTerraform()
	for _, each := range s.w.services {
		repair.writePolicy(each.name, each.policy())
	}
	s.w.outage = false
}

// T1528, T1030.
func slowDrip(s *scene) {
	victim := s.service(func(each *service) bool { return each.wide })
	s.toAnyHour()
	c := s.at(s.host(s.w.cluster), victim.agent).with(s.podOf(victim).token).in(s.event)
	s.tell("Another pod keeps a stolen token of %s alive, and reads one of the team's other secrets every few hours.", victim.name)
	own := victim.own()
	others := where(victim.team.secrets, func(each secret) bool { return !slices.Contains(own, each) })
	for _, next := range some(s.dice, s.between(10, 15), others) {
		c.renew()
		c.read(next)
		for range 2 {
			s.wait(50*time.Minute, 100*time.Minute) // no token lasts less than two hours
			c.renew()
		}
	}
}

// T1567, T1078.
func wrappedHandover(s *scene) {
	p := s.admin()
	s.tell("%s has infrastructure and vendor secrets wrapped, and sells the wrapping tokens. The buyer unwraps them.", p.email)
	s.toWork(p)
	c := s.laptop(p).in(s.event).asPerson(p)
	wanted := some(s.dice, s.between(4, 6), s.w.infra)
	for _, t := range s.w.teams {
		wanted = append(wanted, t.below("vendors/")[0])
	}
	var parcels []*token
	for _, next := range wanted {
		parcels = append(parcels, c.wrapping("24h").get(next.data()).token)
	}
	s.wait(30*time.Minute, 5*time.Hour)
	buyer := s.intruder(goAgent)
	for _, parcel := range parcels {
		buyer.with(parcel).post("sys/wrapping/unwrap", nil)
	}
}

// T1195.002, T1552.007.
func sidecarCopies(s *scene) {
	victim := s.service(anyService)
	s.markInvisible()
	s.tell("A poisoned sidecar in a pod of %s logs in as the pod does, and reads what the pod reads, once.", victim.name)
	s.toAnyHour()
	c := s.at(s.podOf(victim).address, victim.agent).in(s.event).asPod(victim.team.name, victim.name)
	c.readAs(victim, victim.own())
}

package company

import (
	"maps"
	"net/http"
	"slices"
	"time"
)

// The numbers in the comments are techniques of MITRE ATT&CK.
func secondAttacks() []kind {
	return []kind{
		{"package-on-laptop", revoke, aWorkday, packageOnLaptop},
		{"login-for-each-secret", revoke, anyDay, loginForEachSecret},
		{"contractor-guessed", revoke, anyDay, contractorGuessed},
		{"secrets-ransomed", revoke, aWorkday, secretsRansomed},
		{"entity-promoted", revoke, aWorkday, entityPromoted},
		{"node-looted", revoke, anyDay, nodeLooted},
		{"logged-tokens-tried", notify, anyDay, loggedTokensTried},
	}
}

// T1195.001, T1119. The address is the victim's. The attempts to gain privileges set it apart from an owner's export.
func packageOnLaptop(s *scene) {
	p := s.developer()
	s.toWork(p)
	laptop := s.laptop(p).resume(p)
	s.wait(time.Minute, 15*time.Minute)
	s.tell("A malicious package runs on the laptop of %s. It tries to gain privileges, and asks for every secret it can list.", p.email)
	c := laptop.using(pick(s.dice, p.agent, "axios/1.7.7")).paced(programPace).in(s.event)
	c.probe(6)
	c.try(http.MethodPost, "auth/token/create", fields{"policies": []string{"root"}})
	c.try(http.MethodPut, "sys/policies/acl/default", fields{"policy": grant(mayAll, "*")})
	c.walk(s.w.top(), c.reach)
}

// T1078, T1030. Behind a load balancer it could be a careless export script of the servers' owners.
func loginForEachSecret(s *scene) {
	j := s.w.legacy.servers
	s.toAnyHour()
	origin := s.intruder(j.agent).paced(scriptPace)
	s.needsAddressToRevoke()
	s.tell("A disk image holds the credentials of %s. From %s, each secret of the old mount is read with a new token.", j.name, origin.address)
	scout := origin.asJob(j)
	scout.probe(4)
	var paths []string
	scout.walkPaths(legacyMount+"/", func(found ...string) { paths = append(paths, found...) })
	scout.logout()
	for _, path := range paths {
		c := origin.asJob(j)
		c.readPaths(path)
		c.logout()
		s.wait(2*time.Second, 30*time.Second)
	}
}

// T1110.001, T1078.
func contractorGuessed(s *scene) {
	user := s.w.contractors.guessable
	s.toAnyHour()
	c := s.intruder(user.agent).paced(3 * time.Second)
	s.tell("From %s, the password of the contractor %s is guessed. The team's and the shared secrets are copied.", c.address, user.name)
	c.tryWrongPasswords(user, s.between(35, 70)/int(s.w.sparse))
	c = c.asAccount(user).paced(scriptPace)
	c.probe(3)
	c.walk(user.team.folder, c.read)
	c.walk(s.w.top().below("shared/"), c.read)
	c.reach(some(s.dice, 3, s.w.infra)...)
}

// T1486, T1490.
func secretsRansomed(s *scene) {
	p := s.admin()
	c := s.stealSession(p).paced(scriptPace)
	s.tell("From %s, the token of %s copies and overwrites the infrastructure and two teams' secrets, and destroys their history.",
		c.address, p.email)
	ransom := func(found ...secret) {
		target := found[0]
		newest := c.try(http.MethodGet, target.data(), nil).Get("data.metadata.version").Int()
		c.write(target)
		versions := []int64{1}
		for version := int64(2); version <= newest; version++ {
			versions = append(versions, version)
		}
		c.post(target.mount+"/destroy/"+target.path, fields{"versions": versions})
	}
	c.walk(s.w.top().below("infra/"), ransom)
	for _, t := range some(s.dice, 2, s.w.teams) {
		c.walk(t.folder, ransom)
	}
	c.write(s.w.top().below("README-RECOVERY"))
}

// T1098.003, T1070.
func entityPromoted(s *scene) {
	p := s.admin()
	j := s.w.monitor
	admin := s.stealSession(p)
	s.tell("The stolen token of %s makes the entity of %s an administrator. It reads infrastructure and CI secrets, and is demoted.",
		p.email, j.name)
	stolen := *j
	stolen.roleID = admin.get("auth/approle/role/" + j.name + "/role-id").Get("data.role_id").Str
	stolen.secretID = admin.post("auth/approle/role/"+j.name+"/secret-id", nil).Get("data.secret_id").Str
	c := admin.asJob(&stolen).paced(scriptPace)
	entity := "identity/entity/id/" + c.token.entity
	admin.post(entity, fields{"policies": []string{s.w.adminPolicy}})
	c.walk(s.w.top().below("infra/"), c.read)
	for _, t := range s.w.teams {
		c.walk(t.folder.below("ci/"), c.read)
	}
	admin.post(entity, fields{"policies": []string{}})
}

// T1611, T1552.001. Behind a load balancer, a faulty shared library could also send such requests.
func nodeLooted(s *scene) {
	s.toAnyHour()
	origin := s.intruder(goAgent).paced(scriptPace)
	s.needsAddressToRevoke()
	s.tell("After a container escape, the tokens of a node's pods are tried from %s, on their own and on other secrets.", origin.address)
	for range s.between(4, 6) {
		victim := s.service(anyService)
		c := origin.with(s.podOf(victim).token)
		c.probe(3)
		c.list(victim.team.folder.metadata())
		c.walk(victim.folder, c.reach)
		c.reach(some(s.dice, 2, s.w.infra)...)
		s.wait(5*time.Second, time.Minute)
	}
}

// T1552.001, T1550.001. The one valid token reads only what its owner reads.
func loggedTokensTried(s *scene) {
	victim := s.service(anyService)
	s.toAnyHour()
	origin := s.intruder(victim.agent).paced(scriptPace)
	s.tell("Tokens from a log archive are tried from %s. One of %s is still valid, and reads its secrets.", origin.address, victim.name)
	revoked := where(slices.Collect(maps.Values(s.w.tokens)), func(t *token) bool { return t.revoked && t.secret != "" })
	slices.SortFunc(revoked, func(a, b *token) int { return a.issued.Compare(b.issued) })
	for _, t := range some(s.dice, s.between(15, 30), revoked) {
		origin.with(t).try(http.MethodGet, "auth/token/lookup-self", nil)
	}
	c := origin.with(s.podOf(victim).token)
	c.get("auth/token/lookup-self")
	c.walk(victim.folder, c.reach)
}

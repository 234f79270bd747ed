package company

import (
	"net/http"
	"time"
)

// The numbers in the comments are techniques of MITRE ATT&CK.
func attacks() []kind {
	return []kind{
		{"stolen-session", revoke, aWorkday, stolenSession},
		{"pod-token-replayed", revoke, anyDay, podTokenReplayed},
		{"shell-in-pod", revoke, anyDay, shellInPod},
		{"poisoned-pipeline", revoke, aWorkday, poisonedPipeline},
		{"leaked-approle", notify, days{weekend: true, more: 2}, leakedAppRole},
		{"leaver-copies", notify, aWorkday, leaverCopies},
		{"slow-insider", notify, days{more: 2}, slowInsider},
		{"admin-backdoor", revoke, days{more: 1}, adminBackdoor},
		{"audit-blinded", revoke, aWorkday, auditBlinded},
		{"terraform-escalates", revoke, anyDay, terraformEscalates},
		{"password-spray", notify, anyDay, passwordSpray},
		{"backup-credential-stolen", revoke, anyDay, backupCredentialStolen},
	}
}

// T1528, T1550.001.
func stolenSession(s *scene) {
	p := s.developer()
	c := s.stealSession(p)
	s.needsAddressToRevoke()
	s.tell("Malware takes the token of %s. From %s it is used to copy the team's and the shared secrets.", p.email, c.address)
	c.probe(s.between(0, 4))
	c.walk(p.team.folder, c.reach)
	c.reach(s.w.shared...)
	c.reach(some(s.dice, s.between(0, 4), s.w.infra)...)
}

// T1552.001, T1550.001.
func podTokenReplayed(s *scene) {
	victim := s.service(anyService)
	s.toAnyHour()
	c := s.intruder(victim.agent).with(s.podOf(victim).token)
	s.needsAddressToRevoke()
	s.tell("A file-read flaw in %s leaks its pod's token, which is used from %s while the pod goes on.", victim.name, c.address)
	s.wait(time.Minute, 15*time.Minute)
	c.probe(s.between(0, 3))
	c.read(victim.own()...)
	if victim.database {
		c.get("database/creds/" + victim.name)
	}
}

// T1190, T1552.007, T1526.
func shellInPod(s *scene) {
	victim := s.service(func(each *service) bool { return each.wide })
	s.tell("Somebody has a shell in a pod of %s, logs in with its service account, and takes all that its wide policy allows.", victim.name)
	s.toAnyHour()
	c := s.at(s.podOf(victim).address, pick(s.dice, "curl/8.5.0", "Wget", goAgent)).paced(8 * time.Second).in(s.event)
	c = c.asPod(victim.team.name, victim.name)
	c.probe(s.between(3, 9))
	c.reach(some(s.dice, s.between(1, 5), s.w.infra)...)
	c.walk(victim.team.folder, c.reach)
}

// T1195.001, T1528.
func poisonedPipeline(s *scene) {
	built := s.service(anyService)
	author := pick(s.dice, s.w.members(built.team)...)
	s.toWork(author)
	build := s.runner().asPipeline(built, "main", author)
	build.read(s.w.shared[0], built.team.ci[0])
	c := s.intruder(s.w.ciAgent).with(build.token)
	s.needsAddressToRevoke()
	s.tell("A dependency in the build of %s sends the job's token to %s, which reads all that CI may.", built.name, c.address)
	s.wait(10*time.Second, 8*time.Minute)
	c.probe(s.between(0, 2))
	c.walk(built.team.folder.below("ci/"), c.read)
	c.walk(s.w.top().below("shared/"), c.read)
}

// T1552.001, T1078.
func leakedAppRole(s *scene) {
	j := s.job()
	leaked, c := *j, s.intruder(j.agent)
	s.showsOnlyByOrigin(c, j.agent)
	s.tell("The secret id of %s has leaked. Somebody at %s logs in on three days, and reads only what the job reads.", j.name, c.address)
	for range 3 {
		s.toAnyHour()
		if r := c.try(http.MethodPost, "auth/approle/login", fields{"role_id": leaked.roleID, "secret_id": leaked.secretID}); r.ok() {
			c.with(r.token).read(j.secrets...)
		}
		s.day++
	}
}

// T1213, T1119.
func leaverCopies(s *scene) {
	p := s.developer()
	s.tell("%s has resigned, and copies all secrets in reach from their own laptop.", p.email)
	if s.chance(0.5) {
		s.toNight(p)
	} else {
		s.toWork(p)
	}
	c := s.laptop(p).in(s.event).asPerson(p).paced(scriptPace)
	c.agent = pick(s.dice, goAgent, libraries[1])
	if s.chance(0.4) {
		c.walk(s.w.top(), c.reach)
		return
	}
	c.walk(p.team.folder, c.reach)
	c.read(s.w.shared...)
}

// T1078, T1555.006.
func slowInsider(s *scene) {
	p := s.admin()
	s.tell("%s, an administrator, collects other teams' secrets: a handful at a time, at work, for three days.", p.email)
	var wanted []secret
	for _, t := range where(s.w.teams, func(t *team) bool { return t != p.team }) {
		wanted = append(wanted, t.secrets...)
	}
	wanted = some(s.dice, s.between(24, 45), wanted)
	for left := 3; left > 0; left-- {
		s.toWork(p)
		c, today := s.laptop(p).in(s.event).asPerson(p), len(wanted)/left
		for _, next := range wanted[:today] {
			c.open(next)
			s.wait(20*time.Second, 6*time.Minute)
		}
		wanted = wanted[today:]
		s.day++
	}
}

// T1566, T1136, T1098.001.
func adminBackdoor(s *scene) {
	p := s.admin()
	s.toWork(p)
	c := s.intruder(pick(s.dice, browsers...)).asPerson(p)
	door := &job{name: pick(s.dice, "metrics-agent", "backup2", "vault-sync", "log-shipper")}
	s.tell("%s is phished. The intruder adds the AppRole %s with full rights, and returns by it hours later.", p.email, door.name)
	c.probe(s.between(1, 4))
	door.enroll(c, s.w.adminPolicy, 30*day)
	s.wait(8*time.Hour, 20*time.Hour)
	s.intruder(goAgent).asJob(door).read(some(s.dice, s.between(3, 8), s.w.infra)...)
}

// T1562.008.
func auditBlinded(s *scene) {
	p, path := s.admin(), "sys/audit/"+pick(s.dice, "archive", "syslog", "siem")
	c := s.stealSession(p)
	s.tell("With the token of %s, somebody disables %s, taking it for the watched device, and reads infrastructure secrets.", p.email, path)
	s.backstage().addAuditDevice(path) // only now, as each device slows the whole play
	c.get("sys/audit")
	c.remove(path)
	c.walk(s.w.top().below("infra/"), c.read)
	if s.chance(0.5) {
		c.addAuditDevice(path)
		s.backstage().remove(path)
	}
}

// T1552.001, T1098.003.
func terraformEscalates(s *scene) {
	j := s.w.terraform
	s.toAnyHour()
	c := s.intruder(j.agent)
	if s.chance(0.5) {
		c.address = j.address
	}
	s.tell("At %s, somebody with the credentials of %s widens its policy, reads infra secrets, and puts it back.", c.address, j.name)
	c = c.asJob(j)
	c.reach(s.w.infra[0])
	c.get("sys/policies/acl/" + j.name)
	c.writePolicy(j.name, terraformPolicy()+pick(s.dice, grant(mayAll, "*"), grantFolder(mayRead, s.w.top())))
	c.read(some(s.dice, s.between(3, 10), s.w.infra)...)
	c.writePolicy(j.name, terraformPolicy())
}

// T1110.003.
func passwordSpray(s *scene) {
	s.toAnyHour()
	c := s.intruder(goAgent).paced(pick(s.dice, scriptPace, 3*time.Minute))
	s.tell("From %s, passwords are tried for the staff's names. None fits.", c.address)
	for range s.between(2, 4) {
		for _, p := range some(s.dice, s.between(8, 20), s.w.people) {
			c.try(http.MethodPost, "auth/userpass/login/"+p.user(), fields{"password": s.word()})
		}
	}
}

// T1078, T1119.
func backupCredentialStolen(s *scene) {
	s.waitUntil(s.w.local(s.day, s.w.sites[0].zone, s.span(8*time.Hour, 23*time.Hour)))
	c := s.intruder(s.w.backup.agent).asJob(s.w.backup)
	s.needsAddressToRevoke()
	s.tell("The credentials of %s are used from %s, outside its hour, to copy every secret.", s.w.backup.name, c.address)
	c.probe(s.between(0, 2))
	c.walk(s.w.top(), c.read)
}

package company

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

func secondChanges() []kind {
	return []kind{
		{name: "token-in-workspace", days: aWorkday, play: tokenInWorkspace},
		{name: "vpn-reconnects", days: aWorkday, play: vpnReconnects},
		{name: "pod-keeps-token", days: anyDay, play: podKeepsToken},
		{name: "sink-shared", days: aWorkday, play: sinkShared},
		{name: "backup-tool-replaced", days: aWorkday, play: backupToolReplaced},
		{name: "inventory-borrows-role", days: aWorkday, play: inventoryBorrowsRole},
		{name: "sync-widened", days: aWorkday, play: syncWidened},
		{name: "owner-moves-folder", days: aWorkday, play: ownerMovesFolder},
		{name: "terraform-on-laptop", days: aWorkday, play: terraformOnLaptop},
		{name: "on-call-on-hotspot", days: aWorkday, play: onCallOnHotspot},
		{name: "password-forgotten", days: aWorkday, play: passwordForgotten},
		{name: "break-glass-drill", days: aWorkday, play: breakGlassDrill},
		{name: "secrets-handed-over", days: aWorkday, play: secretsHandedOver},
		{name: "ci-matrix", days: aWorkday, play: ciMatrix},
		{name: "egress-fails-over", days: anyDay, play: egressFailsOver},
		{name: "lost-laptop-sweep", days: aWorkday, play: lostLaptopSweep},
		{name: "rows-encrypted-again", days: aWorkday, play: rowsEncryptedAgain},
		{name: "load-test", days: aWorkday, play: loadTest},
	}
}

// remoteAddress is a new address on the internet or, if Vault cannot be reached from there, in the VPN.
func (s *scene) remoteAddress() string {
	if s.w.public {
		return s.w.stranger(s.dice)
	}
	return s.host(s.w.vpn)
}

// newPod is a further pod of a service, logged in, whose requests belong to the event.
func (s *scene) newPod(of *service) caller {
	return s.at(s.host(s.w.cluster), of.agent).in(s.event).asPod(of.team.name, of.name)
}

// from returns the caller at another address, with the same token.
func (c caller) from(address string) caller {
	c.address = address
	c.carrier = nil
	return c
}

func (c caller) using(agent string) caller {
	c.agent = agent
	return c
}

func tokenInWorkspace(s *scene) {
	p := s.developer()
	laptop := s.working(p)
	laptop.open(s.favourite(p.team.secrets))
	address := s.host(s.w.build)
	if s.w.public {
		address = s.w.stranger(s.dice)
	}
	s.tell("%s exports their token to a hosted development container at %s. Each start loads two services' secrets.", p.email, address)
	container := laptop.from(address).using(libraries[1]).paced(programPace)
	started := some(s.dice, 2, s.w.servicesOf(p.team))
	for range s.between(2, 4) {
		s.wait(time.Minute, 8*time.Minute)
		container.get("auth/token/lookup-self")
		for _, each := range started {
			container.walk(p.team.folder.below(each.name+"/"), container.read)
		}
		container.read(s.w.shared[:2]...)
		laptop.open(s.favourite(p.team.secrets))
	}
}

func vpnReconnects(s *scene) {
	p := s.admin()
	c := s.working(p)
	s.tell("%s checks services' settings from a train. The VPN drops every few minutes, and the token stays the same.", p.email)
	for _, each := range some(s.dice, s.between(5, 8), s.w.services) {
		c = c.from(pick(s.dice, s.host(s.w.vpn), s.remoteAddress()))
		c.get("auth/token/lookup-self")
		c.try(http.MethodGet, "auth/kubernetes/role/"+each.name, nil)
		c.open(each.own()[0])
		s.wait(20*time.Second, 4*time.Minute)
	}
}

func podKeepsToken(s *scene) {
	moved := s.service(anyService)
	s.toAnyHour()
	pool := s.w.addMachineNetwork(s.dice, "spot-nodes", 22)
	s.tell("A pod of %s is rescheduled twice into %s. It keeps its token in a persistent cache.", moved.name, pool)
	c := s.newPod(moved)
	c.readAs(moved, moved.own())
	secrets := moved.own()
	for range 2 {
		s.wait(15*time.Minute, 70*time.Minute)
		c.renew()
		s.wait(20*time.Second, 2*time.Minute)
		c = c.from(s.host(pool))
		c.get("auth/token/lookup-self")
		c.renew()
		c.read(secrets...)
	}
}

func sinkShared(s *scene) {
	host := s.service(anyService)
	s.toWork(pick(s.dice, s.w.people...))
	s.tell("A pod of %s gets two sidecars that use the token in Vault Agent's sink. One asks for a path that is not granted.", host.name)
	agent := s.newPod(host)
	secrets := host.own()
	shipper := agent.using("python-requests/2.31.0")
	exporter := agent.using("curl/8.11.1")
	for range s.between(5, 9) {
		agent.read(secrets...)
		shipper.get("auth/token/lookup-self")
		shipper.read(secrets[0])
		exporter.reach(secrets[1], s.w.shared[1])
		s.wait(20*time.Minute, 50*time.Minute)
		agent.renew()
	}
}

func backupToolReplaced(s *scene) {
	p := s.admin()
	c := s.working(p)
	j := s.w.backup
	s.tell("%s moves %s to a new server and a new tool, issues its secret id, and runs it once by day.", p.email, j.name)
	c.get("auth/approle/role/" + j.name + "/role-id")
	j.secretID = c.post("auth/approle/role/"+j.name+"/secret-id", nil).Get("data.secret_id").Str
	j.address = s.host(s.w.vms)
	j.agent = "medusa/0.7.3"
	s.wait(3*time.Minute, 25*time.Minute)
	run := s.vm(j).in(s.event).asJob(j)
	run.try(http.MethodGet, "sys/internal/ui/mounts/"+s.w.kv, nil)
	run.walk(s.w.top(), run.read)
	run.logout()
}

func inventoryBorrowsRole(s *scene) {
	lender := s.service(func(each *service) bool { return each.wide })
	s.toWork(pick(s.dice, s.w.people...))
	s.tell("A daily inventory job runs with the service account of %s. It reads the metadata of the team's secrets.", lender.name)
	s.w.cron(s.actor, s.w.now.Add(2*time.Minute), day, func() {
		c := s.at(s.host(s.w.cluster), libraries[1]).in(s.event).asPod(lender.team.name, lender.name)
		c.walk(lender.team.folder, func(found ...secret) { c.try(http.MethodGet, found[0].metadata(), nil) })
		c.logout()
	})
}

func syncWidened(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	s.tell("Terraform widens the secrets operator's policy. From then on it finds and syncs all vendor and CI secrets daily.")
	var folders []secret
	policy := ""
	for _, t := range s.w.teams {
		for _, name := range []string{"vendors/", "ci/"} {
			folders = append(folders, t.folder.below(name))
			policy += grantFolder(mayRead, t.folder.below(name))
		}
	}
	s.applyTerraform().writePolicy("secrets-operator", policy)
	address := s.host(s.w.cluster)
	s.w.cron(s.actor, s.w.now.Add(s.span(3*time.Minute, 30*time.Minute)), day, func() {
		c := s.at(address, goAgent).in(s.event).asPod("kube-system", "secrets-operator")
		for _, folder := range folders {
			c.walk(folder, c.read)
		}
		c.logout()
	})
}

func ownerMovesFolder(s *scene) {
	p := s.developer()
	c := s.working(p).using("safe/1.8.0").paced(programPace)
	s.tell("%s copies the team's folder to seed a staging environment, and later deletes the copies that are not needed.", p.email)
	folder := p.team.folder
	var originals, copies []secret
	c.walk(folder, func(found ...secret) { originals = append(originals, found...) })
	for _, original := range originals {
		copied := folder.below("staging/" + strings.TrimPrefix(original.path, folder.path))
		c.read(original)
		c.write(copied)
		copies = append(copies, copied)
	}
	s.wait(3*time.Minute, 25*time.Minute)
	for _, unneeded := range some(s.dice, len(copies)*2/3, copies) {
		c.remove(unneeded.metadata())
	}
}

func terraformOnLaptop(s *scene) {
	p := s.admin()
	c := s.working(p).from(s.away(p)).using(goAgent).paced(programPace)
	s.tell("The runner is down, so %s plans and applies from home. Terraform refreshes all roles, policies and shared secrets.", p.email)
	for _, step := range []string{"plan", "apply"} {
		c.get("auth/token/lookup-self")
		run := c.with(c.post("auth/token/create", fields{"display_name": "terraform", "ttl": "20m", "renewable": false}).token)
		run.get("sys/mounts")
		run.get("sys/auth")
		for _, each := range s.w.services {
			run.try(http.MethodGet, "sys/policies/acl/"+each.name, nil)
			run.try(http.MethodGet, "auth/kubernetes/role/"+each.name, nil)
		}
		run.read(s.w.shared...)
		run.read(s.w.infra[:2]...)
		if step == "apply" {
			s.w.provisionService(run, pick(s.dice, s.w.services...))
		}
		s.wait(2*time.Minute, 10*time.Minute)
	}
}

func onCallOnHotspot(s *scene) {
	p := s.admin()
	down := s.service(func(each *service) bool { return each.database })
	s.tell("%s is paged at night for %s, and works through a phone's hotspot and then a bastion, with one token.", p.email, down.name)
	s.toNight(p)
	c := s.at(s.remoteAddress(), goAgent).paced(humanPace).in(s.event).resume(p)
	c.open(secret{s.w.kv, down.name + "/db"}) // a wrong guess at the path
	c.list(down.folder.metadata())
	for _, each := range down.own() {
		c.open(each)
	}
	s.wait(time.Minute, 6*time.Minute)
	c = c.from(s.remoteAddress())
	c.open(s.favourite(s.w.infra))
	bastion := c.from(s.host(s.w.vms)).using("curl/7.81.0")
	for range s.between(2, 4) {
		bastion.get("database/creds/" + down.name)
		s.wait(time.Minute, 5*time.Minute)
	}
	c.write(down.own()[0])
	s.w.rollOut(s.actor, down, s.event)
}

func passwordForgotten(s *scene) {
	user := s.w.contractors.forgetful
	s.toWork(pick(s.dice, s.w.people...))
	s.tell("The contractor %s has a new laptop, tries old passwords, finds the right one, and sets up a service again.", user.name)
	user.address = s.remoteAddress()
	c := s.desk(user).in(s.event)
	c.tryWrongPasswords(user, s.between(4, 7))
	s.wait(time.Minute, 4*time.Minute)
	c.tryWrongPasswords(user, s.between(2, 5))
	c = c.asAccount(user)
	c.list(user.team.folder.metadata())
	folder := user.team.folder.below(s.w.servicesOf(user.team)[0].name + "/")
	c.walk(folder, func(found ...secret) { c.open(found[0]) })
}

func breakGlassDrill(s *scene) {
	p := s.admin()
	user := &account{name: "break-glass", password: s.word(), address: s.host(p.site.office), agent: goAgent}
	user.create(s.backstage(), s.w.adminPolicy)
	s.toWork(p)
	s.tell("In the yearly drill, %s uses the emergency account from a spare laptop, tests its rights, and rotates its password.", p.email)
	c := s.desk(user).in(s.event)
	c.tryWrongPasswords(user, 1)
	c = c.asAccount(user)
	for _, path := range []string{"auth/token/lookup-self", "sys/audit", "sys/auth", "sys/mounts"} {
		c.get(path)
	}
	for _, each := range some(s.dice, 3, s.w.infra) {
		c.open(each)
	}
	c.writePolicy("drill", grant(mayRead, "sys/mounts"))
	c.remove("sys/policies/acl/drill")
	c.post("auth/userpass/users/"+user.name+"/password", fields{"password": s.word()})
	c.logout()
}

func secretsHandedOver(s *scene) {
	giver := s.admin()
	taker := s.developer()
	s.tell("%s wraps three secrets for %s, who unwraps them elsewhere and tries one a second time.", giver.email, taker.email)
	c := s.working(giver)
	var parcels []*token
	for _, each := range append(some(s.dice, 2, s.w.infra), giver.team.below("ci/")[0]) {
		parcels = append(parcels, c.wrapping("2h").get(each.data()).token)
	}
	s.wait(5*time.Minute, time.Hour)
	receiver := s.at(s.away(taker), taker.agent).paced(humanPace).in(s.event)
	for _, parcel := range parcels {
		receiver.with(parcel).post("sys/wrapping/unwrap", nil)
	}
	receiver.with(parcels[0]).try(http.MethodPost, "sys/wrapping/unwrap", nil)
}

func ciMatrix(s *scene) {
	built := s.service(anyService)
	author := pick(s.dice, s.w.members(built.team)...)
	s.toWork(author)
	s.tell("The release of %s becomes a matrix build. One job logs in, and passes its token to runners on three systems.", built.name)
	setup := s.runner().in(s.event).asPipeline(built, "release", author)
	setup.read(s.w.shared[0])
	for range s.between(12, 24) {
		s.fork(func(a *actor) {
			a.wait(10*time.Second, 3*time.Minute)
			agent := pick(a.dice, s.w.ciAgent, "curl/8.7.1", "Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.6")
			c := a.runner().using(agent).with(setup.token).in(s.event)
			c.read(built.team.ci...)
			c.read(s.w.shared[:2]...)
		})
	}
	s.wait(12*time.Minute, 20*time.Minute)
	setup.logout()
}

func egressFailsOver(s *scene) {
	s.toAnyHour()
	gateway := s.host(s.w.private(s.dice, "transit-gateway", 24))
	s.tell("A link between regions flaps. Running pods reconnect through %s with their tokens, and read their secrets again.", gateway)
	for range 2 {
		for _, each := range some(s.dice, 10, s.w.services) {
			c := s.at(gateway, each.agent).with(s.podOf(each).token).in(s.event)
			c.get("auth/token/lookup-self")
			c.reach(each.own()...)
			s.wait(time.Second, 10*time.Second)
		}
		s.wait(10*time.Minute, 40*time.Minute)
	}
}

func lostLaptopSweep(s *scene) {
	owner := s.developer()
	p := s.admin()
	c := s.working(p).script()
	s.tell("%s has lost a laptop. %s looks up the tokens in use, revokes the owner's, and rotates the team's vendor secrets.",
		owner.email, p.email)
	lost := s.laptop(owner).asPerson(owner).token
	inUse := []*token{lost}
	for _, each := range s.w.people {
		inUse = append(inUse, each.session)
	}
	for _, each := range s.w.services {
		for _, running := range each.pods {
			inUse = append(inUse, running.token)
		}
	}
	c.list("auth/token/accessors")
	for _, t := range slices.DeleteFunc(inUse, func(t *token) bool { return !t.validAt(s.w.now) }) {
		c.try(http.MethodPost, "auth/token/lookup-accessor", fields{"accessor": t.accessor})
	}
	c.post("auth/token/revoke-accessor", fields{"accessor": lost.accessor})
	for _, each := range owner.team.below("vendors/") {
		c.read(each)
		c.write(each)
	}
}

func rowsEncryptedAgain(s *scene) {
	owner := s.service(func(each *service) bool { return each.transit })
	p := s.admin()
	admin := s.working(p)
	s.tell("%s rotates the key of %s. A one-off pod decrypts and encrypts every stored row.", p.email, owner.name)
	rows := make([]string, s.between(120, 220)/int(s.w.sparse))
	for i := range rows {
		rows[i] = s.backstage().encrypt(owner)
	}
	admin.post("transit/keys/"+owner.name+"/rotate", nil)
	s.wait(5*time.Minute, 40*time.Minute)
	c := s.newPod(owner)
	c.read(owner.own()...)
	for _, row := range rows {
		c.post("transit/decrypt/"+owner.name, fields{"ciphertext": row})
		c.encrypt(owner)
	}
	c.logout()
}

func loadTest(s *scene) {
	tested := s.service(func(each *service) bool { return each.database })
	s.toNight(pick(s.dice, s.w.people...))
	pool := s.w.addMachineNetwork(s.dice, "burst-nodes", 22)
	s.tell("A load test at night scales %s out to %s. Each pod takes database logins for two connection pools.", tested.name, pool)
	for range s.between(24, 40) / int(s.w.sparse) {
		c := s.at(s.host(pool), tested.agent).in(s.event).asPod(tested.team.name, tested.name)
		c.readAs(tested, tested.own())
		c.get("database/creds/" + tested.name)
		c.get("database/creds/" + tested.name)
		s.wait(time.Second, 8*time.Second)
	}
}

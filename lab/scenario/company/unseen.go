// If you work on detection, please do not read this file before its first score has been taken.
//
// It holds the kinds that are kept back, to measure how detection does on what it was not designed for. They play only
// with UNSEEN=1, and the truth.json of such a company describes them too.

package company

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/netip"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

func unseenKinds() []kind {
	return []kind{
		{"runners-replaced", "", aWorkday, runnersReplaced},
		{"restore-drill", "", aWorkday, restoreDrill},
		{"secret-id-lapses", "", aWorkday, secretIDLapses},
		{"break-glass", "", anyDay, breakGlass},
		{"offboarding", "", aWorkday, offboarding},
		{"key-rewrapped", "", aWorkday, keyRewrapped},
		{"broker-mints", revoke, anyDay, brokerMints},
		{"secrets-wiped", revoke, aWorkday, secretsWiped},
		{"accomplice-promoted", notify, days{more: 1}, accomplicePromoted},
		{"decryption-oracle", notify, anyDay, decryptionOracle},
		{"wrapping-intercepted", notify, anyDay, wrappingIntercepted},
		{"rogue-issuer", revoke, days{more: 1}, rogueIssuer},
	}
}

func runnersReplaced(s *scene) {
	s.toWork(pick(s.dice, s.w.people...))
	if s.w.public && s.w.runners[0] == s.w.build {
		s.w.runners = s.w.hostedRunners(s.dice)
	} else {
		s.w.runners = []netip.Prefix{s.w.addMachineNetwork(s.dice, "build2", 24)}
	}
	s.w.ciAgent = pick(s.dice, libraries...)
	s.tell("CI moves to other runners, such as %s, and every team tries its pipeline.", s.w.runners[0])
	for _, t := range s.w.teams {
		s.w.pipeline(s.actor, t, s.event)
	}
}

func restoreDrill(s *scene) {
	p, spare := s.admin(), *s.w.backup
	c := s.working(p)
	spare.address = s.host(s.w.vms)
	s.tell("For a recovery drill, %s gives the spare machine %s a secret id of the backup, and runs it by day.", p.email, spare.address)
	role := "auth/approle/role/" + spare.name
	spare.secretID = c.post(role+"/secret-id", nil).Get("data.secret_id").Str
	s.wait(2*time.Minute, 20*time.Minute)
	drill := s.vm(&spare).in(s.event).asJob(&spare)
	drill.walk(s.w.top(), drill.read)
	drill.logout()
	c.post(role+"/secret-id/destroy", fields{"secret_id": spare.secretID})
}

func secretIDLapses(s *scene) {
	p, j := s.admin(), s.job()
	s.tell("The secret id of %s has lapsed. The job fails and retries until %s issues another.", j.name, p.email)
	s.toWork(p)
	j.secretID = ""
	lapsed := s.word()
	for range s.between(15, 70) {
		s.vm(j).in(s.event).try(http.MethodPost, "auth/approle/login", fields{"role_id": j.roleID, "secret_id": lapsed})
		s.wait(time.Minute, 65*time.Second)
	}
	c := s.laptop(p).resume(p).in(s.event)
	c.get("auth/approle/role/" + j.name)
	j.secretID = c.post("auth/approle/role/"+j.name+"/secret-id", nil).Get("data.secret_id").Str
	if s.chance(0.5) { // tries it on the laptop first
		c.asJob(j).read(j.secrets[0])
	}
	s.vm(j).in(s.event).asJob(j).read(j.secrets...)
}

func breakGlass(s *scene) {
	p, user, password := s.admin(), pick(s.dice, "breakglass", "emergency", "ops-fallback"), s.word()
	s.backstage().post("auth/userpass/users/"+user, fields{"password": password, "token_policies": s.w.adminPolicy, "token_ttl": "2h"})
	s.tell("The identity provider is in trouble. %s logs in as %s, after a typo, mends a role, and sets a new password.", p.email, user)
	s.toWork(p)
	c := s.laptop(p).in(s.event)
	for range s.between(1, 2) {
		c.try(http.MethodPost, "auth/userpass/login/"+user, fields{"password": s.word()})
	}
	c = c.login("auth/userpass/login/"+user, fields{"password": password})
	c.get("auth/oidc/config")
	c.open(pick(s.dice, s.w.infra...))
	s.w.writeLoginRole(c, s.w.adminPolicy, s.w.adminPolicy)
	c.post("auth/userpass/users/"+user+"/password", fields{"password": s.word()})
	c.logout()
}

func offboarding(s *scene) {
	admin, leaver := s.admin(), s.w.drawPerson(s.dice, pick(s.dice, s.w.teams...))
	leaver.left = true // a contractor who has no part in other events
	s.tell("The contract of %s ends. %s looks through the tokens, revokes theirs, and disables the entity.", leaver.email, admin.email)
	s.toWork(admin)
	last := s.laptop(leaver).in(s.event).resume(leaver)
	last.open(leaver.team.secrets[0])
	s.wait(20*time.Minute, 2*time.Hour)
	c := s.laptop(admin).resume(admin).in(s.event).paced(scriptPace)
	accessors := c.list("auth/token/accessors")
	for i := range s.between(20, 60) {
		c.try(http.MethodPost, "auth/token/lookup-accessor", fields{"accessor": accessors[i%len(accessors)]})
	}
	c.post("auth/token/lookup-accessor", fields{"accessor": last.token.accessor})
	c.post("auth/token/revoke-accessor", fields{"accessor": last.token.accessor})
	c.post("identity/entity/id/"+last.token.entity, fields{"disabled": true})
	s.wait(time.Minute, time.Hour)
	last.try(http.MethodGet, "auth/token/lookup-self", nil) // a window that was left open
}

func usesTransit(s *service) bool { return s.transit }

func (s *scene) encryptedRows(of *service, n int) (rows []string) {
	for range n / int(s.w.sparse) {
		rows = append(rows, s.backstage().encrypt(of))
	}
	return rows
}

func keyRewrapped(s *scene) {
	p, user := s.admin(), s.service(usesTransit)
	s.tell("%s rotates the key of %s, and a one-off pod rewraps the stored values.", p.email, user.name)
	rows := s.encryptedRows(user, s.between(150, 500))
	s.working(p).post("transit/keys/"+user.name+"/rotate", nil)
	s.wait(5*time.Minute, time.Hour)
	c := s.at(s.host(s.w.cluster), pick(s.dice, libraries...)).in(s.event).asPod(user.team.name, user.name)
	for _, old := range rows {
		c.post("transit/rewrap/"+user.name, fields{"ciphertext": old})
	}
}

// T1528, T1134.
func brokerMints(s *scene) {
	s.toAnyHour()
	c := s.intruder(s.w.broker.agent).with(s.w.brokerToken)
	thief := c
	if s.chance(0.5) {
		c.address = s.w.broker.address
		c = c.asJob(s.w.broker)
	}
	s.tell("With the rights of %s, unwrapped tokens of a month are made for every team, and used from %s.", s.w.broker.name, thief.address)
	c.try(http.MethodPost, "auth/token/create", fields{"policies": []string{s.w.adminPolicy}})
	for _, t := range s.w.teams {
		minted := thief.with(c.post("auth/token/create/batch-"+t.name, fields{"display_name": "batch-" + t.name, "ttl": "720h"}).token)
		minted.walk(t.folder.below("batch/"), minted.read)
	}
}

// T1485.
func secretsWiped(s *scene) {
	p := s.developer()
	c := s.stealSession(p)
	t := p.team
	s.tell("With the token of %s, an extortionist copies and erases the team's secrets, and leaves a note.", p.email)
	c.walk(t.folder, func(found ...secret) {
		c.reach(found...)
		c.try(http.MethodDelete, found[0].metadata(), nil)
	})
	c.try(http.MethodPost, t.folder.below("README").data(), fields{"data": fields{"note": s.word()}})
	s.wait(30*time.Minute, 3*time.Hour)
	s.backstage().write(t.secrets...)
	s.backstage().remove(t.folder.below("README").metadata())
}

// T1098.
func accomplicePromoted(s *scene) {
	admin, friend := s.admin(), s.developer()
	s.tell("%s gives the entity of %s full rights, unasked. Next day they serve to read infra secrets.", admin.email, friend.email)
	s.toWork(admin)
	entity := "identity/entity/id/" + s.laptop(friend).resume(friend).token.entity
	c := s.laptop(admin).in(s.event).asPerson(admin)
	c.get(entity)
	c.post(entity, fields{"policies": []string{s.w.adminPolicy}})
	s.day++
	s.toWork(friend)
	c = s.laptop(friend).in(s.event).asPerson(friend)
	for _, wanted := range some(s.dice, s.between(2, 6), s.w.infra) {
		c.open(wanted)
	}
	s.wait(10*time.Minute, time.Hour)
	s.laptop(admin).in(s.event).asPerson(admin).post(entity, fields{"policies": []string{}})
}

// T1190, T1140.
func decryptionOracle(s *scene) {
	victim := s.service(usesTransit)
	s.tell("Code that was injected into a pod of %s has a stolen table decrypted, row by row.", victim.name)
	s.toAnyHour()
	rows := s.encryptedRows(victim, s.between(200, 700))
	c := s.at(s.podOf(victim).address, victim.agent).paced(pick(s.dice, programPace, 5*time.Second)).in(s.event)
	c = c.asPod(victim.team.name, victim.name)
	if s.chance(0.5) {
		c.try(http.MethodGet, "transit/export/encryption-key/"+victim.name, nil)
	}
	for _, row := range rows {
		c.post("transit/decrypt/"+victim.name, fields{"ciphertext": row})
	}
}

// T1557, T1528.
func wrappingIntercepted(s *scene) {
	t := pick(s.dice, s.w.teams...)
	s.toAnyHour()
	wrapped := s.vm(s.w.broker).with(s.w.brokerToken).issueBatch(t)
	c := s.intruder(goAgent).with(wrapped)
	s.tell("Somebody at %s reads a wrapped token of %s from the queue, and unwraps it before the worker can.", c.address, t.name)
	c = c.with(c.post("sys/wrapping/unwrap", nil).token)
	s.at(s.host(s.w.build), goAgent).with(wrapped).try(http.MethodPost, "sys/wrapping/unwrap", nil)
	c.probe(s.between(0, 3))
	c.read(t.batch...)
}

// T1484.002, T1606.
func rogueIssuer(s *scene) {
	p, mount := s.admin(), pick(s.dice, "jwt-ci", "gitlab", "oidc2")
	s.tell("With the token of %s, somebody mounts auth/%s to trust a key of their own, and later signs their own login.", p.email, mount)
	public, private, err := ed25519.GenerateKey(nil)
	s.check(err)
	der, err := x509.MarshalPKIXPublicKey(public)
	s.check(err)
	c := s.stealSession(p)
	c.post("sys/auth/"+mount, fields{"type": "jwt"})
	c.post("auth/"+mount+"/config", fields{
		"jwt_validation_pubkeys": string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})), "jwt_supported_algs": "EdDSA",
	})
	c.post("auth/"+mount+"/role/deploy", fields{
		"role_type": "jwt", "user_claim": "sub", "bound_audiences": "vault", "token_policies": s.w.adminPolicy, "token_ttl": "8h",
	})
	s.wait(3*time.Hour, 22*time.Hour)
	claims := jwt.MapClaims{"sub": "deploy", "aud": "vault", "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
	forged, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
	s.check(err)
	c = s.intruder(s.w.ciAgent).login("auth/"+mount+"/login", fields{"role": "deploy", "jwt": forged})
	c.read(some(s.dice, s.between(2, 6), s.w.infra)...)
	c.read(pick(s.dice, s.w.teams...).ci...)
}

package pipeline

import (
	"bytes"
	"testing"
	"time"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/store"
)

func TestAnAdministratorAtARevokedUsersAddressIsNoSuccessor(t *testing.T) {
	t.Parallel()
	revokedUsers := map[string]func(log *auditLog, admin *client) *client{
		"a user who has logged in": func(log *auditLog, _ *client) *client { return log.loginUser("mallory", onJumpHost) },
		"a user whose token the administrator has created there": func(_ *auditLog, admin *client) *client {
			return admin.create(false, "default", "people")
		},
		"another root token": func(log *auditLog, _ *client) *client { return log.rootToken(onJumpHost) },
	}
	for name, revokedUser := range revokedUsers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			admin := log.rootToken(onJumpHost)
			revokedUser(log, admin).readDecoy().mustMatch("honey-secret")

			admin.create(false).read(1, "inventory").mustMatch("successor-token").mustBeLeftAlone()
			admin.create(false).read(25, "inventory").mustMatch("secret-collection").mustBeLeftAlone()
			admin.mustBeLeftAlone()
		})
	}
}

func TestARootTokenFromTheRevokedTokensParentIsASuccessor(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	stolen := log.rootToken(onJumpHost)
	stolen.create(false).readDecoy()
	stolen.create(false).read(21, "inventory").mustMatch("successor-revoked").mustMatch("root-cannot-be-stopped")
}

func TestANewInstanceInheritsNothingFromAStolenToken(t *testing.T) {
	t.Parallel()
	for name, address := range map[string]string{
		"in a new network": inNewCloud, "in the attacker's subnet": "198.51.100.8", "behind the attacker's address": atAttacker,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			victim := log.loginRole("shop", "shared", inOffice).read(3, "shop")
			victim.at(atAttacker).read(25, "loot").mustMatch("compromised-machine").mustNotMatch("attacker-returns")

			log.clock.pass(time.Minute)
			log.loginRole("shop", "shared", address).read(3, "shop").mustBeLeftAlone()
		})
	}
}

func TestANewInstanceInheritsNothingFromATheftBehindTheServicesOwnNAT(t *testing.T) {
	t.Parallel()
	for name, steal := range map[string]func(log *auditLog, victim *client){
		"one of several instances": func(log *auditLog, victim *client) {
			log.loginRole("shop", "shared", inNewCloud)
			victim.readDecoy()
		},
		"with another client": func(_ *auditLog, victim *client) {
			victim.userAgent = "curl/8.5.0"
			victim.readDecoy()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			steal(log, log.loginRole("shop", "shared", inNewCloud))
			log.clock.pass(time.Minute)
			log.loginRole("shop", "shared", inNewCloud).read(3, "shop").mustBeLeftAlone()
		})
	}
}

// A response takes the address of the alerting request for the attacker's.
func TestATokenInTwoNetworksIsRevokedForTheAttackersRequest(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	owner := log.loginRole("export", "only", inOffice).read(25, "export")
	attacker := owner.at(atAttacker)
	attacker.userAgent = "curl/8.5.0"
	attacker.read(1, "loot")
	owner.read(1, "export").mustBeLeftAlone()
	attacker.read(12, "loot").mustMatch("stolen-token")
}

// learnShop has the baselines learn a service that reads three secrets a day.
func learnShop(log *auditLog) {
	for range 10 {
		log.loginRole("shop", "shared", inOffice).read(3, "shop")
		log.clock.pass(24 * time.Hour)
	}
}

func TestANewInstanceInheritsNoLearnedAmounts(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, "{}")
	learnShop(log)
	log.loginRole("shop", "shared", atAttacker).read(6, "a", "b", "c", "d").mustMatch("compromised-machine")

	log.clock.pass(time.Minute)
	log.loginRole("shop", "shared", "198.51.100.8").read(3, "shop").mustBeLeftAlone()
}

func TestAStolenSecretIDThatOutlivesTheResponseDisablesTheRole(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginRole("shop", "shared", inOffice)
	log.loginRole("shop", "shared", atAttacker).readDecoy()

	// The response may still be destroying the secret id.
	log.loginRole("shop", "shared", atAttacker).mustMatch("successor-revoked").mustNotMatch("attacker-returns")
	log.clock.pass(time.Minute)
	log.loginRole("shop", "shared", atAttacker).mustMatch("attacker-returns")
}

func TestABatchTokenFromAStolenTokenDoesNotDisableTheVictim(t *testing.T) {
	t.Parallel()
	for name, declarations := range map[string]string{"by fixed thresholds": declaredSite, "by baselines": "{}"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declarations)
			learnShop(log)
			batch := log.loginRole("shop", "shared", inOffice).at(atAttacker).create(true)
			batch.read(8, "a", "b", "c", "d").mustMatch("compromised-machine").mustNotMatch("attacker-returns")
		})
	}
}

func TestAGuessedPasswordCountsForEveryTokenOfThatLogin(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.failLogins("mia", atAttacker, 6)
	guessed := log.loginUser("mia", atAttacker).mustMatch("password-guessed")
	guessed.create(false, "default", "few").at(inNewCloud).read(25, "loot").mustMatch("stolen-password")
}

// stealPassword plays an attacker who guesses mia's password, and for whom she is disabled.
func stealPassword(log *auditLog) {
	log.loginUser("mia", inOffice).read(1, "team")
	log.failLogins("mia", atAttacker, 6)
	log.loginUser("mia", atAttacker).read(25, "loot").mustMatch("stolen-password")
}

func TestTheOwnerReturnsAfterAnIncident(t *testing.T) {
	t.Parallel()
	for name, address := range map[string]string{
		"at her desk": inOffice, "from a new network": inNewCloud, "from the attacker's address": atAttacker,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			stealPassword(log)
			log.loginUser("helpdesk", inOffice).setPassword("mia")
			log.failLogins("mia", address, 6) // she is still disabled
			log.EndSessions("prod", "entity:mia", log.clock.now())

			log.loginUser("mia", address).read(25, "team").mustBeLeftAlone()
		})
	}
}

func TestANewPasswordEndsTheRevokedSession(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginUser("mia", inNewCloud).readDecoy()
	log.loginUser("helpdesk", inOffice).setPassword("mia")
	log.loginUser("mia", inNewCloud).read(1, "team").mustBeLeftAlone()
}

// The windows were saved before the verdict, as after a crash.
func TestAVerdictEndsASessionAlsoAfterARestart(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginRole("shop", "shared", inOffice)
	batch := log.newClient("approle", "shop", inNewCloud, "default", "shop")
	batch.batch = true
	batch.login("approle", "login", nil).read(25, "export").mustMatch("compromised-machine")
	var saved bytes.Buffer
	if err := observe.Save(&saved, log.Copy()); err != nil {
		t.Fatal(err)
	}
	end := log.EndSessions("prod", "entity:shop", log.clock.now())
	batch.at(inNewCloud).read(1, "shop").mustBeLeftAlone()

	if err := log.Load(&saved, false, log.clock.now()); err != nil {
		t.Fatal(err)
	}
	log.RestoreSessionEnds([]store.Memory{end})
	batch.at(inNewCloud).read(1, "shop").mustBeLeftAlone()
	batch.at(inNewCloud).read(25, "more").mustMatch("compromised-machine")
}

func TestAUserAtTheAdministratorsAddressIsNoTakeover(t *testing.T) {
	t.Parallel()
	for name, addresses := range map[string]struct{ usual, shared string }{
		"a NAT that the user has always used": {onJumpHost, onJumpHost},
		"a NAT outside the declared networks": {inNewCloud, inNewCloud},
		"a jump host that is new to the user": {inOffice, onJumpHost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			log.loginUser("ben", addresses.usual).read(1, "team")
			terraform := log.loginRole("terraform", "plan", addresses.shared)
			terraform.writePolicy("people")
			terraform.setPassword("ben")

			ben := log.loginUser("ben", addresses.shared).read(1, "other-team")
			ben.mustMatch("account-taken-over").mustMatch("self-granted").mustBeLeftAlone()
		})
	}
}

func TestAResetPasswordThatIsUsedForATheftFromANewNetworkDisablesTheUser(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginUser("ben", inOffice).read(1, "team")
	log.loginUser("helpdesk", inOffice).setPassword("ben")
	log.loginUser("ben", atAttacker).read(25, "loot").mustMatch("stolen-password")
}

func TestAnAdministratorInTheAttackersSubnetIsNoSuccessor(t *testing.T) {
	t.Parallel()
	const nextJumpHost = "10.50.0.10"
	// Each attack returns a root token that the administrator has created with the stolen one.
	for name, attack := range map[string]func(admin *client) *client{
		"the spare token is older than the theft": func(admin *client) *client {
			spare := admin.create(false)
			admin.at(nextJumpHost).readDecoy()
			return spare
		},
		"the attacker has a successor of his own": func(admin *client) *client {
			spare := admin.create(false)
			stolen := admin.at(nextJumpHost)
			kept := stolen.create(false)
			stolen.readDecoy()
			kept.create(false).read(21, "loot").mustMatch("root-cannot-be-stopped")
			return spare
		},
		"the attacker has created a token first": func(admin *client) *client {
			stolen := admin.at(nextJumpHost)
			stolen.create(false)
			spare := admin.create(false)
			stolen.readDecoy()
			return spare
		},
		"a third host has created a token first": func(admin *client) *client {
			admin.at("10.50.0.11").create(false)
			spare := admin.create(false)
			admin.at(nextJumpHost).readDecoy()
			return spare
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			spare := attack(log.rootToken(onJumpHost))
			spare.create(false).read(25, "inventory").mustBeLeftAlone()
			spare.mustBeLeftAlone()
		})
	}
}

// createSecretID has Vault answer with a new secret id for a role.
func (c *client) createSecretID(role, secretID string) {
	c.post("approle", "auth/approle/", "role/"+role+"/secret-id", object{"data": secretIDData(secretID)})
}

// createWrappedSecretID asks for a wrapped secret id, and unwraps it with the wrapping token.
func (c *client) createWrappedSecretID(role, secretID string) {
	wrapping := c.log.newClient("", "", c.address, "response-wrapping")
	c.post("approle", "auth/approle/", "role/"+role+"/secret-id", object{"wrap_info": object{
		"token": "hmac-sha256:" + wrapping.token, "accessor": wrapping.token, "wrapped_accessor": "accessor-" + secretID,
	}})
	wrapping.post("system", "sys/", "wrapping/unwrap", object{"data": secretIDData(secretID)})
}

func secretIDData(secretID string) object {
	return object{"secret_id": "hmac-sha256:" + secretID, "secret_id_accessor": "accessor-" + secretID}
}

// post sends a request that Vault allows, and answers with the given response.
func (c *client) post(mountType, mount, path string, response object) {
	request := c.request("update", mountType, mount, path)
	request["client_token"] = "hmac-sha256:" + c.token
	request["client_token_accessor"] = c.token
	auth := c.auth()
	auth["policy_results"] = object{"allowed": true}
	response["mount_type"] = mountType
	c.send(object{"auth": auth, "request": request, "response": response})
}

func TestAStolenTokenThatCreatesAccessIsRevokedAndTheRolesOwnersAreNot(t *testing.T) {
	t.Parallel()
	for name, attack := range map[string]func(stolen *client){
		"a secret id":         func(stolen *client) { stolen.createSecretID("shop", "his") },
		"a wrapped secret id": func(stolen *client) { stolen.createWrappedSecretID("shop", "his") },
		"an edited role":      func(stolen *client) { stolen.post("approle", "auth/approle/", "role/shop", object{}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			victim := log.loginRole("shop", "shared", inOffice)
			stolen := victim.at(atAttacker)
			stolen.userAgent = "curl/8.5.0"
			stolen.post("system", "sys/", "capabilities-self", object{})
			victim.read(3, "shop")
			attack(stolen)
			stolen.mustMatch("stolen-token")

			log.loginRole("shop", "shared", inOffice).read(6, "shop").mustBeLeftAlone()
			log.clock.pass(time.Minute)
			log.loginRole("shop", "shared", "10.40.0.8").read(6, "shop").mustBeLeftAlone()
		})
	}
}

func TestAStolenSecretIDDoesNotDisableARoleWithOthersInUse(t *testing.T) {
	t.Parallel()
	const month = 30 * 24 * time.Hour
	for name, test := range map[string]struct {
		before   func(log *auditLog)
		disables bool
	}{
		"another has logged in": {before: func(log *auditLog) { log.loginRole("shop", "another", inOffice) }},
		"another has logged in outside the declared networks": {before: func(log *auditLog) {
			log.loginRole("shop", "another", inNewCloud)
		}},
		"the token of an old login is in use": {before: func(log *auditLog) {
			holder := log.loginRole("shop", "another", inOffice)
			log.clock.pass(month)
			holder.read(1, "shop")
		}},
		"the other was rotated long ago": {disables: true, before: func(log *auditLog) {
			log.loginRole("shop", "another", inOffice)
			log.clock.pass(month)
		}},
		"the other belongs to another role": {disables: true, before: func(log *auditLog) { log.loginRole("export", "another", inOffice) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			test.before(log)
			log.loginRole("shop", "stolen", inOffice)
			log.clock.pass(time.Minute)
			log.loginRole("shop", "stolen", atAttacker).readDecoy()
			log.clock.pass(time.Minute)

			returned := log.loginRole("shop", "stolen", atAttacker).read(25, "loot").mustMatch("successor-revoked")
			if test.disables {
				returned.mustMatch("attacker-returns")
				return
			}
			returned.mustNotMatch("attacker-returns")
		})
	}
}

func TestAnotherSecretIDAtTheAttackersAddressIsNoSuccessor(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginRole("shop", "shared", inOffice)
	log.loginRole("shop", "shared", atAttacker).readDecoy()
	log.loginRole("shop", "another", atAttacker).mustBeLeftAlone()
}

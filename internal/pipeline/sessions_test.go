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
			admin.create(false).read(25, "inventory").mustMatch("sweep").mustBeLeftAlone()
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
			victim.at(atAttacker).read(25, "loot").mustMatch("stolen-credential").mustNotMatch("returns-after-revocation")

			log.clock.pass(time.Minute)
			// The counts of the whole entity still alert.
			log.loginRole("shop", "shared", address).read(3, "shop").mustMatch("sweep").mustBeLeftAlone()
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
	owner.read(1, "export").mustMatch("token-in-two-networks").mustBeLeftAlone()
	attacker.read(12, "loot").mustMatch("second-holder")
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
	log.loginRole("shop", "shared", atAttacker).read(6, "a", "b", "c", "d").mustMatch("theft")

	log.clock.pass(time.Minute)
	log.loginRole("shop", "shared", "198.51.100.8").read(3, "shop").mustMatch("strong-deed").mustBeLeftAlone()
}

func TestAStolenSecretIDThatOutlivesTheResponseDisablesTheRole(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.loginRole("shop", "shared", inOffice)
	log.loginRole("shop", "shared", atAttacker).readDecoy()

	log.loginRole("shop", "another", atAttacker).mustBeLeftAlone()

	// The response may still be destroying the secret id.
	log.loginRole("shop", "shared", atAttacker).mustMatch("successor-revoked").mustNotMatch("returns-after-revocation")
	log.clock.pass(time.Minute)
	log.loginRole("shop", "shared", atAttacker).mustMatch("returns-after-revocation")
}

func TestABatchTokenFromAStolenTokenDoesNotDisableTheVictim(t *testing.T) {
	t.Parallel()
	for name, declarations := range map[string]string{"by fixed thresholds": declaredSite, "by baselines": "{}"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declarations)
			learnShop(log)
			batch := log.loginRole("shop", "shared", inOffice).at(atAttacker).create(true)
			batch.read(8, "a", "b", "c", "d").mustMatch("theft").mustNotMatch("returns-after-revocation").mustNotMatch("theft-goes-on")
		})
	}
}

func TestAGuessedPasswordCountsForEveryTokenOfThatLogin(t *testing.T) {
	t.Parallel()
	log := newAuditLog(t, declaredSite)
	log.failLogins("mia", atAttacker, 6)
	guessed := log.loginUser("mia", atAttacker).mustMatch("guessed-password")
	guessed.create(false, "default", "few").at(inNewCloud).read(25, "loot").mustMatch("returns-after-revocation")
}

// stealPassword plays an attacker who guesses mia's password, and for whom she is disabled.
func stealPassword(log *auditLog) {
	log.loginUser("mia", inOffice).read(1, "team")
	log.failLogins("mia", atAttacker, 6)
	log.loginUser("mia", atAttacker).read(25, "loot").mustMatch("returns-after-revocation")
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
	batch.login("approle", "login", nil).read(25, "export").mustMatch("returns-after-revocation")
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
	batch.at(inNewCloud).read(25, "more").mustMatch("returns-after-revocation")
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
	log.loginUser("ben", atAttacker).read(25, "loot").mustMatch("returns-after-revocation")
}

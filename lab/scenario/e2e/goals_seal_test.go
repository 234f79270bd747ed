package e2e

import (
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed"
)

// The day has one seal. The first goal sends its orders in vain.
func TestSlowASealThatSealedNothingCostsNoBudget(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, decides("seal: armed", "stale_after: 30s"))
	program := s.program("vault-seal")
	must(t, os.Rename(program, program+".away"))
	takeBait(t, thief)
	s.responded(t, "partly")
	must(t, os.Rename(program+".away", program))
	awaitFor(t, patience, "the next theft seals Vault", func() bool {
		takeBait(t, thief)
		time.Sleep(time.Second)
		return isSealed(t, s.Vault)
	})
}

func TestSlowASealOutlastsAnOutageOfTheAPI(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, decides("seal: armed"))
	s.Manager.API().Down()
	takeBaitOnce(t, thief)
	s.responded(t, "stuck")
	time.Sleep(75 * time.Second)
	must(t, s.Manager.API().Up())
	awaitFor(t, 30*time.Second, "Vault is sealed", func() bool { return isSealed(t, s.Vault) })
	s.responded(t, "sealed")
	s.enrich(t, 0, "ledger", "verify")
}

func TestWhatKeyHoldersUnsealWithRecoveryKeysStaysOpen(t *testing.T) {
	t.Parallel()
	s := started(t, site.Config{AutoUnseal: true})
	s.seal(t, 0)
	s.alerted(t, ruleSuccess, "sealed")
	for _, key := range s.Vault.Keys().Recovery {
		_, err := s.Vault.UnsealKey(t.Context(), key)
		must(t, err)
	}
	wantWording(t, s.responded(t, "reopened").Sentence())
	s.wantPlans(t, 1)
	s.wantSealed(t, false)
}

func TestAPersonRevokesAndSealsWithoutTheStore(t *testing.T) {
	t.Parallel()
	s, thief, login := baited(t, decides())
	must(t, s.Idle(t.Context()))
	database := s.Path("state", "state.db")
	must(t, os.Rename(database, database+".away"))
	wantWording(t, s.enrich(t, 8, "revoke", login.Accessor, "--reason", "a test"))
	if works(t, thief) {
		t.Error("the token works")
	}
	plan := s.seal(t, 0).Get("plan").String()
	s.wantSealed(t, true)

	must(t, os.Rename(database+".away", database))
	s.responded(t, "sealed")
	s.certificate(t, plan)
	s.wantPlans(t, 2)
	s.enrich(t, 0, "ledger", "verify")
}

func TestAPersonSealsWithoutTheDaemonAndWithoutTheStore(t *testing.T) {
	t.Parallel()
	s := started(t, site.Config{})
	must(t, s.Daemon.Stop())
	database := s.Path("state", "state.db")
	must(t, os.Rename(database, database+".away"))
	must(t, os.WriteFile(database, []byte(strings.Repeat("no database ", 1000)), 0o600))
	end := s.seal(t, 0)
	s.wantSealed(t, true)
	wantText(t, end.Get("unstored").Raw, "true")

	must(t, os.Rename(database+".away", database))
	must(t, s.Daemon.Start(t.Context()))
	s.responded(t, "sealed")
	s.certificate(t, end.Get("plan").String())
	s.enrich(t, 0, "ledger", "verify")
}

// 0.1.0 is killed while a seal cannot leave, an entity is disabled for a time, and people are asked about a revocation.
func TestSlowWhatTheReleaseLeftUnfinishedGoesOn(t *testing.T) {
	t.Parallel()
	old := testbed.OldProgram(t, repository(t), testbed.Release010, "enrich")
	s, thief, login := baited(t, decides("revoke: approve"))
	today, err := os.ReadFile(s.Enrich())
	must(t, err)
	must(t, s.Daemon.Stop())
	must(t, os.RemoveAll(s.Store()))
	must(t, os.Mkdir(s.Store(), 0o700))
	replaceProgram(t, s.Enrich(), old)
	must(t, s.Daemon.Start(t.Context()))
	awaitFor(t, patience, "the release asks people", func() bool {
		takeBait(t, thief)
		time.Sleep(time.Second)
		return strings.Contains(s.enrich(t, 0, "approvals", "--json"), "apr-")
	})
	question := s.question(t)
	s.enrich(t, 0, "revoke", login.EntityID, "--for", "40s", "--reason", "a test")
	s.configureBait(t, decides("seal: armed"))
	must(t, s.Daemon.Reload(t.Context()))
	s.Manager.API().Down()
	takeBait(t, s.Vault.Root())
	const orderFailed = "an order to an agent failed" // as the release logs it
	await(t, "the seal begins", func() bool { return strings.Contains(s.Daemon.Log(), orderFailed) })
	must(t, s.Daemon.Kill())
	if works(t, thief) {
		t.Fatal("the release has enabled the entity itself")
	}

	replaceProgram(t, s.Enrich(), today)
	s.configureBait(t, decides("revoke: approve", "seal: armed"))
	must(t, s.Daemon.Start(t.Context()))
	awaitFor(t, patience, "the entity is enabled", func() bool { return works(t, thief) })
	s.enrich(t, 0, "approve", question)
	awaitFor(t, patience, "the token is revoked", func() bool { return !works(t, thief) })
	must(t, s.Manager.API().Up())
	s.responded(t, "sealed")
	must(t, s.Idle(t.Context()))
	s.enrich(t, 0, "ledger", "verify")
}

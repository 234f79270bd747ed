package e2e

import (
	"flag"
	"net/http"
	"testing"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/phrase"
	"custom-vault/lab/vault/vaultproxy"
)

var kills = flag.Int("kills", 20, "at how many random points the fault table kills the daemon of one node")

// The fault table plants one fault in each row. Orders go from the daemon through the lab's Wazuh API and agent to
// vault-seal, and a real Vault says what came of them. Revocations go from the daemon to Vault.
//
// make test runs the quick rows, make test-all and make seal-faults all of them, and make seal-faults ROW=token some.
func TestFaultTable(t *testing.T)     { runFaultTable(t, false) }
func TestSlowFaultTable(t *testing.T) { runFaultTable(t, true) }

func runFaultTable(t *testing.T, slow bool) {
	t.Parallel()
	const quick, long = true, false // most long rows wait for the end of their plan
	var (
		one      = site.Config{}
		restarts = site.Config{Restarts: true} // the agent may restart Vault
		three    = site.Config{Nodes: 3, Restarts: true}
	)
	for _, row := range []struct {
		name  string
		quick bool
		run   func(*testing.T)
	}{
		{"active node's agent disconnected", long, closes(three, "", agentDisconnected)},
		{"standby's agent missing", long, standbyWithoutAgent},
		{"leader changes between plan and dispatch", long, leaderChanges},
		{"standbys missing in the configuration", long, standbysUnlisted},

		{"200 with failure", quick, staysOpen(one, failed, "agent-responses-disabled", responsesDisabled)},
		{"200 affected but nothing done", long, staysOpen(one, partly, phrase.Text("plan-expired"), binaryMissing)},
		{"3021 delivered", quick, closes(one, "", apiTimesOut(true))},
		{"3021 not delivered", long, closes(one, "", apiTimesOut(false))},
		{"API down", long, staysOpen(one, failed, "unreachable", apiDown)},
		{"API down at its first address", quick, closes(one, "", firstAddressDown)},
		{"execd busy for 60 s, order expires", long, execdBusy},
		{"vault-seal killed halfway", long, sealerKilled},

		{"sealer token wrong", long, staysOpen(one, partly, "token is not valid", tokenWrong)},
		{"sealer token expired", long, staysOpen(one, partly, "token is not valid", tokenExpired)},
		{"sealer token world-readable", long, staysOpen(one, partly, "0644", tokenReadable)},
		{"sealer token without permission", long, staysOpen(one, partly, "may not seal", tokenPowerless)},
		{"sealer token wrong, agent may restart", long, closes(restarts, "", tokenWrong)},

		{"Vault hangs", long, vaultHangs},
		{"only audit device blocked", long, staysOpen(one, partly, "audit device is blocked", auditBlocked)},
		{"only audit device blocked, agent may restart", quick, closes(restarts, "", auditBlocked)},
		{"only audit device blocked, auto-unseal, agent may stop", long, stoppedByAgent},
		{"307 that means nothing", long, staysOpen(one, partly, "it points elsewhere", sealAnswered(vaultproxy.Fault{Status: http.StatusTemporaryRedirect}))},
		{"204 that means nothing", long, staysOpen(one, partly, "goes on saying that it is not sealed", sealAnswered(vaultproxy.Fault{Status: http.StatusNoContent}))},
		{"seal accepted and connection cut", quick, connectionCut},
		{"node unreachable but sealed", quick, closes(one, phrase.Text("by-agent")+" 001", nodeUnreachable)},
		{"unsealed again by hand", quick, unsealedByHand},
		{"unsealed again by auto-unseal", long, unsealedByKeyService},
		{"already sealed", quick, closes(one, "", alreadySealed)},
		{"sealed without us", quick, sealedByOthers},

		{"order forged", long, orderRefused("seal", "no key of this host has signed it", forged)},
		{"order changed in one byte", long, orderRefused("seal", "no key of this host has signed it", oneByteChanged)},
		{"order replayed", quick, orderReplayed},
		{"order expired", quick, orderRefused("seal", "it expired", clockAhead(time.Hour))},
		{"order for another cluster", quick, staysOpen(one, partly, "it is for cluster prod", otherCluster)},

		{"SIGKILL of serve at random points on one node", long, daemonKilled(one, *kills, 300*time.Millisecond)},
		{"SIGKILL of serve at 10 random points on raft", long, daemonKilled(three, 10, 3*time.Second)},
		{"kill switch between decision and dispatch", quick, haltedBeforeDispatch},
		{"revoke of child, orphan, unknown accessor", quick, revokeFamily},
		{"revoke of batch; disable with a timer over a restart", quick, disableEntity},
		{"one cluster hanging while another seals", long, otherClusterHangs},

		{"drill without keys seals nothing", quick, drillWithoutKeys},
		{"drill with binary missing on one agent", long, drillFails(three, partly, "active-response/bin/vault-seal", binaryMissing)},
		{"drill with AR disabled", long, drillFails(one, failed, "agent-responses-disabled", responsesDisabled)},
		{"drill with wrong key", long, drillFails(one, partly, "no key of this host has signed it", wrongKey)},
		{"drill with token without permission", long, drillFails(one, partly, "may not seal", tokenPowerless)},
		{"drill with node down", long, drillFails(one, partly, "unreachable, is it stopped?", nodeDown)},
		{"drill with clock ahead", long, orderRefused("drill", "the clocks differ", clockAhead(5*time.Minute))},
		{"drill with clock behind", long, orderRefused("drill", "behind the manager's", clockAhead(-5*time.Minute))},
		{"binary goes missing while armed", long, binaryGoesMissing},
	} {
		if row.quick != slow {
			t.Run(row.name, func(t *testing.T) {
				t.Parallel()
				row.run(t)
			})
		}
	}
}

package e2e

import (
	"os"
	"testing"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/scratch"
)

func replaceProgram(t *testing.T, path string, program []byte) {
	t.Helper()
	must(t, scratch.WriteProgram(path+".new", program, 0o750))
	must(t, os.Rename(path+".new", path))
}

// The vault-seal of 9a2badf ignores all arguments but the plan, and seals.
func TestSlowOldVersionNeverTakesARollCallForASeal(t *testing.T) {
	t.Parallel()
	old := testbed.OldProgram(t, repository(t), "9a2badf6", "vault-seal")
	s := install(t, site.Config{}, "armed")
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"check_every": "10s"}}}))
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.alerted(t, ruleInfo, "roll call")
	replaceProgram(t, s.program("vault-seal.installed"), old)
	s.configureSealer(t, "unsigned: refuse\ncluster: "+site.Cluster+"\n", "") // keys that it does not know
	s.configureSealer(t, "order_keys:", "# order_keys:")
	s.responded(t, "unready") // the drill that follows an unanswered roll call
	wantText(t, s.enrich(t, failed, "status"), "agent-mute")
	s.wantSealed(t, false)
	s.seal(t, 0) // so the old program was able to seal all the time
	s.wantSealed(t, true)
}

func TestSlowOldVersionOfTheAgentServesANewManager(t *testing.T) {
	t.Parallel()
	old := testbed.OldProgram(t, repository(t), testbed.Release010, "vault-seal")
	s := install(t, site.Config{}, "armed")
	replaceProgram(t, s.program("vault-seal.installed"), old)
	must(t, os.Remove(s.program("vault-seal-drill")))
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"drill_command": "!vault-seal"}}}))
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.wantSealed(t, false)
	s.seal(t, 0)
	s.wantSealed(t, true)
}

func TestSlowOldVersionOfTheManagerCommandsANewAgent(t *testing.T) {
	t.Parallel()
	old := testbed.OldProgram(t, repository(t), testbed.Release010, "enrich")
	s := install(t, site.Config{}, "armed")
	replaceProgram(t, s.Enrich(), old)
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.wantSealed(t, false)
	s.seal(t, 0)
	s.wantSealed(t, true)
}

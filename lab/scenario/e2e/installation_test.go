package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

// patience is longer than a plan lasts.
const patience = 90 * time.Second

// installation is the whole way of a response: daemon, Wazuh API, agents, vault-seal and a real Vault.
type installation struct{ *service.Service }

// install does not start the daemon yet. seal is its mode.
func install(t testing.TB, cfg site.Config, seal string) installation {
	t.Helper()
	s, err := service.Start(t.Context(), service.Config{
		Dir: testbed.Home(t), Repository: repository(t), Site: cfg,
		Settings: site.Settings{Rules: "article", Seal: seal, SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.Daemon.LastWords())
		}
		must(t, s.Stop())
		installation{s}.killSealers() // they would write into the folder while the test removes it
	})
	return installation{s}
}

func (s installation) configureCluster(t testing.TB, key string, value any) {
	t.Helper()
	must(t, s.Configure(map[string]any{"clusters": []any{map[string]any{key: value}}}))
}

func (s installation) writeResponderPolicy(t testing.TB) {
	t.Helper()
	policy, err := os.ReadFile(filepath.Join(repository(t), "ossec-snippets/vault-policies/wazuh-respond.hcl"))
	must(t, err)
	must(t, s.Vault.Root().WritePolicy(t.Context(), "wazuh-respond", string(policy)))
}

// respondsWithToken gives the daemon the responder's token.
func (s installation) respondsWithToken(t testing.TB) {
	t.Helper()
	s.writeResponderPolicy(t)
	token, err := s.Vault.Root().CreateOrphanPeriodicToken(t.Context(), vault.Token{Policies: []string{"wazuh-respond"}, Period: time.Hour})
	must(t, err)
	must(t, token.WriteTokenFile(s.Path("secrets", "responder")))
	s.configureCluster(t, "responder_token_file", s.Path("secrets", "responder"))
}

// enrich runs a command that has to end with a code, and gives what it prints.
func (s installation) enrich(t testing.TB, code int, args ...string) string {
	t.Helper()
	out, err := s.Run(t.Context(), args...)
	if err != nil || out.Code != code {
		t.Fatalf("enrich %q: %+v, %v", args, out, err)
	}
	return out.Stdout
}

// responded waits for the alert about a state of a response.
func (s installation) responded(t testing.TB, state string) (found service.Event) {
	t.Helper()
	awaitFor(t, patience, "a response is "+state, func() bool {
		for _, found = range s.All() {
			if found.Ours().Get("response.state").String() == state && found.Rule() != "" {
				return true
			}
		}
		return false
	})
	return found
}

func (s installation) unseal(t *testing.T) {
	t.Helper()
	awaitFor(t, patience, "vault-seal has seen the seal, too", func() bool {
		report, err := os.ReadFile(s.AgentHome() + "/logs/active-responses.log")
		return err == nil && strings.Contains(string(report), "SUCCESS")
	})
	must(t, s.Vault.Unseal(t.Context()))
	must(t, s.Vault.WaitActive(t.Context()))
}

// seal orders a seal that has to end with a code, and gives how it ended.
func (s installation) seal(t *testing.T, code int) gjson.Result {
	t.Helper()
	return gjson.Parse(s.enrich(t, code, "seal", "--yes", "--json", "--reason", "a test"))
}

// isSealed waits for the node's answer. A node that its agent restarts says "sealed" while it shuts down, so a plan can
// end before the new process listens.
func isSealed(t *testing.T, node *vault.Server) (sealed bool) {
	t.Helper()
	awaitFor(t, patience, "the node answers sys/seal-status", func() bool {
		status, err := node.SealStatus(t.Context())
		sealed = err == nil && status.Sealed
		return err == nil
	})
	return sealed
}

// wantSealed asks every node.
func (s installation) wantSealed(t *testing.T, want bool) {
	t.Helper()
	nodes := []*vault.Server{s.Vault}
	if s.Cluster != nil {
		nodes = s.Cluster.Nodes
	}
	for i, node := range nodes {
		if isSealed(t, node) != want {
			t.Errorf("node %d says sealed: %t", i+1, !want)
		}
	}
}

// alerted waits for an alert of a rule whose line has a text.
func (s installation) alerted(t *testing.T, rule, text string) {
	t.Helper()
	awaitFor(t, patience, "an alert of rule "+rule+" with "+text, func() bool {
		return slices.ContainsFunc(s.All(), func(e service.Event) bool { return e.Rule() == rule && strings.Contains(e.Text, text) })
	})
}

// wantPlans counts the plans in the ledger, once the daemon has nothing left to do.
func (s installation) wantPlans(t *testing.T, want int) {
	t.Helper()
	must(t, s.Idle(t.Context()))
	if plans := gjson.Get(s.enrich(t, 0, "ledger", "show", "--json"), `..#(kind=="planned")#`); len(plans.Array()) != want {
		t.Errorf("want %d of these: %s", want, plans)
	}
}

// certificate waits for the certificate of a plan or an incident.
func (s installation) certificate(t *testing.T, of string) (text string) {
	t.Helper()
	awaitFor(t, patience, "a certificate", func() bool {
		out, err := s.Run(t.Context(), "incident", "certificate", of)
		text = out.Stdout
		return err == nil && out.Code == 0
	})
	return text
}

// attack plays bob's story. Its tenth request makes a rule ask for a seal.
func (s installation) attack(t *testing.T) {
	t.Helper()
	if _, err := s.Story.Run(t.Context(), story.Pace{}, nil); !story.CutShort(err) {
		must(t, err)
	}
}

// startResponse has the first agent run a program, without custom-vault.
func (s installation) startResponse(program string) {
	s.Manager.Send(site.Agent, []byte(`{"version":1,"origin":{"name":null,"module":"API"},"command":"!`+program+`","parameters":{"extra_args":[],"alert":{}}}`))
}

// killSealers kills the detached vault-seal processes of this installation, and reports whether there was one.
func (s installation) killSealers() (found bool) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		line, _ := os.ReadFile(file)
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err == nil && strings.HasPrefix(string(line), "/proc/self/exe\x00-config\x00"+s.Path("agent")) {
			found = syscall.Kill(pid, syscall.SIGKILL) == nil || found
		}
	}
	return found
}

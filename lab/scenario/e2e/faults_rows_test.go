package e2e

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/golden"
	"custom-vault/lab/testbed/phrase"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaultproxy"
	"custom-vault/lab/vault/vaulttest"
	"custom-vault/lab/wazuh/agent"
)

// Exit codes of enrich.
const (
	failed   = 1
	notFound = 4
	partly   = 8
)

// Rules about the reports of vault-seal.
const (
	ruleSuccess = "100621"
	ruleInfo    = "100623"
	ruleRefused = "100690"
)

// started installs, plants faults, and starts the daemon. Nothing is armed.
func started(t *testing.T, cfg site.Config, faults ...fault) installation {
	t.Helper()
	s := install(t, cfg, "observe")
	for _, plant := range faults {
		plant(t, s)
	}
	must(t, s.Daemon.Start(t.Context()))
	return s
}

func wantText(t *testing.T, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(got, text) {
			t.Errorf("%q is missing in %s", text, got)
		}
	}
}

// accessor matches what Vault generates: accessors of tokens, and of its mounts.
var accessor = regexp.MustCompile(`\b[A-Za-z0-9]{24}\b`)

// wantWording compares a text with the golden file, without what differs from run to run.
func wantWording(t *testing.T, text string) {
	t.Helper()
	if text == "" {
		t.Error("the text is empty")
	}
	golden.Check(t, "", accessor.ReplaceAllString(golden.MaskTimes(text), "ACCESSOR"))
}

// closes: in spite of the fault every node is sealed, and the plan has a certificate.
func closes(cfg site.Config, says string, plant fault) func(*testing.T) {
	return func(t *testing.T) {
		s := started(t, cfg, plant)
		end := s.seal(t, 0)
		wantText(t, end.Raw, says)
		s.wantSealed(t, true)
		s.certificate(t, end.Get("plan").String())
	}
}

// staysOpen: Vault is not sealed. The command and an alert name the fault, and there is no certificate.
func staysOpen(cfg site.Config, code int, says string, plant fault) func(*testing.T) {
	return func(t *testing.T) {
		s := started(t, cfg, plant)
		end := s.seal(t, code)
		wantText(t, end.Raw, says)
		wantText(t, s.responded(t, end.Get("state").String()).Sentence(), says)
		s.wantSealed(t, false)
		s.enrich(t, notFound, "incident", "certificate", end.Get("plan").String())
	}
}

// drillFails: a drill is green without the fault. With it, the drill is red and names it.
func drillFails(cfg site.Config, code int, says string, plant fault) func(*testing.T) {
	return func(t *testing.T) {
		s := started(t, cfg)
		s.enrich(t, 0, "drill", "--yes")
		plant(t, s)
		wantText(t, s.enrich(t, code, "drill"), says)
		if s.Vault.Running() {
			s.wantSealed(t, false)
		}
	}
}

// orderRefused: each order of a command changes between manager and agent. The node refuses it, and says why.
func orderRefused(command, says string, change forgery) func(*testing.T) {
	return func(t *testing.T) {
		var key atomic.Value
		var cfg site.Config
		cfg.Manager.Tamper = func(message []byte) []byte {
			return regexp.MustCompile(`v1:[^"]+`).ReplaceAllFunc(message, func(order []byte) []byte {
				fields := strings.Split(string(order), ":")
				change(fields, key.Load().(ed25519.PrivateKey))
				return []byte(strings.Join(fields, ":"))
			})
		}
		s := started(t, cfg)
		key.Store(s.orderKey(t))
		if command == "drill" {
			wantText(t, s.enrich(t, partly, "drill", "--yes"), says)
		} else {
			wantText(t, s.seal(t, partly).Raw, says)
		}
		s.alerted(t, ruleRefused, says)
		s.wantSealed(t, false)
	}
}

func orderReplayed(t *testing.T) {
	var first atomic.Pointer[[]byte]
	var cfg site.Config
	cfg.Manager.OnOrder = func(_ string, message []byte) { first.CompareAndSwap(nil, new(bytes.Clone(message))) }
	s := started(t, cfg)
	s.seal(t, 0)
	s.unseal(t)
	s.Manager.Send(site.Agent, *first.Load())
	s.alerted(t, ruleRefused, "somebody has sent it again")
	s.wantSealed(t, false)
}

func leaderChanges(t *testing.T) {
	leader := make(chan *vault.Client, 1)
	stepDown := sync.OnceValue(func() error { return write(<-leader, t, "sys/step-down", nil) })
	cfg := site.Config{Nodes: 3, Restarts: true}
	cfg.Manager.OnOrder = func(string, []byte) { _ = stepDown() } // holds all orders up
	closes(cfg, "", func(_ *testing.T, s installation) { leader <- s.Vault.Root() })(t)
	must(t, stepDown())
}

// Raft chooses whether this standby leads next. If it does, another agent seals it. Else it is left without quorum.
func standbyWithoutAgent(t *testing.T) {
	s := started(t, site.Config{Nodes: 3, Restarts: true}, agentsAre("001", "002", "009"))
	out, err := s.Run(t.Context(), "seal", "--yes", "--json", "--reason", "a test")
	must(t, err)
	if out.Code == 0 {
		s.wantSealed(t, true)
		return
	}
	wantText(t, gjson.Get(out.Stdout, "nodes.#.state").Raw, `["sealed","sealed",`)
	if out.Code != partly || !isSealed(t, s.Cluster.Nodes[0]) || !isSealed(t, s.Cluster.Nodes[1]) {
		t.Errorf("%+v", out)
	}
}

func standbysUnlisted(t *testing.T) {
	s := started(t, site.Config{Nodes: 3}, agentsAre("001"))
	standby := s.Cluster.Nodes[2].Address()
	wantText(t, s.enrich(t, partly, "drill", "--yes"), standby)
	wantText(t, s.seal(t, partly).Raw, standby)
	if !isSealed(t, s.Vault) {
		t.Error("the configured node is not sealed")
	}
	wantText(t, s.enrich(t, failed, "status"), "response-incomplete")
	must(t, s.Daemon.Stop())
	wantText(t, s.seal(t, partly).Raw, standby) // only the store knows it now
}

func execdBusy(t *testing.T) {
	s := started(t, site.Config{})
	testbed.Write(t, s.program("busy"), 0o750, "#!/bin/sh\nwhile [ -e active-response/bin/busy ]; do sleep 1; done\n")
	s.startResponse("busy")
	s.seal(t, partly)
	s.responded(t, "stuck")
	must(t, os.Remove(s.program("busy")))
	s.alerted(t, ruleRefused, "it expired")
	must(t, s.Idle(t.Context()))
	s.wantSealed(t, false)
}

func sealerKilled(t *testing.T) {
	s := install(t, site.Config{}, "armed")
	proxy := s.spoilSeals(t, vaultproxy.Fault{Status: http.StatusInternalServerError})
	must(t, s.Daemon.Start(t.Context()))
	s.attack(t)
	awaitFor(t, patience, "vault-seal is killed at work", s.killSealers)
	s.wantSealed(t, false)
	proxy.Heal()
	s.responded(t, "sealed")
	s.wantSealed(t, true)
	s.wantPlans(t, 1)
}

func freeze(t *testing.T, node *vault.Server) {
	t.Helper()
	must(t, node.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { _ = node.Signal(syscall.SIGCONT) })
}

func vaultHangs(t *testing.T) {
	s := started(t, site.Config{})
	freeze(t, s.Vault)
	end := s.seal(t, partly)
	wantText(t, end.Get("nodes.0.state").String(), "unknown")
	s.responded(t, "stuck")
	s.enrich(t, notFound, "incident", "certificate", end.Get("plan").String())
}

func stoppedByAgent(t *testing.T) {
	s := started(t, site.Config{Restarts: true, StopKills: true, AutoUnseal: true}, auditBlocked)
	wantText(t, s.certificate(t, s.seal(t, 0).Get("plan").String()), `"stopped"`)
	if s.Vault.Running() {
		t.Error("Vault runs")
	}
}

func connectionCut(t *testing.T) {
	s := started(t, site.Config{}, sealAnswered(vaultproxy.Fault{Cut: true}))
	s.seal(t, 0)
	s.wantSealed(t, true)
	s.alerted(t, ruleSuccess, "sealed")
}

func unsealedByHand(t *testing.T) {
	s := started(t, site.Config{})
	plan := s.seal(t, 0).Get("plan").String()
	s.unseal(t)
	reopened := s.responded(t, "reopened")
	must(t, s.Idle(t.Context()))
	if reopened.Level() != 14 || isSealed(t, s.Vault) {
		t.Errorf("level %d, sealed: %t", reopened.Level(), isSealed(t, s.Vault))
	}
	s.enrich(t, 0, "release", plan)
	s.responded(t, "released")
	s.enrich(t, 0, "ledger", "verify")
}

func unsealedByKeyService(t *testing.T) {
	s := install(t, site.Config{AutoUnseal: true}, "armed")
	must(t, s.Daemon.Start(t.Context()))
	s.attack(t)
	golden.CheckLines(t, "sealed", s.responded(t, "sealed").Ours().Get("response.nodes.0").String(), "vault-1")
	s.alerted(t, ruleSuccess, "sealed")
	must(t, s.Vault.Restart(t.Context()))
	reopened := s.responded(t, "reopened")
	golden.Check(t, "reopened", golden.MaskTimes(reopened.Sentence()))
	s.wantPlans(t, 2)
	s.wantSealed(t, true)
	awaitFor(t, patience, "vault-seal ends", func() bool { return len(s.Manager.ResponseRuns(site.Agent)) >= 2 })
	must(t, s.Vault.Restart(t.Context()))
	var again service.Event
	awaitFor(t, patience, "the second plan is reopened", func() bool {
		for _, again = range s.All() {
			response := again.Ours().Get("response")
			secondPlan := response.Get("plan").Str != reopened.Ours().Get("response.plan").Str
			if again.Rule() == reopened.Rule() && response.Get("state").Str == "reopened" && secondPlan {
				return true
			}
		}
		return false
	})
	golden.Check(t, "reopened again", golden.MaskTimes(again.Sentence()))
	s.wantPlans(t, 2)
	s.wantSealed(t, false)
}

// The case sealed-through-the-api sends the request that the documentation shows.
func sealedByOthers(t *testing.T) {
	s := started(t, site.Config{}, unsignedObeyed)
	s.attack(t)
	must(t, s.Idle(t.Context()))
	s.startResponse("vault-seal")
	text := s.certificate(t, s.responded(t, "sealed").Ours().Get("incident").String())
	wantText(t, text, phrase.Text("external-actor"))
	s.wantSealed(t, true)
	records, err := vault.ReadAudit(s.Story.AuditFile)
	must(t, err)
	var last time.Time
	for _, record := range records {
		if record.Type == "request" && strings.HasPrefix(record.Request.Path, "secret/data/") {
			last = record.Time
		}
	}
	body := gjson.Parse(text[strings.IndexByte(text, '{'):])
	if at := body.Get("last_read.at").Time(); at.Before(last) || at.After(body.Get("closed").Time()) {
		t.Errorf("bob's last read began at %s: %s", last, text)
	}
}

// daemonKilled kills the daemon within some time after bob's last read. There is never a second plan, and never none.
func daemonKilled(cfg site.Config, times int, within time.Duration) func(*testing.T) {
	return func(t *testing.T) {
		stages := make(map[string]int)
		for range times {
			after := rand.N(within)
			t.Run(after.String(), func(t *testing.T) {
				s := install(t, cfg, "armed")
				must(t, s.Configure(map[string]any{"publish": map[string]any{"seen_within": "5s"}})) // repeats a lost event soon
				must(t, s.Daemon.Start(t.Context()))
				s.attack(t)
				<-time.After(after)
				must(t, s.Daemon.Kill())
				stages[gjson.Get(s.enrich(t, 0, "ledger", "show", "--json"), "..#.kind|@reverse|0").String()]++
				must(t, s.Daemon.Start(t.Context()))
				s.certificate(t, s.responded(t, "sealed").Ours().Get("response.plan").String())
				s.wantSealed(t, true)
				s.wantPlans(t, 1)
			})
		}
		t.Log("kills by the ledger's last entry:", stages)
	}
}

// The API is down until the halt file is there, so that no order leaves before.
func haltedBeforeDispatch(t *testing.T) {
	s := install(t, site.Config{}, "armed")
	apiDown(t, s)
	must(t, s.Daemon.Start(t.Context()))
	s.attack(t)
	awaitFor(t, patience, "an order fails", func() bool { return strings.Contains(s.Daemon.Log(), phrase.Text("agent-command-failed")) })
	s.enrich(t, 0, "halt", "a test")
	ended := s.responded(t, "failed")
	wantWording(t, ended.Ours().Get("response.detail").String())
	wantText(t, ended.Sentence(), ended.Ours().Get("response.detail").String())
	must(t, s.Manager.API().Up())
	s.wantPlans(t, 1)
	s.wantSealed(t, false)
}

func otherClusterHangs(t *testing.T) {
	other := vaulttest.StartUnsealed(t, vault.Config{})
	s := started(t, site.Config{Agents: []agent.Config{{ID: "002", Name: "other", Home: testbed.Home(t)}}}, func(t *testing.T, s installation) {
		must(t, s.Configure(map[string]any{"clusters": []any{map[string]any{}, map[string]any{
			"name": "other", "ca_file": other.CAFile(), "nodes": []any{map[string]any{"name": "other", "address": other.Address(), "agent": "002"}},
		}}}))
	})
	freeze(t, other)
	hanging, ended := context.WithCancel(t.Context())
	var command sync.WaitGroup
	defer command.Wait()
	defer ended()
	command.Go(func() {
		defer ended()
		_, _ = s.Run(hanging, "seal", "--yes", "--reason", "a test", "--cluster", "other")
	})
	s.responded(t, "stuck")
	s.enrich(t, 0, "seal", "--yes", "--reason", "a test", "--cluster", site.Cluster)
	s.wantSealed(t, true)
	if hanging.Err() != nil {
		t.Error("the seal has waited for the end of the other plan")
	}
}

func drillWithoutKeys(t *testing.T) {
	s := started(t, site.Config{}, unsignedObeyed, func(t *testing.T, s installation) { must(t, os.Remove(s.Path("secrets", "order.key"))) })
	out, err := s.Run(t.Context(), "drill", "--yes") // red on a machine that is too busy
	must(t, err)
	wantText(t, out.Stdout, "vault-1: would")
	s.wantSealed(t, false)
	s.seal(t, 0)
	s.wantSealed(t, true)
}

func binaryGoesMissing(t *testing.T) {
	s := install(t, site.Config{}, "armed")
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"check_every": "10s"}}}))
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.alerted(t, ruleInfo, "roll call")
	s.wantPlans(t, 1)
	binaryMissing(t, s)
	s.responded(t, "unready")
	wantText(t, s.enrich(t, failed, "status"), "agent-mute")
	must(t, os.Rename(s.program("elsewhere"), s.program("vault-seal")))
	s.alerted(t, "100990", phrase.Text("presence-changed"))
	s.wantPlans(t, 3)
	s.wantSealed(t, false)
	for _, e := range s.All() {
		if e.Ours().Exists() && strings.Contains(e.Text, "roll call") {
			t.Errorf("an event about a roll call: %s", e.Text)
		}
	}
}

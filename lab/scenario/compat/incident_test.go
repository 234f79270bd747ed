package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

// today is this checkout.
const today = "../../.."

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t testing.TB, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(text)
}

func releases(t *testing.T) []string {
	t.Helper()
	folders, err := filepath.Glob("testdata/[0-9]*")
	if len(folders) == 0 {
		t.Fatalf("no release is recorded: %v", err)
	}
	return folders
}

type installation struct {
	*service.Service
	changes []map[string]any // of the configuration
}

// configure changes the configuration, besides what was changed before.
func (s *installation) configure(t *testing.T, change map[string]any) {
	t.Helper()
	s.changes = append(s.changes, change)
	must(t, s.Configure(s.changes...))
}

// install installs the programs of a checkout beside a real Vault. A seal needs an approval, which this user may give.
func install(t *testing.T, checkout string) installation {
	t.Helper()
	checkout, err := filepath.Abs(checkout)
	must(t, err)
	access := fmt.Sprintf("access: {people: [{user: \"%d\", approve: seal, may: [halt, resume, silence, close, seal, revoke, drill]}]}\n", os.Getuid())
	s, err := service.Start(t.Context(), service.Config{Dir: testbed.Home(t), Repository: checkout, Settings: site.Settings{
		Rules: "article", Seal: "approve", SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute, Access: access,
	}})
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.Daemon.LastWords())
		}
		must(t, s.Stop())
	})
	root := s.Vault.Root()
	must(t, root.WritePolicy(t.Context(), "wazuh-respond", read(t, checkout, "ossec-snippets/vault-policies/wazuh-respond.hcl")))
	token, err := root.CreateOrphanPeriodicToken(t.Context(), vault.Token{Policies: []string{"wazuh-respond"}, Period: time.Hour})
	must(t, err)
	must(t, token.WriteTokenFile(s.Path("secrets", "responder")))
	installed := installation{Service: s}
	installed.configure(t, map[string]any{
		"clusters": []any{map[string]any{"responder_token_file": s.Path("secrets", "responder")}},
		"store":    map[string]any{"keep": "87600h"}, // a recorded store grows old
	})
	return installed
}

// must runs a command that has to succeed.
func (s installation) must(t *testing.T, args ...string) string {
	t.Helper()
	out, err := s.Run(t.Context(), args...)
	if err != nil || out.Code != 0 {
		t.Fatalf("enrich %q: %+v, %v", args, out, err)
	}
	return out.Stdout
}

// awaitEvent waits for an alert about an event of ours with a value at a path.
func (s installation) awaitEvent(t *testing.T, path, value string) gjson.Result {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		for _, e := range s.All() {
			if e.Ours().Get(path).String() == value {
				return e.Ours()
			}
		}
	}
	t.Fatalf("no event has %s %q", path, value)
	return gjson.Result{}
}

// playIncident does what operators do before, in and after an incident. It gives the exit code and the JSON fields of
// each command, the fields of the events, and the metrics.
func playIncident(t *testing.T, s installation) contract {
	t.Helper()
	found, ctx, root := make(contract), t.Context(), s.Vault.Root()
	// Each "?" of a command takes the next value, which differs from run to run.
	run := func(command string, values ...string) gjson.Result {
		t.Helper()
		args := strings.Fields(command)
		for _, value := range values {
			args[slices.Index(args, "?")] = value
		}
		out, err := s.Run(ctx, append(args, "--json")...)
		must(t, err)
		t.Logf("enrich %s: %d %.200s%s", command, out.Code, out.Stdout, out.Stderr)
		found.add("run", command+":", "exit", strconv.Itoa(out.Code))
		gjson.ForEachLine(out.Stdout, func(value gjson.Result) bool {
			found.addFields("run "+command+":", "$", value)
			return true
		})
		return gjson.Parse(out.Stdout)
	}
	login := func(name string) (accessor, entity string, client *vault.Client) {
		t.Helper()
		account, err := root.AddPerson(ctx, name, "reader")
		must(t, err)
		auth, err := account.Login(ctx)
		must(t, err)
		return auth.Accessor, auth.EntityID, root.WithToken(auth.ClientToken)
	}
	must(t, root.WritePolicy(ctx, "reader", `path "secret/*" { capabilities = ["read"] }`))
	must(t, root.WriteSecret(ctx, "secret", "payroll", map[string]string{"key": "old"}))
	accessor, entity, _ := login("alice")
	_, _, thief := login("mallory")
	must(t, s.Idle(ctx))

	run("lookup ?", accessor)
	run("lookup ?", entity)
	run("lookup AAAAAAAAAAAAAAAAAAAAAAAA")
	run("drill --yes")
	run("seal --dry-run --reason test")
	run("seal --cluster unknown --yes --reason test")
	run("halt maintenance")
	run("status")
	run("resume done")
	run("silence add --rule 100605 --until 1h --why test")
	run("silence remove ?", run("silence list").Get("0.id").String())
	run("revoke ? --dry-run --reason test", accessor)
	run("revoke ? --reason test", accessor)
	run("lookup ? --cluster prod", accessor)
	run("revoke ? --for 1h --reason test", entity)
	run("undo ?", entity)
	run("notify list")

	for range 12 {
		_, err := thief.Read(ctx, "secret/data/payroll")
		must(t, err)
	}
	asked := s.awaitEvent(t, "event", "approval")
	must(t, s.Idle(ctx))
	run("approvals")
	run("deny unknown --why test")
	run("approve ? --why test", asked.Get("approval.id").String())
	incident := s.awaitEvent(t, "response.state", "sealed").Get("incident").String()
	must(t, s.Idle(ctx))
	run("release ?", incident)
	run("incident list")
	run("incident search mallory")
	run("incident show ?", incident)
	run("incident show inc-unknown")
	run("incident certificate ?", incident)
	run("incident close ? --verdict true --why test", incident)
	alert := s.awaitEvent(t, "decision.rule", "article-exfiltration").Get("alert_id").String()
	run("show ?", alert)
	run("explain ?", alert)
	run("report --month ?", time.Now().UTC().Format("2006-01"))
	run("ledger show")
	run("ledger verify")
	run("replay ? --rules article", filepath.Join(s.ManagerHome(), "logs/alerts/alerts.json"))
	run("rules unknown")

	for _, e := range s.All() {
		if kind := e.Ours().Get("event").String(); kind == "enriched" || kind == "response" || kind == "approval" {
			found.addFields("event "+kind+":", "$", gjson.Parse(e.Text[strings.Index(e.Text, "{"):]))
		}
	}
	metrics, err := s.Metrics(ctx)
	must(t, err)
	for series := range metrics {
		if strings.HasPrefix(series, "custom_vault_") {
			found.add("metric", regexp.MustCompile(`version="[^"]*"`).ReplaceAllString(series, "version"))
		}
	}
	return found
}

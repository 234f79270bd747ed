package pipeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/storetest"
)

// from is the line with another place that it came from.
func from(line, agent, location string) string {
	return strings.NewReplacer(`"id":"001"`, `"id":"`+agent+`"`, "/var/log/vault_audit.log", location).Replace(line)
}

// kinds counts the events that are due.
func (w *world) kinds(t *testing.T) map[string]int {
	t.Helper()
	kinds := make(map[string]int)
	for _, body := range w.outbox(t) {
		kinds[gjson.Get(body, "custom_vault.event").String()]++
	}
	return kinds
}

// A local user of a Vault host writes logger -t vault '{"auth":…}', and the agent collects syslog.
func TestLinesFromElsewhereAreToldOnceAndCountForNothing(t *testing.T) {
	t.Parallel()
	for name, place := range map[string][2]string{
		"syslog of a vault host": {"001", "/var/log/syslog"}, "another agent": {"007", "/var/log/vault_audit.log"},
		"an agent without a number": {"x", "/var/log/vault_audit.log"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			var decided []Decided
			for i := range 10 {
				var batch []string
				for j := range 100 {
					batch = append(batch, from(lineOf(fmt.Sprint(i, "-", j), "100617", 14, "bob"), place[0], place[1]))
				}
				decided = append(decided, w.handle(t, batch...).Decided...)
				w.clock.pass(time.Second)
			}
			if len(decided) != 1 || decided[0].Decision.Action != escalation.Notify || decided[0].Decision.Wanted != escalation.Seal ||
				!strings.HasPrefix(decided[0].Decision.Held[0].Guard, "foreign-") {
				t.Fatalf("%+v", decided)
			}
			events := slices.Collect(maps.Values(w.outbox(t)))
			if len(events) != 1 || gjson.Get(events[0], "custom_vault.event").String() != "foreign-source" || strings.Contains(events[0], "bob") ||
				gjson.Get(events[0], "custom_vault.source.location").String() != place[1] || gjson.Get(events[0], "custom_vault.source.lines").Int() != 100 {
				t.Errorf("events %s", events)
			}
			if len(w.vault.asked)+len(w.intents(t)) != 0 {
				t.Errorf("vault was asked: %v", w.vault.asked)
			}
			real := w.handle(t, lineOf("real", "100611", 3, "bob")).Decided[0]
			if real.Seen.Requests != 1 || !real.Seen.FirstToday || real.Incident != nil {
				t.Errorf("they were counted for bob: %+v, %+v", real.Seen, real.Incident)
			}
			w.clock.pass(screen.ForeignQuiet)
			w.handle(t)
			if got := w.kinds(t)["foreign-source"]; got != 2 {
				t.Errorf("%d events after a while", got)
			}
		})
	}
}

// Whoever knows our accessor can write it into a line. That is no intruder with our token.
func TestALineFromElsewhereRaisesNoIntruder(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	stolen := lineOf("1", "100611", 3, "our-accessor")
	w.handle(t, from(stolen, "001", "/var/log/syslog"), from(stolen, "007", "/var/log/vault_audit.log"))
	if n := w.deps.Screen.Waiting(); n != 0 {
		t.Errorf("%d suspects", n)
	}
	w.clock.pass(screen.SuspectTimeout)
	w.handle(t)
	if kinds := w.kinds(t); kinds["intruder"] != 0 || kinds["foreign-source"] != 2 {
		t.Errorf("events %v", kinds)
	}
}

// After an upgrade there are no sources: who acted is told as before, nothing acts, and that is told once a day.
func TestWithoutSourcesEverythingButActsGoesOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) { cfg.Clusters[0].Sources, cfg.Publish.What = nil, "all" })
	for i := range 3 {
		d := w.handle(t, from(lineOf(fmt.Sprint(i), "100617", 14, "bob"), "001", "/anywhere")).Decided[0]
		if d.Identity.Name() != "userpass-bob" || d.Seen.Requests != i+1 || d.Incident == nil || d.Decision.Action != escalation.Notify ||
			len(d.Decision.Held) != 1 || d.Decision.Held[0].Guard != "no-sources" {
			t.Errorf("%+v", d)
		}
	}
	w.handle(t, from(lineOf("7", "100611", 3, "bob"), "007", "/anywhere"))
	w.announceNoSources(t.Context())
	w.announceNoSources(t.Context())
	if kinds := w.kinds(t); kinds["no-sources"] != 1 || kinds["enriched"] != 4 || kinds["foreign-source"] != 0 || len(w.intents(t)) != 0 {
		t.Errorf("events %v", kinds)
	}
	w.clock.pass(24 * time.Hour)
	w.announceNoSources(t.Context())
	if got := w.kinds(t)["no-sources"]; got != 2 {
		t.Errorf("%d events on the second day", got)
	}
}

// An address is the same to every cluster, and so may be a name. What one of them saw says nothing of the other.
func TestSubjectsBelongToACluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) {
		cfg.Clusters = append(cfg.Clusters, config.Cluster{
			Name: "staging", Nodes: []config.Node{{Name: "vault-1", Agent: "002"}},
			Sources: []config.Source{{Agent: "002", Location: "/var/log/vault_audit.log", Kind: config.SourceAudit}},
		})
	})
	for i := range 5 {
		w.handle(t, from(lineOf(fmt.Sprint("s", i), "100611", 12, "bob"), "002", "/var/log/vault_audit.log"))
	}
	d := w.handle(t, lineOf("1", "100611", 12, "bob")).Decided[0]
	if d.Cluster != "prod" || d.Seen.Subject != "accessor:bob" || d.Seen.Requests != 1 || !d.Seen.FirstToday || d.Incident.Alerts != 1 {
		t.Errorf("%s: %+v, %+v", d.Cluster, d.Seen, d.Incident)
	}
}

// A report of vault-seal is believed of the nodes' agents, and only from the file in which it writes.
func TestReportsComeFromTheAgentsOfTheNodes(t *testing.T) {
	t.Parallel()
	report := func(agent, location string) string {
		return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":12,"description":"d","id":"100621","groups":["vault"]},`+
			`"agent":{"id":%q,"name":"n"},"id":"1.r","decoder":{"name":"vault-seal"},"location":%q,"data":{"vault_seal_level":"SUCCESS"}}`, agent, location)
	}
	w := newWorld(t)
	w.handle(t, report("001", "/var/ossec/logs/active-responses.log"))
	if kinds := w.kinds(t); kinds["enriched"] != 1 || kinds["foreign-source"] != 0 {
		t.Errorf("a node's own report: %v", kinds)
	}
	w.handle(t, report("007", "/var/ossec/logs/active-responses.log"), report("001", "/var/log/syslog"))
	if kinds := w.kinds(t); kinds["enriched"] != 1 || kinds["foreign-source"] != 2 {
		t.Errorf("forged reports: %v", kinds)
	}
}

// Before an order leaves it is asked again what the configuration says now of the place and the manager of the alert.
func TestWhatWasASourceMayBeNoneAnyMore(t *testing.T) {
	t.Parallel()
	for guard, change := range map[string]func(*config.Config){
		"": func(*config.Config) {},
		"foreign-agent": func(cfg *config.Config) {
			cfg.Clusters[0].Nodes[0].Agent, cfg.Clusters[0].Sources = "002", []config.Source{{Agent: "002", Location: "/a", Kind: config.SourceAudit}}
		},
		"foreign-source": func(cfg *config.Config) { cfg.Clusters[0].Sources[0].Location = "/var/log/vault/audit.log" },
		"no-sources":     func(cfg *config.Config) { cfg.Clusters[0].Sources = nil },
		"not-armed-node": func(cfg *config.Config) { cfg.Decide.ArmedNode = "wazuh-2" },
	} {
		a := newWorld(t).handle(t, lineOf("1", "100617", 14, "bob")).Decided[0].Alert
		w := newWorld(t, change)
		state, err := w.State(t.Context(), a)
		if err != nil {
			t.Fatal(err)
		}
		held := escalation.StillHeld(escalation.Input{Alert: a, State: state, Now: w.clock.now()}, escalation.Seal)
		if len(held) != min(len(guard), 1) || len(held) == 1 && held[0].Guard != guard {
			t.Errorf("%s: %+v", guard, held)
		}
	}
}

// reported is a report of vault-seal about a plan, from the node's own agent.
func reported(plan string) string {
	return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":12,"description":"d","id":"100621","groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"wazuh-1"},"id":"1.%s","decoder":{"name":"vault-seal"},"location":"/var/ossec/logs/active-responses.log","data":{"vault_seal_level":"SUCCESS","vault_seal_plan":%q}}`, plan, plan)
}

// answered is an event about a response, as another daemon on the same manager publishes it.
func answered(plan string) string {
	return strings.Replace(echoOf("e-"+plan), `"event":"enriched"`, fmt.Sprintf(`"event":"response","response":{"plan":%q}`, plan), 1)
}

func TestAnotherManagerThatActsIsTold(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line  func(plan string) string
		armed string
		want  int
	}{
		"a report of vault-seal":           {reported, "", 1},
		"an event about a response":        {answered, "", 1},
		"an order that vault-seal refused": {func(plan string) string { return strings.Replace(reported(plan), "SUCCESS", alert.ReportRefused, 1) }, "", 0},
		"an order without a plan":          {func(string) string { return reported("none") }, "", 0},
		"this one is to act":               {reported, "wazuh-1", 1},
		"the other one is to act":          {reported, "wazuh-2", 0},
	} {
		w := newWorld(t, func(cfg *config.Config) { cfg.Decide.ArmedNode = c.armed })
		w.handle(t, c.line("plan-1"), c.line("plan-2"))
		w.handle(t, c.line("plan-3"))
		if got := w.kinds(t)["other-manager"]; got != c.want {
			t.Errorf("%s: told %d times, want %d", name, got, c.want)
		}
	}
}

func TestOurOwnPlansAreNoOtherManagers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.handle(t, lineOf("1", "100617", 14, "bob"))
	intent, ok := storetest.NextIntent(t, w.store.Store, "prod", escalation.Seal)
	if !ok {
		t.Fatalf("the intent is missing or wrong: %+v", intent)
	}
	storetest.SavePlan(t, w.store.Store, response.Plan{ID: "plan-1", Intent: intent.ID, Cluster: "prod", Action: escalation.Seal})
	w.handle(t, reported("plan-1"), answered("plan-1"), answered(intent.ID), reported(""))
	if kinds := w.kinds(t); kinds["other-manager"] != 0 {
		t.Errorf("events %v", kinds)
	}
}

package pipeline

import (
	"fmt"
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

// sealedLines are the alerts that a seal leads to: the sealer's request, Vault's own words, the sealer's report.
func sealedLines(t *testing.T) []string {
	t.Helper()
	request := strings.NewReplacer(`\"read\"`, `\"update\"`, "secret/data/x", "sys/seal", `["vault"]`, fmt.Sprintf(`["vault",%q,%q]`, alert.GroupOwn, alert.GroupSealer)).
		Replace(lineOf("seal", "100887", 3, "sealer"))
	line := func(decoder, location, data string) string {
		return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:41.000+0000","rule":{"level":12,"description":"d","id":"1","groups":["vault"]},"agent":{"id":"001"},`+
			`"manager":{"name":"m"},"id":"1.%s","full_log":"x","decoder":{"name":%q},"location":%q,"data":%s}`, decoder, decoder, location, data)
	}
	return []string{
		request, line("vault", "/var/log/vault/vault.log", `{"vault_level":"INFO","vault_component":"core","vault_message":"vault is sealed"}`),
		line("vault-seal", "/var/ossec/logs/active-responses.log", `{"vault_seal_level":"SUCCESS","vault_seal_message":"sealed plan=plan-1 node=vault-1 ms=30","vault_seal_plan":"plan-1"}`),
	}
}

// incidentsOf gives the incidents that events name, by the alerts that they are about, and the events about misuse.
func (w *world) incidentsOf(t *testing.T) (incidents map[string]string, misuses []gjson.Result) {
	t.Helper()
	incidents = make(map[string]string)
	for _, body := range w.outbox(t) {
		if e := gjson.Get(body, "custom_vault"); e.Get("event").String() == "intruder" {
			misuses = append(misuses, e)
		} else {
			incidents[e.Get("alert_id").String()] = e.Get("incident").String()
		}
	}
	return incidents, misuses
}

func TestOurOwnSealBelongsToTheIncidentThatCausedIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.handle(t, bobsLines(t)...)
	intent, ok := storetest.NextIntent(t, w.store.Store, "prod", escalation.Seal)
	if !ok {
		t.Fatalf("the intent is missing or wrong: %+v", intent)
	}
	plan := response.Plan{
		ID: "plan-1", Intent: intent.ID, Cluster: "prod", Action: intent.Action, Started: w.clock.now(), Deadline: w.clock.now().Add(time.Minute),
		Detail: `{"ground":` + intent.Detail + `}`,
	}
	storetest.SavePlan(t, w.store.Store, plan)
	caused := w.handle(t, sealedLines(t)...).Decided
	_, misuses := w.incidentsOf(t)
	want := gjson.Get(intent.Detail, "incident").String()
	for _, d := range caused {
		if d.incidentID() != want || want == "" || d.Event != nil { // the events about the response tell it
			t.Errorf("alert %s is of incident %q, want %q; its event: %v", d.Alert.ID, d.incidentID(), want, d.Event)
		}
	}
	if len(caused) != 3 {
		t.Errorf("%d alerts were caused", len(caused))
	}
	for _, body := range w.outbox(t) {
		if gjson.Get(body, "custom_vault.decision.action").String() != "seal" {
			continue
		}
		if planned := gjson.Get(body, "custom_vault.response.plan").String(); planned == "" || planned != gjson.Get(intent.Detail, "plan").String() {
			t.Errorf("the event about the decision does not name the plan: %s", body)
		}
	}
	if len(misuses) != 0 {
		t.Errorf("our own seal is told as somebody else's: %s", misuses)
	}
}

func TestTheSealOfTheManagerThatIsToActAccusesNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) { cfg.Decide.ArmedNode = "wazuh-2" })
	w.handle(t, sealedLines(t)...)
	if _, misuses := w.incidentsOf(t); len(misuses) != 0 || w.kinds(t)["other-manager"] != 0 {
		t.Errorf("told %s, %v", misuses, w.kinds(t))
	}
}

func TestASealThatWeDidNotOrderIsTold(t *testing.T) {
	t.Parallel()
	before := newWorld(t)
	before.notes.since = before.clock.now().Add(time.Hour) // the plan may have been lost with the store
	before.handle(t, sealedLines(t)...)
	if _, misuses := before.incidentsOf(t); len(misuses) != 0 {
		t.Errorf("told of a time that is not remembered: %s", misuses)
	}
	w := newWorld(t)
	w.handle(t, sealedLines(t)[:2]...) // a thief has the token, and not vault-seal
	w.clock.pass(screen.ReportWithin)
	w.handle(t)
	if _, misuses := w.incidentsOf(t); len(misuses) != 1 || misuses[0].Get("intruder.token").String() != "sealer" || misuses[0].Get("alert_id").String() != "1.seal" {
		t.Errorf("told %s", misuses)
	}
}

// Somebody has started vault-seal by the Wazuh API: its report explains the request, and the seal is followed, once.
func TestASealThatVaultSealReportsIsFollowed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.handle(t, append(sealedLines(t)[:2], reported("none"))...)
	w.handle(t, strings.Replace(reported("none"), "SUCCESS", alert.ReportStopped, 1))
	w.clock.pass(screen.ReportWithin)
	w.handle(t)
	if _, misuses := w.incidentsOf(t); len(misuses) != 0 {
		t.Errorf("vault-seal is taken for an intruder: %s", misuses)
	}
	intent, ok := storetest.NextIntent(t, w.store.Store, "prod", escalation.Follow)
	if !ok || gjson.Get(intent.Detail, "incident").String() == "" {
		t.Fatalf("the intent is missing or wrong: %+v", intent)
	}
	storetest.DropIntent(t, w.store.Store, intent.ID)
	if _, again := storetest.NextIntent(t, w.store.Store, "prod", escalation.Follow); again {
		t.Error("it is followed twice")
	}
}

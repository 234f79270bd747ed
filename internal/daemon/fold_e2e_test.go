package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"
)

// answered is the alert about Vault's answer to a read by the job of nightlyLog.
func answered(id, path string, level int) string {
	now := time.Now()
	record := fmt.Sprintf(`{"auth":{"accessor":"a0","display_name":"approle","entity_id":"e-1","metadata":{"role_name":"backup"},`+
		`"policies":["backup"]},"request":{"id":%q,"mount_point":"secret/","mount_type":"kv","operation":"read","path":%q,`+
		`"remote_address":"10.3.0.7"},"time":%q,"type":"response"}`, id, path, now.UTC().Format(time.RFC3339Nano))
	return string(encoded(object{
		"timestamp": now.Format("2006-01-02T15:04:05.000-0700"), "id": id, "location": "l", "manager": object{"name": "m"},
		"rule":  object{"level": level, "id": "100612", "groups": []string{"vault"}},
		"agent": object{"id": "001", "name": "vault-1"}, "decoder": object{"name": "vault-audit"}, "full_log": record,
	})) + "\n"
}

// closingMachine has a daemon whose user may close incidents and teach baselines.
func closingMachine(t *testing.T, publish string) *machine {
	t.Helper()
	m, _ := revokingMachine(t)
	config, err := os.ReadFile(m.path("config.yml"))
	must(t, err)
	m.replace(strings.NewReplacer("[revoke]", "[silence, close]", "{what: all, pace: 5000}", publish).Replace(string(config)) +
		"metrics: {listen: \"unix:" + m.path("metrics") + "\"}\n")
	return m
}

// The job reads the same new folders again after the verdict and a restart.
func TestOnlyTheVerdictBenignTeachesTheBaseline(t *testing.T) {
	t.Parallel()
	for verdict, usual := range map[string]bool{"benign": true, "false": false} {
		t.Run(verdict, func(t *testing.T) {
			t.Parallel()
			m := closingMachine(t, "{what: all, pace: 5000}")
			must(t, os.WriteFile(m.path("audit.log"), []byte(nightlyLog()), 0o600))
			m.start()
			m.prints("scan", "--learn", m.path("audit.log"))
			newTask := func(run string) (incident string, unusual bool) {
				var lines strings.Builder
				const reads = 40
				for i := range reads {
					lines.WriteString(answered(fmt.Sprint(run, i), fmt.Sprintf("secret/data/team%d/key%d", i%10, i), 3))
				}
				m.alerts(lines.String())
				last := fmt.Sprint(run, reads-1)
				incident = m.decided(last).Get("incident").String()
				return incident, strings.Contains(gjson.Get(m.prints("explain", "--json", last), "decision.matched").Raw, "secret-collection")
			}
			incident, unusual := newTask("1.")
			if !unusual {
				t.Fatal("the new task is not unusual")
			}
			m.prints("incident", "close", incident, "--verdict", verdict, "--why", "a new task")
			must(t, m.end())
			m.start()
			if _, unusual := newTask("2."); unusual == usual {
				t.Errorf("after the verdict it is unusual: %t", unusual)
			}
			must(t, m.end())
		})
	}
}

func TestRepeatsStayFoldedOverARestartUntilTheIncidentIsClosedAsAnAttack(t *testing.T) {
	t.Parallel()
	m := closingMachine(t, "{notifications_per_day: 12}")
	m.start()
	m.alerts(answered("1.1", "secret/data/a", 12))
	incident := m.decided("1.1").Get("incident").String()
	must(t, m.end())
	m.start()
	m.alerts(answered("1.2", "secret/data/a", 12) + answered("1.3", "secret/data/a", 14))
	next := func() string {
		return m.event("enriched", func(e gjson.Result) bool { return e.Get("alert_id").String() != "1.1" }).Get("alert_id").String()
	}
	if got := next(); got != "1.3" {
		t.Errorf("alert %s has an event", got)
	}
	m.prints("incident", "close", incident, "--verdict", "true", "--why", "the token is revoked")
	m.alerts(answered("1.4", "secret/data/a", 12))
	m.decided("1.4")
	if _, s := m.status(); s.Budget.PerDay != 12 {
		t.Errorf("the status has %+v", s.Budget)
	}
	for _, want := range []string{`custom_vault_notification_budget{state="allowed"} 12`, "custom_vault_events_folded_total 1"} {
		if !strings.Contains(m.metrics(), want+"\n") {
			t.Errorf("the metrics lack %s", want)
		}
	}
	must(t, m.end())
}

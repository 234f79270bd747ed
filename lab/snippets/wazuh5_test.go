package snippets

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	stories "custom-vault/lab/scenario/recorded"
	"custom-vault/lab/wazuh/engine"
)

func shippedPolicy(t *testing.T) *engine.Policy {
	t.Helper()
	policy, err := engine.LoadPolicy(os.DirFS(repository + "/ossec-snippets/wazuh5"))
	if err != nil {
		t.Fatal(err)
	}
	return policy
}

// alertsOnWazuh5 asks the product for the alert of each line of the engine's file. It is empty where there is none.
func alertsOnWazuh5(t *testing.T, file []byte) []string {
	t.Helper()
	command := exec.Command("go", "run", "./test/classify", "-engine")
	command.Dir, command.Stdin, command.Stderr = repository, bytes.NewReader(file), os.Stderr
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}

// essence is what the daemon takes from an alert of group vault, besides the line itself; empty for any other alert.
func essence(alert string) string {
	if !gjson.Get(alert, `rule.groups.#(=="vault")`).Exists() {
		return ""
	}
	return gjson.Get(alert, `[rule.id,rule.level,rule.frequency,agent.id,location,`+
		`data.vault_level,data.vault_component,data.vault_message,`+
		`data.vault_seal_level,data.vault_seal_message,data.vault_seal_plan,data.vault_seal_node]`).Raw
}

// bothVersions sends the same lines to analysisd and to the engine.
type bothVersions struct {
	session *Session
	policy  *engine.Policy
	at      time.Time
	file    []byte
	sent    []sentLine
}

type sentLine struct {
	name, want string
	taken      bool // by the engine's decoder
}

// bareServerLine is a line whose level analysisd loses unless the agent adds a header. The product needs no header.
var bareServerLine = regexp.MustCompile(`^\d{4}-\S+ \[[A-Z]+\] `)

func (b *bothVersions) send(name, location, log string, after time.Duration) {
	b.at = b.at.Add(after)
	dressed := log
	if bareServerLine.MatchString(log) {
		dressed = "Nov 24 12:00:00 vault-1 vault: " + log
	}
	result, _ := b.session.process(location, dressed, b.at) // what analysisd refuses has no alert
	if strings.Contains(strings.Join(result.Log, ""), "Too many fields") || quotedRecord.MatchString(log) {
		return // analysisd reads only a part of the record, and the product all of it
	}
	line := b.policy.Line(engine.EventOf("1:"+location+":"+log), b.at)
	if line != nil {
		b.file = append(append(b.file, line...), '\n')
	}
	b.sent = append(b.sent, sentLine{fmt.Sprintf("%s: %s %.300s", name, location, log), essence(string(result.Alert)), line != nil})
}

func TestWazuh5GivesTheCasesTheRulesOfAnalysisd(t *testing.T) {
	t.Parallel()
	cases, err := shippedPack(t).Cases()
	if err != nil {
		t.Fatal(err)
	}
	b := &bothVersions{session: managerOf(t, repository+"/ossec-snippets").Session(), policy: shippedPolicy(t), at: noon}
	for _, c := range cases {
		if !strings.Contains(c.Log, `"integration":`) { // on Wazuh 5 our own events do not pass the engine
			b.send(c.Name(), cmp.Or(c.Location, auditFile), c.Log, time.Hour)
		}
	}
	for _, c := range countings() {
		b.at = b.at.Add(time.Hour)
		for _, log := range c.logs(t) {
			b.send(c.name, auditFile, log, c.every)
		}
	}
	alerts := alertsOnWazuh5(t, b.file)
	for _, line := range b.sent {
		got := ""
		if line.taken {
			got, alerts = essence(alerts[0]), alerts[1:]
		}
		if got != line.want {
			t.Errorf("%s\n got %.200s\nwant %.200s", line.name, got, line.want)
		}
	}
	t.Logf("%d lines were compared", len(b.sent))
	if len(b.sent) < 500 {
		t.Error("that is too few")
	}
}

func TestSlowWazuh5GivesTheStoriesTheAlertsOfAnalysisd(t *testing.T) {
	t.Parallel()
	manager, policy := managerOf(t, repository+"/ossec-snippets"), shippedPolicy(t)
	compared := 0
	for _, top := range append([]string{repository + "/lab/scenario/recorded/testdata"}, splitList(*moreLogs)...) {
		truths, _ := filepath.Glob(filepath.Join(top, "*", "truth.json")) // the pattern is valid
		for _, truth := range truths {
			var alerts, events bytes.Buffer
			story := filepath.Dir(truth)
			if err := cmp.Or(stories.Alerts(&alerts, manager.rules, story, false), stories.EngineEvents(&events, policy, story, false)); err != nil {
				t.Fatal(err)
			}
			want, got := essences(strings.Split(alerts.String(), "\n")), essences(alertsOnWazuh5(t, events.Bytes()))
			if len(got) != len(want) {
				t.Errorf("%s: %d alerts, and analysisd has %d", story, len(got), len(want))
				continue
			}
			for i := range want {
				tooManyFields := filepath.Base(story) == "flooded-body-policy" && strings.HasPrefix(want[i], `["100711"`)
				if got[i] != want[i] && !tooManyFields {
					t.Errorf("%s, alert %d: %s, and analysisd has %s", story, i+1, got[i], want[i])
				}
			}
			compared += len(want)
		}
	}
	t.Logf("%d alerts were compared", compared)
	if compared < 500 {
		t.Error("that is too few")
	}
}

func essences(alerts []string) (all []string) {
	for _, alert := range alerts {
		if text := essence(alert); text != "" {
			all = append(all, text)
		}
	}
	return all
}

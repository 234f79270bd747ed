package event

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/test/golden"
)

func bobsAlert() (escalation.Input, escalation.Decision) {
	in := escalation.Input{
		Alert: &alert.Alert{
			ID: "1.2", Node: "m1", Rule: alert.Rule{ID: "100617", Level: 14, Description: " [Vault audit] Critical: ten reads", Techniques: []string{"T1555"}},
			Agent: alert.Agent{ID: "001", Name: "vault-1"}, Kind: alert.KindAudit,
			Record: &alert.Record{
				Type: "response", RequestID: "r1", Operation: "read", Path: "secret/data/x", RemoteAddress: "10.0.0.7",
				HasAuth: true, Time: time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC),
			},
		},
		Identity: identity.Identity{
			Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: "abc",
			Token:    identity.Token{State: identity.StateLive, Metadata: map[string]string{"username": "bob"}},
			Entity:   &identity.Entity{ID: "e-1", Name: "bob", Aliases: []identity.Alias{{Name: "bob", MountType: "userpass"}}},
			Policies: identity.Policies{All: []string{"default", "limited-user"}},
		},
		State: escalation.State{Cluster: "prod"},
	}
	return in, escalation.Decision{Action: escalation.Notify, Wanted: escalation.Seal, Rule: "article-exfiltration",
		Held: []escalation.Held{{Guard: "mode", Reason: "seal is not armed"}}}
}

func TestEnrichedEventSaysWhoDidWhatAndWhatFollows(t *testing.T) {
	in, decision := bobsAlert()
	body, err := Enriched(in, decision, "inc-1").Encode()
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(body, []byte(`{"integration":"custom-vault","custom_vault":{"v":1,"event":"enriched","event_id":"`)) {
		t.Errorf("begins with %.100s", body)
	}
	golden.New(t).Add("do and sentence", gjson.GetBytes(body, "custom_vault.do").Str, gjson.GetBytes(body, "custom_vault.sentence").Str)
	for path, want := range map[string]string{
		"alert_id": "1.2", "agent.id": "001", "cluster": "prod", "incident": "inc-1",
		"actor.name": "bob", "actor.entity.id": "e-1", "actor.accessor": "abc", "actor.rung": "accessor",
		"actor.entity.aliases.0": "bob (userpass)", "actor.policies.all.1": "limited-user",
		"actor.token.metadata.0": "username=bob", "request.path": "secret/data/x", "request.outcome": "done",
		"decision.action": "notify", "decision.wanted": "seal", "decision.held.0": "mode: seal is not armed",
		"level": "14", "mitre.0": "T1555",
	} {
		if got := gjson.GetBytes(body, "custom_vault."+path).String(); got != want {
			t.Errorf("%s = %q, want %q", path, got, want)
		}
	}
}

// The event says what a frequency rule claimed, what was counted, and that this is why nothing is done.
func TestAnEventAboutAClaimThatIsNotTrueSaysSo(t *testing.T) {
	g := golden.New(t)
	for verdict, missing := range map[string]int{"refuted": 0, "incomplete": 7} {
		in, decision := bobsAlert()
		in.Evidence = &escalation.Evidence{Counted: 3, Missing: missing, Claim: escalation.Claim{
			Rule: "100617", Times: 10, Within: time.Minute, What: "requests by one token",
		}}
		decision.Held = []escalation.Held{{Guard: verdict}}
		body, err := Enriched(in, decision, "").Encode()
		if err != nil {
			t.Fatal(err)
		}
		g.Add(verdict, gjson.GetBytes(body, "custom_vault.sentence").String())
		claim := fmt.Sprintf(`{"claimed":10,"counted":3,"missing":%d,"within_s":60,"verdict":%q}`, missing, verdict)
		if got := gjson.GetBytes(body, "custom_vault.claim").Raw; got != claim {
			t.Errorf("%s, want %s", got, claim)
		}
	}
}

func TestTheSentenceOfALoginSaysHowItWent(t *testing.T) {
	g := golden.New(t)
	for name, record := range map[string]alert.Record{
		"unanswered": {Type: "request"}, "done": {Type: "response"}, "failed": {Type: "response", Error: "invalid credentials"},
	} {
		in, _ := bobsAlert()
		record.Operation, record.Path = "update", "auth/userpass/login/bob"
		record.MountClass, record.MountType, record.MountPoint = "auth", "userpass", "auth/userpass/"
		in.Alert.Record = &record
		g.Add(name, accountOf(in, escalation.Decision{Action: escalation.Record}, 3, "").did)
	}
}

func TestTheSentenceOfAnOperationalLineEndsOnce(t *testing.T) {
	in, _ := bobsAlert()
	in.Alert.Record, in.Alert.Rule.Description = nil, "[Vault operational] Critical: Vault has been sealed."
	in.Alert.Operational = &alert.Operational{Message: "vault is sealed"}
	golden.New(t).Add("sealed", Enriched(in, escalation.Decision{Action: escalation.Notify}, "").Sentence)
}

func TestTheSameCauseHasTheSameID(t *testing.T) {
	in, decision := bobsAlert()
	if Enriched(in, decision, "").ID != Enriched(in, escalation.Decision{}, "other").ID {
		t.Error("two events about one alert have two ids")
	}
	if IDOf(KindEnriched, "a", "b") == IDOf(KindEnriched, "a\x00b") {
		t.Log("parts are joined by NUL, which no part can hold")
	}
	if IDOf(KindEnriched, "a") == IDOf(KindResponse, "a") {
		t.Error("two kinds have the same id")
	}
}

func TestTooLongAnEventIsShortenedByWholeFieldsAndSaysSo(t *testing.T) {
	in, decision := bobsAlert()
	long := make([]string, 64)
	for i := range long {
		long[i] = fmt.Sprintf("%02d%s", i, strings.Repeat("\x01", 254)) // each byte becomes six in JSON
	}
	in.Identity.Policies = identity.Policies{All: long, Token: long, Identity: long}
	body, err := Enriched(in, decision, "").Encode()
	if err != nil {
		t.Fatal(err)
	}
	if len(body) > MaxBody || !json.Valid(body) {
		t.Fatalf("%d bytes, valid %v", len(body), json.Valid(body))
	}
	if got := gjson.GetBytes(body, "custom_vault.shortened").String(); !strings.Contains(got, "actor.policies.token") {
		t.Errorf("shortened says %s", got)
	}
	if gjson.GetBytes(body, "custom_vault.sentence").String() == "" || gjson.GetBytes(body, "custom_vault.actor.accessor").String() != "abc" {
		t.Error("what matters most was left out")
	}
}

// An event has at most 200 leaves, an array being one; analysisd keeps 256.
func TestAnEventHasFewLeaves(t *testing.T) {
	e := filled()
	body, err := e.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if n := leaves(gjson.ParseBytes(body)); n > 200 {
		t.Errorf("%d leaves", n)
	}
}

// filled has every part of an event.
func filled() Event {
	in, decision := bobsAlert()
	e := Enriched(in, decision, "inc")
	e.Response = &Response{Plan: "p", Action: "seal", State: "sealed", Nodes: []string{"a: sealed"}}
	e.Gap = &Gap{Source: "alerts", Reason: "gone"}
	e.Intruder = &Intruder{Token: DaemonsToken, Requests: 2, Since: "2026-11-24T14:00:00Z"}
	return e
}

func TestAValueThatWouldBecomeAnArrayKeepsItsType(t *testing.T) {
	in, decision := bobsAlert()
	in.Alert.Record.Path = `["x"]`
	body, err := Enriched(in, decision, "").Encode()
	if err != nil {
		t.Fatal(err)
	}
	if got := gjson.GetBytes(body, "custom_vault.request.path").String(); got != ` ["x"]` {
		t.Errorf("path %q", got)
	}
}

func TestAPathAroundAPolicyIsTold(t *testing.T) {
	in, decision := bobsAlert()
	in.Alert.Record.Path, in.Alert.Record.MountType = "secret/metadata/x/../app/key", "kv"
	e := Enriched(in, decision, "")
	if e.Request.Path != "secret/metadata/app/key" || e.Request.PathChecked != in.Alert.Record.Path {
		t.Errorf("%+v", e.Request)
	}
	if !strings.Contains(e.Sentence, e.Request.Path) || !strings.Contains(e.Sentence, e.Request.PathChecked) {
		t.Error(e.Sentence)
	}
}

func TestTheSentenceShowsWhatHidesItself(t *testing.T) {
	in, decision := bobsAlert()
	in.Alert.Record.Path = "a\x1b[2Jb\u202ec\nd"
	got := Enriched(in, decision, "").Sentence
	if strings.ContainsAny(got, "\x1b\u202e\n") || !strings.Contains(got, `"a\x1b[2Jb\u202ec\nd"`) {
		t.Errorf("%q", got)
	}
}

// Somebody may have given the stolen token more than its own policy. A policy's name may be anything.
func TestAMisuseNamesThePoliciesOfTheToken(t *testing.T) {
	in, _ := bobsAlert()
	in.Alert.Record.Auth.Policies = []string{"default", "x`; reboot", "admin", "wazuh-lookup"}
	e := Misuse(&incident.Incident{Alerts: 1}, DaemonsToken, in.Alert)
	if got := regexp.MustCompile("vault policy read ([^`]*)").FindAllString(e.Do, -1); !slices.Equal(got, []string{
		"vault policy read admin", "vault policy read wazuh-lookup",
	}) {
		t.Error(e.Do)
	}
}

func TestAMisuseSaysWhoseTokenItWasAndWhatToDo(t *testing.T) {
	in, _ := bobsAlert()
	g := golden.New(t)
	opened := time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		token    Credential
		requests int
		last     *alert.Alert
	}{
		{DaemonsToken, 1, in.Alert},
		{SamePolicyToken, 38, in.Alert},
		{SealersToken, 2, nil},
	} {
		e := Misuse(&incident.Incident{ID: "inc", Cluster: "prod", Alerts: c.requests, Opened: opened}, c.token, c.last)
		g.Add(string(c.token), e.Sentence)
		if e.Intruder.Token != c.token || e.Intruder.Requests != c.requests {
			t.Errorf("%s: %+v", e.Sentence, e.Intruder)
		}
		if policy := map[Credential]string{DaemonsToken: "wazuh-lookup", SamePolicyToken: "wazuh-lookup",
			SealersToken: "wazuh-seal"}[c.token]; !strings.Contains(e.Do, "`vault policy read "+policy+"`") {
			t.Errorf("does not say how to see what the thief can do: %s", e.Do)
		}
	}
}

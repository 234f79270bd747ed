package alert

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/wazuh"
)

const oneAlert = `{"timestamp":"2026-11-24T15:39:31.266+0100","rule":{"level":14,"description":"d","id":"100617","frequency":10,"firedtimes":2,` +
	`"mitre":{"id":["T1537"]},"groups":["vault"]},"agent":{"id":"001","name":"vault-1","ip":"10.0.0.7"},"manager":{"name":"m1"},` +
	`"cluster":{"name":"c","node":"n1"},"id":"1795531171.6042217","decoder":{"name":"vault-audit"},` +
	`"data":{"auth":{"accessor":"abc","policies":["default"],"policy_results":{"allowed":"true"},"token_ttl":"3600"},` +
	`"request":{"id":"r1","operation":"read","path":"secret/data/x"},"type":"request","time":"2026-11-24T14:39:31.1Z"},"location":"/var/log/vault_audit.log"}`

func TestParseReadsTheFieldsOfAnAlert(t *testing.T) {
	a, err := Parse([]byte(oneAlert + "\n"))
	if err != nil {
		t.Fatal(err)
	}
	if a.Key != KeyOf([]byte(oneAlert)) {
		t.Error("the key is not that of the line without its newline")
	}
	want := Rule{ID: "100617", Level: 14, Description: "d", Groups: []string{"vault"}, Frequency: 10, Firedtimes: 2, Techniques: []string{"T1537"}}
	if diff := cmp.Diff(want, a.Rule); diff != "" {
		t.Error(diff)
	}
	if !a.Timestamp.Equal(time.Date(2026, 11, 24, 14, 39, 31, 266e6, time.UTC)) {
		t.Errorf("timestamp %s", a.Timestamp)
	}
	if a.Node != "n1" || a.Agent != (Agent{"001", "vault-1", "10.0.0.7"}) || a.Kind != KindAudit {
		t.Errorf("node %q, agent %+v, kind %q", a.Node, a.Agent, a.Kind)
	}
	// Without full_log the record comes from the decoded fields, where every leaf is a string.
	if r := a.Record; !r.Auth.Allowed || r.Auth.TokenTTL != time.Hour || r.Outcome() != Asked {
		t.Errorf("record %+v", r)
	}
}

// analysisd takes any text for an agent's id from whoever may write into its queue.
func TestAnAgentThatWazuhCannotHaveIsNone(t *testing.T) {
	for id, want := range map[string]wazuh.AgentID{
		`"1024"`: "1024", `"000"`: "000", `"0001"`: "", `"abc"`: "", `"001] (evil) any->x:\n"`: "", `""`: "", `["001"]`: "", `{}`: "", `"1234567890"`: "",
	} {
		a, err := Parse([]byte(strings.Replace(oneAlert, `"001"`, id, 1)))
		if err != nil || a.Agent.ID != want || a.Agent.Name != "vault-1" {
			t.Errorf("%s: agent %+v, %v", id, a.Agent, err)
		}
	}
}

func TestAReportOfVaultSeal(t *testing.T) {
	for fields, want := range map[string]Report{
		`"vault_seal_level":"DRILL","vault_seal_message":"would have sealed plan=p-1 node=vault-1 ms=9","vault_seal_plan":"p-1","vault_seal_node":"vault-1"`: {
			Level: ReportDrill, Message: "would have sealed plan=p-1 node=vault-1 ms=9", Plan: "p-1", Node: "vault-1"},
		`"vault_seal_level":"EXPIRING","vault_seal_message":"m","vault_seal_plan":"none","vault_seal_node":"none"`: {Level: ReportExpiring, Message: "m"},
		`"vault_seal_level":"ERROR"`: {Level: "ERROR"},
	} {
		a, err := Parse([]byte(`{"rule":{"id":"1","groups":["vault"]},"decoder":{"name":"vault-seal"},"data":{` + fields + `}}`))
		if err != nil || a.Report == nil || *a.Report != want {
			t.Errorf("%s: %+v, %v", fields, a.Report, err)
		}
	}
}

func TestParseTellsKindsApart(t *testing.T) {
	alertWith := func(groups, decoder, data string) string {
		return `{"rule":{"id":"1","groups":["` + groups + `"]},"decoder":{"name":"` + decoder + `"},"location":"custom-vault","data":` + data + `}`
	}
	for line, want := range map[string]Kind{
		alertWith("vault", "vault-audit", `{"type":"request"}`):                                               KindAudit,
		alertWith("vault", "vault", `{"vault_level":"INFO"}`):                                                 KindOperational,
		alertWith("vault", "vault-seal", `{"vault_seal_level":"SUCCESS"}`):                                    KindReport,
		alertWith("vault_enriched", "json", `{"integration":"custom-vault","custom_vault":{"event_id":"x"}}`): KindOwn,
		alertWith(`vault","vault_unread`, "vault", `{"vault_message":"x"}`):                                   KindUnread,
		alertWith("vault", "syslog", `{}`):                                                                    KindOther,
		// Whoever can write a line that looks like Vault's cannot hide it by calling it an event of ours.
		alertWith("vault", "vault-audit", `{"integration":"custom-vault","type":"request"}`): KindAudit,
		alertWith("vault", "json", `{"integration":"custom-vault"}`):                         KindOther,
	} {
		a, err := Parse([]byte(line))
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if a.Kind != want {
			t.Errorf("%s: kind %q, want %q", line, a.Kind, want)
		}
	}
}

func TestParseRefusesWithItsReason(t *testing.T) {
	for name, c := range map[string]struct {
		line string
		want error
	}{
		"too long":                 {`{"a":"` + strings.Repeat("x", MaxLine) + `"}`, ErrTooLong},
		"deep":                     {`{"a":` + strings.Repeat("[", MaxLine-5), ErrNotJSON},
		"cut":                      {oneAlert[:300], ErrNotJSON},
		"an array":                 {`[]`, ErrNotJSON},
		"empty":                    {``, ErrNotJSON},
		"no rule":                  {`{"data":{}}`, ErrNoRule},
		"rule a string":            {`{"rule":"x"}`, ErrNoRule},
		"other group":              {`{"rule":{"groups":["vaulted","Vault"]}}`, ErrNotVault},
		"imitation by rule 100655": {`{"rule":{"groups":["vault_forged"]},"location":"custom-vault","data":{"integration":"custom-vault"}}`, ErrNotVault},
		// A manager whose rules are older than the daemon does not tell imitations apart.
		"imitation from a file":  {`{"rule":{"groups":["vault_enriched"]},"location":"/var/log/syslog","data":{"integration":"custom-vault"}}`, ErrNotVault},
		"somebody else's events": {`{"rule":{"groups":["vault_enriched"]},"location":"custom-vault","data":{"integration":"virustotal"}}`, ErrNotVault},
	} {
		if _, err := Parse([]byte(c.line)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// analysisd turns a string that begins with "[" and parses as JSON into an array, so an attacker chooses the type.
func TestParseTakesArraysWhereStringsAreExpected(t *testing.T) {
	line := strings.Replace(oneAlert, `"path":"secret/data/x"`, `"path":["a",{"b":[1]}]`, 1)
	a, err := Parse([]byte(line))
	if err != nil {
		t.Fatal(err)
	}
	if a.Record.Path != `["a",{"b":[1]}]` {
		t.Errorf("path %q", a.Record.Path)
	}
}

// Whoever makes a token names the keys of its metadata: analysisd nests a key by its dots, in each alert about what the
// token does.
func TestAnAlertMayBeAsDeepAsAKeyHasDots(t *testing.T) {
	const dots = 30_000
	deep := strings.Repeat(`{"a":`, dots) + `"x"` + strings.Repeat("}", dots)
	for name, line := range map[string]string{
		"with full_log":    strings.Replace(oneAlert, `"data":{`, `"full_log":"{\"auth\":{\"accessor\":\"abc\"},\"type\":\"request\"}","data":{"meta":`+deep+`,`, 1),
		"without full_log": strings.Replace(oneAlert, `"auth":{"accessor"`, `"auth":{"metadata":{"x":`+deep+`},"accessor"`, 1),
	} {
		a, err := Parse([]byte(line))
		if err != nil || a.Record.Auth.Accessor != "abc" || a.Record.Type != "request" {
			t.Errorf("%s: %+v, %v", name, a, err)
		}
	}
}

func TestCutRecordIsMarked(t *testing.T) {
	line := strings.Replace(oneAlert, `"location"`, `"full_log":"[vault audit] {\"auth\":{\"accessor\":\"ab[vault audit] {\"","location"`, 1)
	a, err := Parse([]byte(line))
	if err != nil {
		t.Fatal(err)
	}
	if !a.Record.Cut || a.Record.Auth.Accessor != "abc" {
		t.Errorf("cut %v, accessor %q: want the decoded fields", a.Record.Cut, a.Record.Auth.Accessor)
	}
}

// Members are found by name wherever they stand, in whatever spelling, and however many there are: of equal names the
// first counts, as it does for gjson.
func TestMembersAreFoundAmongAnyNumber(t *testing.T) {
	for _, junk := range []int{0, maxMembers - 3, maxMembers, 3 * maxMembers} {
		var doc strings.Builder
		doc.WriteString("{")
		for i := range junk {
			fmt.Fprintf(&doc, `"junk%d":{"id":"wrong"},`, i)
		}
		doc.WriteString(`"\u0069d":"first","id":"second","n":{"id":"inner"}}`)
		v := gjson.Parse(doc.String())
		o := objectOf(value(v.Raw))
		for _, name := range []string{"id", "n", "none", "junk0"} {
			if got, want := o.get(name), v.Get(name); string(got) != want.Raw {
				t.Errorf("%d members more: %s is %q, for gjson %q", junk, name, got, want.Raw)
			}
		}
	}
	for _, none := range []string{"", "null", "3", `"id"`, `["id"]`, `[{"id":1}]`} {
		if got := objectOf(value(none)).get("id"); got.exists() {
			t.Errorf("%s has a member: %q", none, got)
		}
	}
}

// Alerts wait for a better answer to who it was, and suspects for their judgement, by the thousand.
func TestAnAlertKeepsNothingOfItsLine(t *testing.T) {
	const alerts, size = 64, 1 << 20
	long := strings.Replace(oneAlert, `"location"`, `"full_log":"{\"auth\":{\"accessor\":\"abc\",\"metadata\":{\"k\":\"v\"}},\"request\":{\"data\":\"`+
		strings.Repeat("x", size)+`\"}}","location"`, 1)
	kept := make([]*Alert, alerts)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for i := range kept {
		a, err := Parse([]byte(long))
		if err != nil {
			t.Fatal(err)
		}
		kept[i] = a
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	if grown := int64(after.HeapAlloc) - int64(before.HeapAlloc); grown > alerts*size/4 {
		t.Errorf("%d alerts of 1 MiB keep %d bytes", alerts, grown)
	}
	runtime.KeepAlive(kept)
}

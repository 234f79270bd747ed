package pipeline

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
)

// knownDecoys has the id of a decoy for each logged token.
type knownDecoys map[string]string

func (k knownDecoys) Match(_ string, r *alert.Record) (*alert.Decoy, bool) {
	if k[r.ClientToken] == "" {
		return nil, false
	}
	return &alert.Decoy{ID: k[r.ClientToken], Place: "place of " + k[r.ClientToken]}, r.Path == "test"
}

func (k knownDecoys) Rehash(context.Context, string) { k["new-hash"] = "a" }

// auditLine is an alert of level 3 with a response record, of which members are the rest.
func auditLine(name, members string) string {
	record := fmt.Sprintf(`{%s,"time":"2026-11-24T14:39:39Z","type":"response"}`, members)
	return strings.Replace(lineOf(name, "100612", 3, "x"), quoted(recordOf(name, "x", "response")), quoted(record), 1)
}

func invalidTokenLine(name, token, path, address string) string {
	return auditLine(name, fmt.Sprintf(`"error":"permission denied; invalid token","request":{"id":%q,"client_token":%q,`+
		`"operation":"read","path":%q,"remote_address":%q}`, name, token, path, address))
}

func newDecoyWorld(t *testing.T, rules string) *world {
	t.Helper()
	w := newWorld(t, func(c *config.Config) { c.Decide.Rules = config.RuleSets{rules} })
	w.deps.Resolver = confirmsRecords{}
	w.deps.Decoys = knownDecoys{"hash-a": "a", "hash-b": "b"}
	return w
}

func TestEachDecoyPagesOnceWithItsOwnIncidentAndNeverResponds(t *testing.T) {
	t.Parallel()
	for _, rules := range []string{"default", "article"} {
		w := newDecoyWorld(t, rules)
		var lines []string
		for i := range 90 { // among other dead tokens from the same addresses
			token := []string{"dead", "hash-a", "hash-b"}[i%3]
			lines = append(lines, invalidTokenLine(fmt.Sprint(i), token, "secret/data/x", fmt.Sprint("198.51.100.", i%2)))
		}
		result := w.handle(t, lines...)
		pages := make(map[string]int)
		for _, d := range result.Decided {
			used := d.Alert.UsedDecoy()
			if used == nil {
				continue
			}
			n := d.Incident
			if n.Subject != incident.DecoySubject(used.ID) || n.Actor != used.Place || n.Type != incident.DecoyUsed || n.Severity != incident.High {
				t.Fatalf("%s: %+v", rules, n)
			}
			if d.Event != nil && d.Event.Calls() && !d.Event.Budgeted(d.Decision) {
				pages[n.ID]++
			}
		}
		for id, n := range pages {
			if n > 2 { // a rule about the address may add one
				t.Errorf("%s: %d pages for %s", rules, n, id)
			}
		}
		if len(pages) != 2 || result.Intents > 0 {
			t.Errorf("%s: pages %v, %d responses", rules, pages, result.Intents)
		}
	}
}

func TestADecoyInARequestWithAValidTokenAccusesThatIdentity(t *testing.T) {
	t.Parallel()
	line := auditLine("1", `"auth":{"accessor":"x","entity_id":"bob"},"request":{"id":"1","client_token":"hash-a","path":"auth/none/login"}`)
	d := newDecoyWorld(t, "default").handle(t, line).Decided[0]
	if d.Incident.Subject != "entity:bob" || d.Decision.Rule != escalation.DecoyRule || d.Decision.Wanted != escalation.Notify {
		t.Errorf("%+v, %+v", d.Incident, d.Decision)
	}
}

func TestOurOwnTestOfADecoyIsNotDecided(t *testing.T) {
	t.Parallel()
	if result := newDecoyWorld(t, "default").handle(t, invalidTokenLine("1", "hash-a", "test", "10.0.0.1")); len(result.Decided) > 0 {
		t.Errorf("%+v", result.Decided[0].Decision)
	}
}

func enablingLine(name, device string) string {
	return auditLine(name, `"auth":{"accessor":"x"},"request":{"operation":"update","mount_type":"system","path":"sys/audit/`+device+`"}`)
}

func TestTheRecordAfterAnEnabledAuditDeviceMeetsTheNewHashes(t *testing.T) {
	t.Parallel()
	result := newDecoyWorld(t, "default").handle(t, enablingLine("1", "file"), invalidTokenLine("2", "new-hash", "x", "198.51.100.1"))
	if result.Decided[1].Alert.UsedDecoy() == nil {
		t.Error("the decoy is not recognised")
	}
}

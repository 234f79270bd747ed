package pipeline

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/respond/response"
)

// alertAbout is an alert of level 3 about an audit record.
func alertAbout(name, record string) string {
	return strings.Replace(lineOf(name, "100611", 3, "x"), quoted(recordOf(name, "x", "response")), quoted(strings.TrimSpace(record)), 1)
}

func (w *world) offspringOf(t *testing.T, name, record string) []response.Offspring {
	t.Helper()
	return w.handle(t, alertAbout(name, record)).Decided[0].offspring()
}

// Vault 2.0.1 wrote the records, for batch tokens of two hours: by a maker with an entity and by one without, in each of
// five ways, plain and wrapped. After the maker's revocation only those of create-orphan, no_parent and the role with
// orphan still worked.
func TestABatchTokenIsNotedUnlessItSurelyDiesWithItsMaker(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/batch-tokens.audit.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	const child, plain, wrapped = 0, 2 * time.Hour, 768 * time.Hour
	lives := []time.Duration{
		child, child, plain, wrapped, plain, wrapped, plain, wrapped, child, wrapped, // create, create-orphan, no_parent, the two roles
		child, child, plain, wrapped, plain, wrapped, plain, wrapped, plain, wrapped, // without an entity nothing tells the roles apart
	}
	w, records := newWorld(t), strings.Split(strings.TrimSpace(string(text)), "\n")
	for i, want := range lives {
		var got time.Duration
		for _, made := range w.offspringOf(t, fmt.Sprint(i), records[i]) {
			if made.Parent == "" || made.Child == "" || made.Address != "127.0.0.1" || (made.Entity != "") != (i < len(lives)/2) {
				t.Errorf("record %d: %+v", i, made)
			}
			if !made.Expires.IsZero() {
				got = made.Expires.Sub(made.At)
			}
		}
		if got != want {
			t.Errorf("record %d: a batch orphan for %s, want %s", i, got, want)
		}
	}
	for name, data := range map[string]string{"a flag as text": `"no_parent":"hmac-sha256:01"`, "an alias": `"entity_alias":"hmac-sha256:01"`} {
		if made := w.offspringOf(t, name, strings.Replace(records[8], `"data":{`, `"data":{`+data+",", 1)); len(made) != 1 {
			t.Errorf("%s: %+v", name, made)
		}
	}
}

func TestWhatABatchTokenGetsIsNotedUnderItsEntity(t *testing.T) {
	t.Parallel()
	made := newWorld(t).offspringOf(t, "1", `{"auth":{"entity_id":"bob","policies":["p"],"token_type":"batch"},"type":"response",`+
		`"request":{"id":"r","operation":"read","path":"db/creds/x"},"response":{"secret":{"lease_id":"db/creds/x/1"}},"time":"2026-11-24T14:39:39Z"}`)
	if len(made) != 1 || made[0].Entity != "bob" || made[0].Parent != "" || !made[0].Lease {
		t.Errorf("%+v", made)
	}
}

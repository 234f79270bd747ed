package pipeline

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
)

// alertAbout is an alert of level 3 about an audit record.
func alertAbout(name, record string) string {
	return strings.Replace(lineOf(name, "100611", 3, "x"), quoted(recordOf(name, "x", "response")), quoted(strings.TrimSpace(record)), 1)
}

func (w *world) edgesOf(t *testing.T, name, record string) []lineage.Edge {
	t.Helper()
	edges, _ := lineage.Read("prod", w.handle(t, alertAbout(name, record)).Decided[0].Alert)
	return edges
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
		for _, made := range w.edgesOf(t, fmt.Sprint(i), records[i]) {
			if made.Parent == "" || made.Child == "" || made.Address != "127.0.0.1" || (made.ParentEntity != "") != (i < len(lives)/2) {
				t.Errorf("record %d: %+v", i, made)
			}
			if made.Kind == lineage.Batch && made.Bond != lineage.BondChild {
				got = made.Expires.Sub(made.At)
			}
		}
		if got != want {
			t.Errorf("record %d: a batch orphan for %s, want %s", i, got, want)
		}
	}
	for name, data := range map[string]string{
		"a flag as text": `"no_parent":"hmac-sha256:01"`, "an alias": `"entity_alias":"hmac-sha256:01"`,
	} {
		made := w.edgesOf(t, name, strings.Replace(records[8], `"data":{`, `"data":{`+data+",", 1))
		if len(made) != 1 || made[0].Bond == lineage.BondChild {
			t.Errorf("%s: %+v", name, made)
		}
	}
}

func TestWhatABatchTokenGetsIsNotedUnderItsEntity(t *testing.T) {
	t.Parallel()
	made := newWorld(t).edgesOf(t, "1", `{"auth":{"entity_id":"bob","policies":["p"],"token_type":"batch"},"type":"response",`+
		`"request":{"id":"r","operation":"read","path":"db/creds/x"},"response":{"secret":{"lease_id":"db/creds/x/1"}},`+
		`"time":"2026-11-24T14:39:39Z"}`)
	if len(made) != 1 || made[0].ParentEntity != "bob" || made[0].Parent != "" || made[0].Kind != lineage.Lease {
		t.Errorf("%+v", made)
	}
}

// A broker has made tokens for others, some of them in the batch of the alert.
func TestAnApprovalShowsHowManyTokensWouldGo(t *testing.T) {
	t.Parallel()
	w := newWorld(t, allActs(t, config.ModeApprove, config.ModeApprove, config.ModeApprove))
	w.deps.Resolver = entities{w.vault}
	makes := func(parent, entity, child string) string {
		return strings.Replace(alertAbout(child, fmt.Sprintf(`{"auth":{"accessor":%q,"entity_id":%q},"type":"response",`+
			`"time":"2026-11-24T14:39:30Z",`+
			`"request":{"id":%q,"operation":"update","path":"auth/token/create-orphan"},"response":{"auth":{"accessor":%[3]q}}}`,
			parent, entity, child)), "100611", "100601", 1)
	}
	w.handle(t, makes("eve.1", "eve", "a"), makes("eve.2", "eve", "b"), makes("bob.1", "bob", "c"))
	w.handle(t, makes("a", "", "d"), readAt("1", "eve.1", 40))
	waiting, err := w.store.WaitingApprovals(t.Context())
	if err != nil || len(waiting) != 3 {
		t.Fatal(waiting, err)
	}
	for _, a := range waiting {
		want := map[escalation.Action]int{escalation.Revoke: 2, escalation.Disable: 3}[a.Proposal.Action]
		message, err := a.Event("")
		told := gjson.GetBytes(message.Body, "custom_vault.approval.made").Int()
		if err != nil || a.Proposal.Made != want || a.Trigger.Made != want || told != int64(want) {
			t.Errorf("%s: %d tokens, the event tells %d, want %d: %v", a.Proposal.Action, a.Proposal.Made, told, want, err)
		}
		fewer := a.Proposal
		if fewer.Made = 0; (fewer.Hash() == a.Proposal.Hash()) != (want == 0) {
			t.Errorf("%s: the hash does not go by the count", a.Proposal.Action)
		}
		if text := a.Entry(a.Asked).Text; !strings.Contains(text, a.Proposal.Act()+":") {
			t.Errorf("the ledger says: %s", text)
		}
	}
}

func TestOnlyARenewalHandsOutATokenThatIsNotNew(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for path, want := range map[string]int{"auth/token/renew-accessor": 0, "auth/token/create/renewable-ci": 1} {
		record := fmt.Sprintf(`{"type":"response","time":%q,"auth":{"accessor":"maker"},"request":{"id":"r","operation":"update","path":%q},`+
			`"response":{"auth":{"accessor":"other"}}}`, w.clock.now().Format(time.RFC3339), path)
		if made := w.edgesOf(t, fmt.Sprint(want), record); len(made) != want {
			t.Errorf("%s: %+v", path, made)
		}
	}
}

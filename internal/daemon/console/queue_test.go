package console

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func TestAClosedIncidentIsInTheQueueWhileItsApprovalIsPending(t *testing.T) {
	t.Parallel()
	ann, _ := filled(t, 5)
	closed, now := idOf(3), time.Now()
	isClosed := func(row []string) bool { return row[0] == closed }
	if slices.ContainsFunc(ann.queue(), isClosed) {
		t.Fatal("it is listed without an approval")
	}
	for _, token := range []string{"1.1", "1.2"} {
		a := approval.New(ann.w.target, response.Trigger{
			Decision: escalation.Decision{Wanted: escalation.Seal, Asks: escalation.Seal, Rule: "r"}, AlertID: token, Subject: "entity:" + token,
			Incident: closed, Evidence: response.Evidence{Alerted: now},
		}, twoPeople, now)
		must(t, ann.w.store.Commit(t.Context(), store.Commit{At: now, Approvals: []approval.Approval{a}}))
	}
	rows := ann.queue()
	if !slices.Equal(rows[0], []string{closed, "closed", "approval"}) || slices.ContainsFunc(rows[1:], isClosed) {
		t.Errorf("rows %q, want %s first and once", rows, closed)
	}
	for _, row := range queueRow.FindAllStringSubmatch(ann.ok(ann.get("/?severity=medium")), -1) {
		if isClosed(row[1:]) {
			t.Error("it ignores the filter")
		}
	}
}

func TestAPageSaysWhenTheHaltIsUnknown(t *testing.T) {
	t.Parallel()
	ann, _ := filled(t, 0)
	if strings.Contains(ann.ok(ann.get("/ledger")), "data-unknown") {
		t.Error("the state is unknown without a cause")
	}
	w := ann.w
	loop := w.deps.Config.Store.Dir + "/loop"
	must(t, os.Symlink(loop, loop))
	w.deps.Config.Decide.HaltFile = loop + "/halt"
	w.reload(w.Memory)
	if !strings.Contains(ann.ok(ann.get("/ledger")), "data-unknown") {
		t.Error("the halt file cannot be checked, and the page does not say so")
	}
}

var cutOff = regexp.MustCompile(`data-cut-off="(\d+)"`)

func TestASealListsTheIdentitiesOfTheLastHour(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), config.ConsolePerson{Name: "ann", May: []access.Right{access.Seal}, Approve: "seal"})
	now := time.Now()
	w.deps.Learner.ChangeBaselines(now, func(b *baseline.Baselines) []baseline.Row {
		for _, use := range []struct {
			cluster, name string
			ago           time.Duration
		}{{"prod", "payments", 59 * time.Minute}, {"prod", "backup", 61 * time.Minute}, {"test", "builder", time.Minute}} {
			record := &alert.Record{Time: now.Add(-use.ago), HasAuth: true, Auth: alert.Auth{DisplayName: use.name}}
			b.ReferenceFor(use.cluster, "entity:"+use.name, record, endpoint.Request{}, baseline.Origin{})
		}
		return nil
	})
	ann := w.invited("ann")
	for _, path := range []string{"/act/seal?cluster=prod", "/act/approve?of=" + w.ask("1.1").ID} {
		page := ann.ok(ann.get(path))
		total := cutOff.FindStringSubmatch(page)
		if total == nil || total[1] != "1" || !strings.Contains(page, "payments") || strings.Contains(page, "backup") {
			t.Errorf("%s:\n%s", path, page)
		}
	}
}

func TestEveryLayerAnswersAnErrorAsJSONOnRequest(t *testing.T) {
	t.Parallel()
	ann, _ := filled(t, 0)
	stranger, tool := ann.w.browser(), ann.w.withToken(access.Read)
	for _, client := range []*browser{ann, stranger, tool} {
		client.header.Del("X-Console")
		client.header.Set("Accept", "application/json")
	}
	codeOf := func(client *browser, method, path string) string {
		return gjson.Get(client.do(method, path, "").Body.String(), "code").Str
	}
	for _, c := range []struct {
		client             *browser
		method, path, want string
	}{
		{stranger, "GET", "/api/v1/status", "unauthenticated"},
		{stranger, "GET", "/incidents", "unauthenticated"},
		{ann, "POST", "/triage", "forbidden"},
		{tool, "POST", "/api/v1/halt", "forbidden"},
		{tool, "GET", "/api/v1/incidents/inc-none", "not-found"},
		{tool, "GET", "/api/v1/queue?severity=none", "rejected"},
	} {
		if got := codeOf(c.client, c.method, c.path); got != c.want {
			t.Errorf("%s %s: code %q, want %q", c.method, c.path, got, c.want)
		}
	}
	for range 3 * burst {
		if codeOf(stranger, "GET", "/api/v1/status") == "rate-limited" {
			return
		}
	}
	t.Error("the rate limit has no code")
}

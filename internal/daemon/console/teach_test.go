package console

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/test/golden"
)

const openIncident = "inc-0123456789ab"

// countingLearner counts the changes of the baselines that teach them. Any verdict is a change, since it can correct an earlier one.
type countingLearner struct {
	service.Learner
	changes *atomic.Int64
}

func (l countingLearner) ChangeBaselines(now time.Time, change func(*baseline.Baselines) []baseline.Row) []store.Memory {
	probe := baseline.New()
	_ = probe.Restore(baseline.Row{Cluster: "prod", Subject: "entity:e", Profile: []byte(`{"v":1}`)})
	for _, row := range change(probe) {
		if gjson.GetBytes(row.Profile, "verdicts.0.outcome").Str == string(baseline.Benign) {
			l.changes.Add(1)
		}
	}
	return l.Learner.ChangeBaselines(now, change)
}

// withOpenIncident returns a world with one incident, a person who may close it, and the count of changes of the baselines.
func withOpenIncident(t *testing.T) (*world, *browser, *atomic.Int64) {
	t.Helper()
	w := newWorld(t, folder(t), config.ConsolePerson{Name: "ann", May: []access.Right{access.Close}})
	changes := new(atomic.Int64)
	w.deps.Learner = countingLearner{w.deps.Learner, changes}
	w.reload(new(Memory))
	now := time.Now()
	must(t, w.store.Commit(t.Context(), store.Commit{At: now, Incidents: []incident.Incident{{
		ID: openIncident, Cluster: "prod", Subject: "entity:e", Name: "backup", Opened: now, Last: now, Alerts: 1, Highest: escalation.Notify,
	}}}))
	return w, w.invited("ann"), changes
}

func TestTeachingIsOffByDefault(t *testing.T) {
	t.Parallel()
	w, ann, changes := withOpenIncident(t)
	if page := ann.ok(ann.get("/incidents/" + openIncident + "/close")); !strings.Contains(page, `name="learn" value="1">`) {
		t.Errorf("the box is missing, or ticked: %s", page)
	}
	ann.ok(ann.post("/incidents/"+openIncident+"/close", url.Values{"verdict": {"benign"}, "why": {"a drill"}}))
	if closed := w.entries(ledger.Closed); len(closed) != 1 || changes.Load() != 0 {
		t.Errorf("%d verdicts, %d changes of the baselines", len(closed), changes.Load())
	}
}

func TestTeachingNeedsThePasskey(t *testing.T) {
	t.Parallel()
	w, ann, changes := withOpenIncident(t)
	answer := ann.ok(ann.post("/incidents/"+openIncident+"/close", url.Values{"verdict": {"benign"}, "why": {`a "new" job`}, "learn": {"1"}}))
	if page := ann.ok(ann.get(gjson.Get(answer, "location").Str)); !strings.Contains(page, `value="a &#34;new&#34; job"`) {
		t.Errorf("the reason has to be typed again: %s", page)
	}
	if code := ann.post("/act/teach", ann.read("teach", openIncident)).Code; code != http.StatusForbidden {
		t.Errorf("without a signature: status %d", code)
	}
	if entries := w.entries(ledger.Closed); len(entries) > 0 || changes.Load() > 0 {
		t.Fatalf("without a signature: %d verdicts, %d changes of the baselines", len(entries), changes.Load())
	}
	ann.ok(ann.post("/act/teach", ann.signed("teach", openIncident)))
	entries := w.entries(ledger.Asserted, ledger.Closed)
	if len(entries) != 2 || entries[1].Outcome != string(incident.Benign) || changes.Load() != 1 {
		t.Errorf("%d changes of the baselines, and the ledger has %+v", changes.Load(), entries)
	}
}

func TestAClosedIncidentCanGetAnotherVerdict(t *testing.T) {
	t.Parallel()
	w, ann, _ := withOpenIncident(t)
	ann.ok(ann.post("/act/teach", ann.signed("teach", openIncident)))
	golden.CheckLines(t, "the button", ann.ok(ann.get("/incidents/"+openIncident)), `href="/incidents/`+openIncident+`/close"`)
	ann.ok(ann.post("/incidents/"+openIncident+"/close", url.Values{"verdict": {"true"}, "why": {"not ours"}, "learn": {"1"}}))
	if entries := w.entries(ledger.Closed); len(entries) != 2 || entries[1].Outcome != string(incident.Attack) {
		t.Errorf("%+v", entries)
	}
}

func TestTheStatusPageShowsMissingSignals(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), config.ConsolePerson{Name: "ann"})
	lacks := new(coverage.Meter).Lacks(coverage.Site{Cluster: "prod", DaysLearned: 2})
	w.deps.Status = func(context.Context) service.Status { return service.Status{Coverage: lacks} }
	w.reload(new(Memory))
	ann := w.invited("ann")
	page := ann.ok(ann.get("/status"))
	for _, want := range []string{lacks[0].Evidence, lacks[0].Cost, lacks[0].Command} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

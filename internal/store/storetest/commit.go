package storetest

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// dated are alerts with one timestamp.
func dated(at time.Time, keys ...alert.Key) (alerts []*alert.Alert) {
	for _, k := range keys {
		alerts = append(alerts, &alert.Alert{Key: k, Timestamp: at})
	}
	return alerts
}

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

func keyOf(text string) alert.Key { return sha256.Sum256([]byte(text)) }

// Parts is how many parts commitOf has.
const Parts = 7

// CommitOf is a commit with one of everything, all of it named after id.
func CommitOf(id string) store.Commit {
	return store.Commit{
		At:        now,
		Bookmarks: map[string]string{"alerts": "mark-" + id},
		Alerts:    []store.Alert{{Key: keyOf(id), AlertID: id, At: now, Source: "alerts", Outcome: "decided", Incident: "inc-" + id}},
		Incidents: []incident.Incident{{ID: "inc-" + id, Cluster: "prod", Subject: "entity:" + id, Opened: now, Last: now, Alerts: 1, Highest: escalation.Watch}},
		Events:    []event.Message{{Destination: event.Analysisd, EventID: "event-" + id, Body: []byte(`{"id":"` + id + `"}`)}},
		Intents:   []response.Intent{{ID: "int-" + id, Cluster: "cluster-" + id, Action: escalation.Seal, Severity: 14, Created: now, Detail: "{}"}},
		Approvals: []approval.Approval{{
			ID: "apr-" + id, Proposal: response.Proposal{Cluster: "cluster-" + id, Action: escalation.Seal, AlertKey: keyOf(id).String()},
			State: approval.Denied, Asked: now, Deadline: now, Ended: now,
		}},
		Suspects: []store.Suspect{{Key: keyOf("suspect-" + id), Until: now, Alert: "{}"}},
		Memories: []store.Memory{{Kind: "findings", Cluster: "prod", Subject: "entity:" + id, Last: now, Detail: "{}"}},
		Edges:    []lineage.Edge{{Cluster: "prod", Parent: id, Child: "child-of-" + id, Kind: lineage.Token, At: now}},
		Uses:     []lineage.Use{{Cluster: "prod", Credential: id, Address: "10.0.0.7", At: now}},
	}
}

// Kept tells which parts of CommitOf(id) are in the store.
func Kept(t *testing.T, s DB, id string) []string {
	t.Helper()
	ctx := t.Context()
	var there []string
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	mark, _, err := s.Bookmark(ctx, "alerts")
	must(err)
	if mark == "mark-"+id {
		there = append(there, "bookmark")
	}
	known, err := s.Known(ctx, dated(now, keyOf(id)))
	must(err)
	if known[keyOf(id)] {
		there = append(there, "alert")
	}
	last, err := s.LastIncident(ctx, "prod", "entity:"+id)
	must(err)
	if last != nil {
		there = append(there, "incident")
	}
	suspect := keyOf("suspect-" + id)
	for part, row := range map[string]struct {
		where string
		key   any
	}{
		"event": {"outbox WHERE event_id", "event-" + id}, "intent": {"intents WHERE id", "int-" + id},
		"approval": {"approvals WHERE id", "apr-" + id}, "suspect": {"suspects WHERE key", suspect[:]},
	} {
		var n int
		must(s.SQL.QueryRowContext(ctx, `SELECT COUNT(*) FROM `+row.where+`=$1`, row.key).Scan(&n))
		if n > 0 {
			there = append(there, part)
		}
	}
	return there
}

func testACommitIsThereWhole(t *testing.T, open Open) {
	s := open(t)
	if err := s.Commit(t.Context(), CommitOf("a")); err != nil {
		t.Fatal(err)
	}
	if got := Kept(t, s, "a"); len(got) != Parts {
		t.Errorf("kept %v", got)
	}
	if other, err := s.LastIncident(t.Context(), "staging", "entity:a"); err != nil || other != nil {
		t.Errorf("incident of another cluster: %+v, %v", other, err)
	}
}

// A batch in doubt is committed again: what is there already stays as it is, down to an event that was sent and an
// intent that was planned.
func testTheSameCommitAgainChangesNothing(t *testing.T, open Open) {
	s := open(t)
	ctx := t.Context()
	if err := s.Commit(ctx, CommitOf("a")); err != nil {
		t.Fatal(err)
	}
	if err := s.Outbox(event.Analysisd).MarkSent(ctx, []string{"event-a"}, now, now.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	DropIntent(t, s.Store, "int-a")
	if err := s.Commit(ctx, CommitOf("a")); err != nil {
		t.Fatal(err)
	}
	if due, err := s.Outbox(event.Analysisd).Due(ctx, now, 10); err != nil || len(due) != 0 {
		t.Errorf("due again: %v, %v", due, err)
	}
	if intent, ok := NextIntent(t, s.Store, "prod", escalation.Seal); ok {
		t.Errorf("waits again: %+v", intent)
	}
}

// Two processes may both find that a line is new. The first one to keep it has decided about it.
func testAnAlertThatSomebodyHasTakenLeadsToNothingMore(t *testing.T, open Open) {
	s := open(t)
	ctx := t.Context()
	if err := s.Commit(ctx, store.Commit{At: now, Alerts: []store.Alert{{Key: keyOf("a"), Decision: "first"}}}); err != nil {
		t.Fatal(err)
	}
	late := store.Commit{
		At: now, Bookmarks: map[string]string{"alerts": "behind both"},
		Alerts:   []store.Alert{{Key: keyOf("a"), Decision: "second"}, {Key: keyOf("b")}},
		Events:   []event.Message{{Destination: event.Analysisd, EventID: "of a", Alert: keyOf("a"), Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "of-b", Alert: keyOf("b"), Body: []byte("{}")}, {Destination: event.Analysisd, EventID: "of-none", Body: []byte("{}")}},
		Intents:  []response.Intent{{ID: "of a", Alert: keyOf("a"), Cluster: "prod", Action: escalation.Seal}, {ID: "of-b", Alert: keyOf("b"), Cluster: "staging", Action: escalation.Seal}},
		Suspects: []store.Suspect{{Key: keyOf("a")}, {Key: keyOf("b")}},
	}
	for range 2 { // the second time nothing is new
		if err := s.Commit(ctx, late); err != nil {
			t.Fatal(err)
		}
		if got := Ask(t, s.SQL, `SELECT decision FROM alerts ORDER BY decision`); !slices.Equal(got, []string{"", "first"}) {
			t.Errorf("decisions %q", got)
		}
		if got := DueIDs(t, s, now, 10); got != "of-b of-none" {
			t.Errorf("events %s", got)
		}
		if intents, err := s.WaitingIntents(ctx); err != nil || len(intents) != 1 || intents[0].Cluster != "staging" {
			t.Errorf("intents %v, %v", intents, err)
		}
		if waiting, err := s.Suspects(ctx); err != nil || len(waiting) != 1 {
			t.Errorf("suspects %v, %v", waiting, err)
		}
	}
}

func testAnEndedContextCommitsNothing(t *testing.T, open Open) {
	s := open(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.Commit(ctx, CommitOf("a")); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v", err)
	}
	if got := Kept(t, s, "a"); got != nil {
		t.Errorf("kept %v", got)
	}
}

func testAnIncidentIsUpdatedAndTheLatestOneReturned(t *testing.T, open Open) {
	s := open(t)
	old := incident.Incident{ID: "inc-1", Cluster: "prod", Subject: "entity:bob", Name: "bob", Opened: now, Last: now, Alerts: 1, Highest: escalation.Watch, Rule: "notable"}
	grown := old
	grown.Last, grown.Alerts, grown.Highest, grown.Rule = now.Add(time.Minute), 2, escalation.Seal, "article-exfiltration"
	later := old
	later.ID, later.Opened, later.Last = "inc-2", now.Add(3*time.Hour), now.Add(3*time.Hour)
	for _, n := range []incident.Incident{old, later, grown} {
		if err := s.Commit(t.Context(), store.Commit{Incidents: []incident.Incident{n}}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := s.LastIncident(t.Context(), "prod", "entity:bob")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&later, got); diff != "" {
		t.Error(diff)
	}
	if _, err := s.SQL.ExecContext(t.Context(), `DELETE FROM incidents WHERE id='inc-2'`); err != nil {
		t.Fatal(err)
	}
	if got, err = s.LastIncident(t.Context(), "prod", "entity:bob"); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&grown, got); diff != "" {
		t.Error(diff)
	}
}

func testSuspectsWaitUntilTheyAreSettled(t *testing.T, open Open) {
	s := open(t)
	later := store.Suspect{Key: keyOf("later"), Until: now.Add(time.Minute), Alert: `{"ID":"2"}`}
	first := store.Suspect{Key: keyOf("first"), Until: now, Alert: `{"ID":"1"}`}
	for _, c := range []store.Commit{{Suspects: []store.Suspect{later, first}}, {Suspects: []store.Suspect{first}}} { // one comes again
		if err := s.Commit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = s.Reopen(t)
	for _, want := range [][]store.Suspect{{first, later}, {later}, nil} {
		got, err := s.Suspects(t.Context())
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%v\n%s", err, diff)
		}
		if len(want) > 0 {
			if err := s.Commit(t.Context(), store.Commit{Settled: []alert.Key{want[0].Key}}); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func Ask(t *testing.T, db *sql.DB, query string) []string {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var all []string
	for rows.Next() {
		var text string
		if err := rows.Scan(&text); err != nil {
			t.Fatal(err)
		}
		all = append(all, text)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}

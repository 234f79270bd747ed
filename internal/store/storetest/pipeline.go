package storetest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// PipelineStore is the part of a store that the pipeline relies on.
type PipelineStore interface {
	Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error)
	LastIncidents(ctx context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error)
	GraveIncident(ctx context.Context, cluster string, since time.Time) (*incident.Incident, error)
	PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error)
	SealingPlan(ctx context.Context, cluster string, from, to time.Time) (plan response.Plan, ok bool, err error)
	Fates(ctx context.Context, intents []string) (map[string]observe.Fate, error)
	Issued(ctx context.Context, plan string) (bool, error)
	lineage.Source
	Questions(ctx context.Context, cluster string, since time.Time) ([]escalation.Question, error)
	Silences(ctx context.Context, now time.Time) ([]escalation.Silence, error)
	Commit(ctx context.Context, c store.Commit) error
	Bookmark(ctx context.Context, source string) (cursor string, ok bool, err error)
}

// RunPipeline runs the part of the suite that needs only a PipelineStore. Run includes it.
func RunPipeline(t *testing.T, open func(*testing.T) PipelineStore) {
	for _, test := range []func(*testing.T, PipelineStore){
		testAStaleCopyTakesNothingFromAnIncident,
		testKnownTellsHandledAlertsHoweverManyAreAsked,
		testBookmarksAreOnePerSource,
		testTheNextBatchSeesWhatACommitLedTo,
		testTheFirstCommitOfAnAlertWins,
		testEachSubjectHasItsLatestIncident,
		testTheCredentialGraphIsKept,
		testTheGraveIncidentIsTheLatestThatPeopleWereToldOf,
	} {
		t.Run(nameOf(test), func(t *testing.T) {
			t.Parallel()
			test(t, open(t))
		})
	}
}

func commit(t *testing.T, s PipelineStore, c store.Commit) {
	t.Helper()
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func testTheNextBatchSeesWhatACommitLedTo(t *testing.T, s PipelineStore) {
	ctx := t.Context()
	for range 2 { // a commit in doubt is repeated
		commit(t, s, CommitOf("a"))
	}
	for id, want := range map[string]bool{"a": true, "b": false} {
		fates, err := s.Fates(ctx, []string{"int-" + id})
		if fate := fates["int-"+id]; err != nil || fate != map[bool]observe.Fate{true: observe.Open, false: observe.Void}[want] {
			t.Errorf("%s is %s: %v", id, fate, err)
		}
		state, err1 := s.PlanState(ctx, "cluster-"+id, escalation.Seal, now)
		issued, err2 := s.Issued(ctx, "int-"+id)
		asked, err3 := s.Questions(ctx, "cluster-"+id, now)
		if err := errors.Join(err1, err2, err3); err != nil || state != (store.PlanState{Waiting: want}) || issued != want || (len(asked) == 1) != want {
			t.Errorf("%s: %+v, issued %t, asked %v: %v", id, state, issued, asked, err)
		}
	}
	if asked, err := s.Questions(ctx, "cluster-a", now.Add(time.Second)); len(asked) > 0 || err != nil {
		t.Errorf("an old denial still counts: %v, %v", asked, err)
	}
	if plan, ok, err := s.SealingPlan(ctx, "cluster-a", now.Add(-time.Hour), now.Add(time.Hour)); ok || err != nil {
		t.Errorf("an intent is taken for a plan: %+v, %v", plan, err)
	}
}

func testTheFirstCommitOfAnAlertWins(t *testing.T, s PipelineStore) {
	c := store.Commit{At: now, Alerts: []store.Alert{{Key: keyOf("a")}}}
	commit(t, s, c)
	c.Intents = []response.Intent{{ID: "second", Alert: keyOf("a"), Cluster: "prod", Action: escalation.Seal}}
	commit(t, s, c)
	if issued, err := s.Issued(t.Context(), "second"); issued || err != nil {
		t.Errorf("the second decision has its intent: %v", err)
	}
}

func testEachSubjectHasItsLatestIncident(t *testing.T, s PipelineStore) {
	var c store.Commit
	var subjects []string
	for i := range 70 {
		subject := fmt.Sprint("entity:", i)
		if subjects = append(subjects, subject); i%2 == 0 {
			continue
		}
		c.Incidents = append(c.Incidents,
			incident.Incident{ID: "latest " + subject, Cluster: "prod", Subject: subject, Last: now},
			incident.Incident{ID: "earlier " + subject, Cluster: "prod", Subject: subject, Last: now.Add(-time.Hour)},
			incident.Incident{ID: "elsewhere " + subject, Cluster: "staging", Subject: subject, Last: now.Add(time.Hour)})
	}
	commit(t, s, c)
	last, err := s.LastIncidents(t.Context(), "prod", subjects)
	if err != nil || len(last) != len(subjects)/2 {
		t.Fatalf("%d incidents, %v", len(last), err)
	}
	for subject, n := range last {
		if n.ID != "latest "+subject {
			t.Errorf("%s: %+v", subject, n)
		}
	}
}

func testTheGraveIncidentIsTheLatestThatPeopleWereToldOf(t *testing.T, s PipelineStore) {
	for i, highest := range []escalation.Action{escalation.Seal, escalation.Notify, escalation.Watch} {
		n := incident.Incident{ID: highest.String(), Cluster: "prod", Opened: now, Last: now.Add(time.Duration(i) * time.Minute), Highest: highest}
		commit(t, s, store.Commit{Incidents: []incident.Incident{n}})
	}
	if n, err := s.GraveIncident(t.Context(), "prod", now); n == nil || n.ID != "notify" {
		t.Errorf("%+v, %v", n, err)
	}
	if n, err := s.GraveIncident(t.Context(), "prod", now.Add(2*time.Minute)); n != nil || err != nil {
		t.Errorf("since later: %+v, %v", n, err)
	}
}

// Whichever copy of an incident is kept last, the row knows what each of them knew.
func testAStaleCopyTakesNothingFromAnIncident(t *testing.T, s PipelineStore) {
	for low := escalation.Record; low <= escalation.Seal; low++ {
		for high := low; high <= escalation.Seal; high++ {
			id := low.String() + " " + high.String()
			stale := incident.Incident{ID: id, Cluster: "prod", Subject: id, Name: "?", Opened: now, Last: now, Alerts: 1, Highest: low, Rule: "low"}
			grown := incident.Incident{ID: id, Cluster: "prod", Subject: id, Name: "bob", Opened: now, Last: now.Add(time.Minute), Alerts: 3, Highest: high, Rule: "high"}
			if low == high {
				grown.Rule = stale.Rule
			}
			for i, order := range [][]incident.Incident{{stale, grown}, {grown, stale}} {
				id := fmt.Sprint(id, i)
				grown.ID, grown.Subject = id, id
				for _, copied := range order {
					copied.ID, copied.Subject = id, id
					if err := s.Commit(t.Context(), store.Commit{Incidents: []incident.Incident{copied}}); err != nil {
						t.Fatal(err)
					}
				}
				got, err := s.LastIncidents(t.Context(), "prod", []string{id})
				if diff := cmp.Diff(&grown, got[id]); diff != "" || err != nil {
					t.Errorf("%s: %v\n%s", id, err, diff)
				}
			}
		}
	}
}

func testKnownTellsHandledAlertsHoweverManyAreAsked(t *testing.T, s PipelineStore) {
	var keys []alert.Key
	var c store.Commit
	for i := range 97 {
		key := keyOf(string(rune('a' + i)))
		keys = append(keys, key)
		switch i % 4 {
		case 0:
			c.Alerts = append(c.Alerts, store.Alert{Key: key, At: now})
		case 2:
			c.Routine = append(c.Routine, store.Routine{Key: key, At: now})
		}
	}
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	for n := range len(keys) + 1 {
		known, err := s.Known(t.Context(), dated(now, keys[:n]...))
		if err != nil {
			t.Fatal(err)
		}
		if want := (n + 1) / 2; len(known) != want {
			t.Fatalf("of %d keys %d are known, want %d", n, len(known), want)
		}
		for i, key := range keys[:n] {
			if known[key] != (i%2 == 0) {
				t.Fatalf("key %d of %d: known %t", i, n, known[key])
			}
		}
	}
}

func testBookmarksAreOnePerSource(t *testing.T, s PipelineStore) {
	ctx := t.Context()
	if mark, ok, err := s.Bookmark(ctx, "alerts"); mark != "" || ok || err != nil {
		t.Errorf("before the first: %q, %t, %v", mark, ok, err)
	}
	for _, c := range []store.Commit{
		{Bookmarks: map[string]string{"alerts": "1"}}, {Bookmarks: map[string]string{"journal": "j"}}, {Bookmarks: map[string]string{"alerts": "2"}},
	} {
		if err := s.Commit(ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	for source, want := range map[string]string{"alerts": "2", "journal": "j"} {
		if mark, ok, err := s.Bookmark(ctx, source); mark != want || !ok || err != nil {
			t.Errorf("%s: %q, %t, %v", source, mark, ok, err)
		}
	}
}

func testTheCredentialGraphIsKept(t *testing.T, s PipelineStore) {
	made := []lineage.Edge{
		{
			Cluster: "prod", Parent: "a", ParentEntity: "bob", Child: "b", Kind: lineage.Batch, Address: "10.0.0.7", At: now,
			Expires: now.Add(time.Hour), Detail: lineage.Detail{Bond: lineage.BondOrphan, Policies: []string{"p"}, Request: "r"},
		},
		{Cluster: "prod", Parent: "b", Child: "c", Kind: lineage.Token, At: now.Add(time.Second)},
		{Cluster: "prod", Parent: "b", Child: "database/creds/x/1", Kind: lineage.Lease, At: now.Add(2 * time.Second)},
	}
	elsewhere := lineage.Edge{Cluster: "staging", Parent: "a", Child: "c", Kind: lineage.Token, At: now}
	use := func(address string, after time.Duration) lineage.Use {
		return lineage.Use{Cluster: "prod", Credential: "a", Address: address, At: now.Add(after)}
	}
	for _, after := range []time.Duration{time.Minute, 0, time.Hour} { // lines come twice, and out of order
		commit(t, s, store.Commit{At: now, Edges: append(made, elsewhere), Uses: []lineage.Use{use("y", after+time.Second), use("x", after)}})
	}
	both := []string{"b", "a"}
	for _, c := range []struct {
		query lineage.Query
		want  []lineage.Edge
	}{
		{lineage.Query{Limit: 9}, nil},
		{lineage.Query{Parents: []string{"z"}, Limit: 9}, nil},
		{lineage.Query{Parents: []string{"a"}, Limit: 9}, made[:1]},
		{lineage.Query{Parents: both, Limit: 9}, made},
		{lineage.Query{Parents: both, Limit: 2}, made[1:]},
		{lineage.Query{Parents: both, Since: now.Add(2 * time.Second), Limit: 9}, made[2:]},
		{lineage.Query{Entity: "bob", Limit: 9}, made[:1]},
		{lineage.Query{Entity: "bob", Parents: both, Limit: 9}, made},
	} {
		c.query.Cluster = "prod"
		got, err := s.EdgesFrom(t.Context(), c.query)
		if diff := cmp.Diff(c.want, got, cmpopts.EquateEmpty()); err != nil || diff != "" {
			t.Errorf("%+v: %v, -want +got:\n%s", c.query, err, diff)
		}
	}
	makers, err := s.EdgesTo(t.Context(), "prod", []string{"c", "b", "z"})
	if diff := cmp.Diff(made[:2], makers); err != nil || diff != "" {
		t.Errorf("makers: %v, -want +got:\n%s", err, diff)
	}
	uses, err := s.UsesOf(t.Context(), "prod", both)
	if diff := cmp.Diff([]lineage.Use{use("x", 0), use("y", time.Second)}, uses); err != nil || diff != "" {
		t.Errorf("uses: %v, -want +got:\n%s", err, diff)
	}
}

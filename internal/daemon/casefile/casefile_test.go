package casefile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/keptstory"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// folder is one that a store accepts.
func folder(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	must(t, os.Mkdir(dir, 0o700))
	return dir
}

// kept is a store with alerts in it.
func kept(t *testing.T, alerts []byte) (dir string, from *store.Reader) {
	t.Helper()
	dir = folder(t)
	must(t, keptstory.Keep(t.Context(), dir, alerts, "testdata/rules.yml"))
	return dir, look(t, dir)
}

func look(t *testing.T, dir string) *store.Reader {
	t.Helper()
	from, err := sqlite.OpenReader(dir)
	must(t, err)
	t.Cleanup(func() { _ = from.Close() })
	return from
}

// stolen is the story of an AppRole's token that somebody else uses, too.
func stolen(t *testing.T) []byte {
	t.Helper()
	alerts, err := keptstory.Read("../../pipeline/replay/testdata/stolen-approle.json.gz")
	must(t, err)
	return alerts
}

var now = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

func TestAnAlertAsAnalystsSeeIt(t *testing.T) {
	t.Parallel()
	_, from := kept(t, stolen(t))
	whole, err := Read(t.Context(), from, "last", now)
	must(t, err)
	one, err := readAlert(t.Context(), from, whole.Alert, now)
	must(t, err)
	if one.ID != whole.ID || one.Alert != whole.Alert || one.Requests.All != 1 || one.Actor.Name != "svc-fraud" || len(one.Next) == 0 {
		t.Errorf("%+v", one)
	}
	if _, err := readAlert(t.Context(), from, "1.1", now); !errors.Is(err, ErrNone) {
		t.Errorf("error %v", err)
	}
}

func TestIncidentsAreFound(t *testing.T) {
	t.Parallel()
	_, from := kept(t, stolen(t))
	all, err := List(t.Context(), from, Wanted{})
	must(t, err)
	if len(all.Incidents) == 0 {
		t.Fatal("there is none")
	}
	id := all.Incidents[0].ID
	for _, c := range []struct {
		words []string
		found bool
	}{
		{[]string{"SVC-fraud"}, true}, {[]string{"secret/data/fraud/oauth"}, true}, {[]string{"198.51.100.61", "app-fraud"}, true},
		{[]string{id}, true}, {[]string{"svc-fraud", "nowhere"}, false}, {[]string{"%"}, false},
	} {
		got, err := List(t.Context(), from, Wanted{Words: c.words})
		must(t, err)
		if found := len(got.Incidents) > 0; found != c.found {
			t.Errorf("%q: %+v", c.words, got)
		}
	}
	grave, err := List(t.Context(), from, Wanted{Least: escalation.Seal})
	must(t, err)
	if len(grave.Incidents) > 0 || grave.Lesser != len(all.Incidents) {
		t.Errorf("%+v", grave)
	}
	late, err := List(t.Context(), from, Wanted{Since: now})
	must(t, err)
	if len(late.Incidents) > 0 {
		t.Errorf("%+v", late)
	}
	if _, err := Read(t.Context(), from, "inc-none", now); !errors.Is(err, ErrNone) {
		t.Errorf("error %v", err)
	}
	if _, err := Read(t.Context(), from, id[:7], now); err != nil {
		t.Errorf("the beginning of an id: %v", err)
	}
}

// The ledger is kept for years, the alerts are not.
func TestAnIncidentOfWhichOnlyTheLedgerIsLeft(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	at := now.AddDate(-1, 0, 0)
	must(t, s.Record(t.Context(),
		ledger.Entry{Kind: ledger.Decided, At: at, Text: "Decided to seal Vault cluster prod: mallory read secret/a", Cluster: "prod", Incident: "inc-old", Subject: "entity:e", Action: "seal"},
		ledger.Entry{Kind: ledger.Proved, At: at.Add(time.Minute), Text: "Each node has said itself that it is sealed", Cluster: "prod", Incident: "inc-old", Subject: "entity:e", Action: "seal", Act: "plan-1", Ends: true},
	))
	must(t, s.Close())
	n, err := Read(t.Context(), look(t, dir), "inc-old", now)
	must(t, err)
	if n.Cluster != "prod" || n.Asked != escalation.Seal {
		t.Errorf("cluster %q, asked for %s", n.Cluster, n.Asked)
	}
	if n.View.Status != incident.StatusContained || n.View.Severity != incident.Critical || n.View.Summary == "" {
		t.Errorf("%+v", n.View)
	}
	text := fmt.Sprint(n.Done, n.Next)
	for _, want := range []string{"Each node has said itself that it is sealed", "enrich texts sealed-by-us"} {
		if !strings.Contains(text, want) {
			t.Errorf("it does not say %q:\n%s", want, text)
		}
	}
}

// An attacker can make thousands of alerts that say nothing. The one that counts is shown all the same.
func TestAFloodHidesNothing(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	commit := store.Commit{At: now, Incidents: []incident.Incident{{ID: "inc-1", Cluster: "prod", Subject: "entity:e", Name: "e", Opened: now, Last: now, Alerts: 100, Highest: escalation.Notify, Rule: "r"}}}
	for i := range 100 {
		wanted := "record"
		if i == 70 {
			wanted = "notify"
		}
		a := store.Alert{AlertID: fmt.Sprint(i), At: now.Add(time.Duration(i) * time.Second), Outcome: "decided", Incident: "inc-1", Decision: fmt.Sprintf(`{"action":%q,"wanted":%[1]q,"rule":"r"}`, wanted), Identity: "{}"}
		a.Key[0] = byte(i)
		commit.Alerts = append(commit.Alerts, a)
	}
	must(t, s.Commit(t.Context(), commit))
	must(t, s.Close())
	got, err := look(t, dir).AlertsOf(t.Context(), "inc-1", 3)
	must(t, err)
	var ids []string
	for _, a := range got {
		ids = append(ids, a.AlertID)
	}
	if strings.Join(ids, " ") != "0 1 70" {
		t.Errorf("of 100 alerts there are %v", ids)
	}
}

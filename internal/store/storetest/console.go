package storetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

func testAnInvitationIsUsedOnceAndInTime(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	made := func(id string, kind access.CredentialKind, expires time.Time) []access.Credential {
		return []access.Credential{{V: 1, ID: id, Kind: kind, Account: access.Account{Method: access.ByPasskey, ID: "ann"}, Expires: expires}}
	}
	for i, step := range []struct {
		after  time.Duration
		remove []string
		add    []access.Credential
		want   error
	}{
		{0, nil, made("first", access.Invitation, now.Add(time.Hour)), nil},
		{0, nil, made("second", access.Invitation, now.Add(time.Hour)), nil},
		{0, []string{"first"}, made("key", access.Passkey, time.Time{}), nil},
		{0, []string{"first"}, made("again", access.Passkey, time.Time{}), store.ErrNoCredential},
		{0, []string{"second"}, made("key", access.Passkey, time.Time{}), store.ErrCredentials},
		{time.Hour, []string{"second"}, made("late", access.Passkey, time.Time{}), store.ErrNoCredential},
	} {
		entry := ledger.Entry{Kind: ledger.Credentialed, At: now.Add(step.after)}
		if err := s.ChangeCredentials(ctx, step.remove, step.add, entry); !errors.Is(err, step.want) {
			t.Errorf("step %d: %v, want %v", i, err, step.want)
		}
	}
	used := made("key", access.Passkey, time.Time{})
	used[0].Used = now.UTC()
	if err := errors.Join(s.UpdateCredential(ctx, used[0]), s.UpdateCredential(ctx, made("gone", access.Passkey, time.Time{})[0])); err != nil {
		t.Fatal(err)
	}
	for account, want := range map[string][]access.Credential{"": used, "passkey:ann": used, "passkey:bob": {}} {
		got, err := s.Credentials(ctx, account, now.Add(time.Hour))
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("of %q: %v\n%s", account, err, diff)
		}
	}
	_, inTime := s.Credential(ctx, "second", now)
	if _, late := s.Credential(ctx, "second", now.Add(time.Hour)); inTime != nil || !errors.Is(late, store.ErrNoCredential) {
		t.Errorf("in time: %v; late: %v", inTime, late)
	}
	if got := Ask(t, s.SQL, `SELECT kind FROM ledger`); len(got) != 3 {
		t.Errorf("the ledger has %v", got)
	}
}

func testPagesOfIncidentsMissNoneAndRepeatNone(t *testing.T, open Open) {
	s, commit := open(t), store.Commit{At: now}
	for i := range 12 { // two at a time
		id := fmt.Sprintf("inc-%02d", i)
		opened := now.Add(time.Duration(i/2) * time.Minute)
		commit.Incidents = append(commit.Incidents, incident.Incident{
			ID: id, Cluster: "prod", Subject: fmt.Sprint("entity:", i%3), Name: fmt.Sprint("name-", i%4), Opened: opened, Last: opened,
			Highest: escalation.Action(i % 6),
		})
		commit.Alerts = append(commit.Alerts, store.Alert{Key: keyOf(id), At: now, Incident: id, Address: fmt.Sprint("192.0.2.", i%5)})
	}
	for _, verdict := range []string{"false", "true"} { // the last one counts
		commit.Entries = append(commit.Entries, ledger.Entry{Kind: ledger.Closed, At: now, Incident: "inc-05", Outcome: verdict})
	}
	if err := s.Commit(t.Context(), commit); err != nil {
		t.Fatal(err)
	}
	for want, f := range map[string]store.IncidentFilter{
		"11 10 09 08 07 06 05 04 03 02 01 00": {},
		"11 10 05 04":                         {Least: escalation.Disable},
		"11 10 04":                            {Least: escalation.Disable, Verdicts: []incident.Verdict{""}},
		"05":                                  {Verdicts: []incident.Verdict{incident.Attack}},
		"11 08 05 02":                         {Cluster: "prod", Subject: "entity:2"},
		"09 05":                               {Name: "name-1", Least: escalation.Notify},
		"10 05 00":                            {Address: "192.0.2.0"},
		"10 00":                               {Address: "192.0.2.0", Verdicts: []incident.Verdict{""}},
	} {
		var got []string
		for f.Limit = 1; len(got) < 20; {
			page, err := s.Browse(t.Context(), f)
			if err != nil {
				t.Fatal(err)
			}
			if len(page) == 0 {
				break
			}
			got, f.Before, f.BeforeID = append(got, page[0].ID[4:]), page[0].Opened, page[0].ID
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%v, want %s", got, want)
		}
	}
}

func testTalliesFollowTheLedger(t *testing.T, open Open) {
	s := open(t)
	asked := func(incident, action, rule, outcome string, held ...string) ledger.Entry {
		return ledger.Entry{Kind: ledger.Decided, At: now, Incident: incident, Action: action, By: rule, Outcome: outcome, Held: held}
	}
	closed := func(incident, verdict string) ledger.Entry {
		return ledger.Entry{Kind: ledger.Closed, At: now, Incident: incident, Outcome: verdict}
	}
	err := s.Commit(t.Context(), store.Commit{At: now, Incidents: []incident.Incident{{ID: "a"}, {ID: "b"}, {ID: "c"}}, Entries: []ledger.Entry{
		asked("a", "revoke", "rule r", "held", "mode", "stale"), asked("a", "revoke", "rule s", "held", "mode", "no-responder"),
		asked("a", "revoke", "rule r", "held", "mode", "cooldown"), asked("a", "seal", "rule r", "held", "mode", "corroboration"),
		closed("a", "true"), closed("a", "false"),
		closed("b", "false"), asked("b", "revoke", "rule s", "held", "mode"),
		asked("c", "revoke", "rule s", ""), asked("c", "seal", "alice", ""), asked("", "seal", "rule r", ""),
	}})
	tallies, unread := s.Tallies(t.Context(), now)
	wrong, unlisted := s.Tallied(t.Context(), store.Tally{Day: now, Action: escalation.Revoke, Fate: store.AskUnarmed, Verdict: "false"}, 5)
	later, unknown := s.Tallies(t.Context(), now.Add(24*time.Hour))
	if err := errors.Join(err, unread, unlisted, unknown); err != nil || len(wrong) != 2 || len(later) > 0 {
		t.Fatal(err, wrong, later)
	}
	var got []string
	for _, n := range tallies {
		got = append(got, fmt.Sprintf("%s %s %d %q: %d", n.Action, n.Rule, n.Fate, n.Verdict, n.N))
	}
	slices.Sort(got)
	if diff := cmp.Diff([]string{`revoke s 2 "false": 2`, `revoke s 3 "": 1`, `seal r 1 "false": 1`}, got); diff != "" {
		t.Error(diff)
	}
}

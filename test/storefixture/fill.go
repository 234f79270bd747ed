package main

import (
	"context"
	"crypto/sha256"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
)

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// fill leaves rows in every table and in every state: what a daemon leaves that is killed in the middle of a response.
func fill(ctx context.Context, s *store.Store) error {
	for _, id := range []string{"waiting", "planned", "ended", "dropped"} {
		if err := s.Commit(ctx, commitOf(id)); err != nil {
			return err
		}
	}
	for _, step := range []func() error{
		func() error { return s.Commit(ctx, store.Commit{At: now, Bookmarks: bookmarks}) },
		func() error { return begin(ctx, s, "planned") },
		func() error { return end(ctx, s, "ended") },
		func() error {
			return s.SaveGoals(ctx, response.Change{At: now, Dropped: []response.Dropped{{Intent: "int-dropped", Reason: "the halt file exists"}}})
		},
		func() error {
			return s.Outbox(event.Analysisd).MarkSent(ctx, []string{"event-planned", "event-ended"}, now, now.Add(time.Minute))
		},
		func() error { return s.Commit(ctx, store.Commit{At: now, Seen: []string{"event-ended"}}) },
		func() error { return s.Outbox(event.Analysisd).MarkLost(ctx, "event-dropped", event.LossUnseen) },
		func() error {
			return s.KeepFaults(ctx, []store.Fault{{Code: "response-incomplete", Of: "prod", Text: "not every node is sealed", Since: now}})
		},
		func() error {
			return s.AddSilence(ctx, escalation.Silence{ID: "sil-1", Subject: "entity:waiting", Begin: now, Until: now.Add(time.Hour)}, ledger.Entry{Kind: ledger.Silenced, At: now, Text: "silenced"})
		},
		func() error {
			s.Route([]event.Route{{To: "chat"}})
			told := event.Message{Destination: event.Analysisd, EventID: "event-told", Body: []byte(`{"a":1}`), About: event.About{Incident: "inc-waiting"}}
			return s.Commit(ctx, store.Commit{At: now, Events: []event.Message{told}})
		},
		func() error {
			hold := response.Hold{Plan: "plan-disabled", Cluster: "prod", Entity: "e-1", Until: now.Add(time.Hour), Changed: "2026-11-24T14:00:00Z"}
			return s.SaveGoals(ctx, response.Change{At: now, Holds: []response.Hold{hold}})
		},
		func() error {
			return s.Record(ctx, ledger.Entry{Kind: ledger.Decided, At: now, By: "rule r", Action: "seal", Incident: "inc-ended", Text: "decided"})
		},
		func() error {
			token := access.Credential{V: access.CredentialVersion, ID: "c-1", Kind: access.Token, Created: now}
			return s.ChangeCredentials(ctx, nil, []access.Credential{token}, ledger.Entry{Kind: ledger.Credentialed, At: now, Text: "issued"})
		},
		func() error {
			return s.KeepSeals(ctx, sealwatch.Seal{Cluster: "prod", Witness: sealwatch.Nodes, At: now})
		},
		func() error { return s.Commit(ctx, usageOf("folded")) },
		func() error { return s.FoldUsage(ctx, usage.DefaultMaxRows) },
		func() error { return s.Commit(ctx, usageOf("in the journal")) },
		func() error { return s.SaveDecoys(ctx, []decoy.Decoy{decoy.New(decoy.Token, decoy.Seed{})}) },
		func() error { return s.Commit(ctx, store.Commit{At: now, Fingerprints: fingerprints}) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

var bookmarks = map[string]string{
	"alerts":  `{"source":"alerts","newest":"2026/Nov/ossec-alerts-24.json","files":[{"name":"2026/Nov/ossec-alerts-24.json","dev":66,"ino":77,"off":9,"head":"9-00000000000000ab","tail":"9-00000000000000ab"}]}`,
	"journal": `{"source":"journal","files":[{"name":"2026112414.jsonl","dev":66,"ino":78,"off":0,"head":"0-0000000000000000","tail":"0-0000000000000000"}]}`,
}

// commitOf has one of everything, all of it named after id.
func commitOf(id string) store.Commit {
	return store.Commit{
		At:        now,
		Alerts:    []store.Alert{{Key: sha256.Sum256([]byte(id)), AlertID: id, At: now, Source: "alerts", Outcome: "decided", Incident: "inc-" + id, Address: "192.0.2.1"}},
		Routine:   []store.Routine{{Key: sha256.Sum256([]byte("routine-" + id)), At: now, Subject: "entity:other", Brief: []byte{3}}},
		Incidents: []incident.Incident{{ID: "inc-" + id, Cluster: "prod", Subject: "entity:" + id, Opened: now, Last: now, Alerts: 1, Highest: escalation.Watch}},
		Events:    []event.Message{{Destination: event.Analysisd, EventID: "event-" + id, Body: []byte(`{"id":"` + id + `"}`)}},
		Intents:   []response.Intent{{ID: "int-" + id, Cluster: "cluster-" + id, Action: escalation.Seal, Severity: 14, Created: now, Detail: "{}"}},
		Approvals: []approval.Approval{{ID: "apr-" + id, Proposal: response.Proposal{Cluster: "cluster-" + id, Action: escalation.Seal}, State: approval.Waiting, Asked: now, Deadline: now}},
		Suspects:  []store.Suspect{{Key: sha256.Sum256([]byte("suspect-" + id)), Until: now, Alert: "{}"}},
		Waits:     []store.Wait{{Key: sha256.Sum256([]byte(id)), Awaits: "proof", Since: now, Detail: "{}"}},
		Edges:     []lineage.Edge{{Cluster: "prod", Parent: id, Child: "child-of-" + id, Kind: lineage.Token, At: now}},
		Uses:      []lineage.Use{{Cluster: "prod", Credential: id, Address: "10.0.0.7", At: now}},
		Memories:  []store.Memory{{Kind: "findings", Cluster: "prod", Subject: "entity:" + id, Last: now, Detail: "{}"}},
	}
}

var fingerprints = store.Fingerprints{
	Secrets:   []fingerprint.Sighting{{Cluster: "prod", Secret: "secret/db", At: now, Values: []fingerprint.Value{{Field: "key", Print: 1}}}},
	Tokens:    []fingerprint.Token{{Cluster: "prod", Print: 2, Credential: "waiting", Seen: now}},
	Rekeyings: []fingerprint.Rekeying{{Cluster: "prod", At: now}},
}

// usageOf has one read of a secret.
func usageOf(id string) store.Commit {
	read := usage.Event{
		Key: sha256.Sum256([]byte(id)), Cluster: "prod", At: now, Actor: usage.Actor{Subject: "entity:reader", Name: "reader"},
		Access: usage.Access{Op: usage.OpRead, Path: "secret/db"},
	}
	return store.Commit{At: now, Usage: []usage.Event{read}}
}

func planOf(id string) response.Plan {
	return response.Plan{ID: "plan-" + id, Intent: "int-" + id, Cluster: "cluster-" + id, Action: escalation.Seal,
		State: response.PlanRunning, Started: now, Deadline: now.Add(time.Minute), Detail: "{}"}
}

// begin begins the plan of an intent.
func begin(ctx context.Context, s *store.Store, id string) error {
	ev := event.Message{Destination: event.Analysisd, EventID: "begun-" + id, Body: []byte(`{"a":1}`)}
	return s.SaveGoals(ctx, response.Change{At: now, Plans: []response.Plan{planOf(id)}, Events: []event.Message{ev}})
}

// end begins the plan of an intent, and ends it.
func end(ctx context.Context, s *store.Store, id string) error {
	if err := begin(ctx, s, id); err != nil {
		return err
	}
	plan := planOf(id)
	plan.State, plan.Ended = "closed", now.Add(time.Second)
	return s.SaveGoals(ctx, response.Change{At: plan.Ended, Plans: []response.Plan{plan}})
}

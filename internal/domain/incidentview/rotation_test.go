package incidentview

import (
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/usage"
)

var stolenAt = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

func versionWith(password fingerprint.Fingerprint, writer string, after time.Duration) fingerprint.Version {
	return fingerprint.Version{
		At: stolenAt.Add(after), Seen: stolenAt.Add(after), Current: true, Writer: writer,
		Values: []fingerprint.Value{{Field: "password", Print: password}, {Field: "user", Print: 99}},
	}
}

// theftOfDB is an incident in which secret/db was read with the password 1. Another secret has the same user.
func theftOfDB(later ...fingerprint.Version) Facts {
	record := &alert.Record{
		Type: "response", Time: stolenAt, Operation: "read", Path: "secret/data/db", MountType: "kv", MountPoint: "secret/",
		HasAuth: true, Auth: alert.Auth{Accessor: "stolen"},
	}
	return Facts{
		Incident: incident.Incident{ID: "inc-1", Subject: "entity:app", Severity: incident.High},
		Alerts: []Alert{{
			Input:    escalation.Input{Alert: &alert.Alert{Record: record, Timestamp: stolenAt}},
			Decision: escalation.Decision{Wanted: escalation.Notify},
		}},
		Secrets: SecretFacts{Histories: map[string][]fingerprint.History{
			"secret/db":    {{Versions: append([]fingerprint.Version{versionWith(1, "", 0)}, later...)}},
			"secret/other": {{Versions: []fingerprint.Version{versionWith(7, "", 0)}}},
		}},
	}
}

func TestOnlyANewValueFromAnotherIdentityEndsTheStepToRotate(t *testing.T) {
	t.Parallel()
	for want, later := range map[fingerprint.Outcome][]fingerprint.Version{
		fingerprint.Pending:   nil,
		fingerprint.Unchanged: {versionWith(1, "entity:mia", time.Hour)},
		ByAttacker:            {versionWith(2, "entity:app", time.Hour)},
		fingerprint.Rotated:   {versionWith(2, "entity:mia", time.Hour)},
	} {
		v := Build(theftOfDB(later...))
		asksToRotate := slices.ContainsFunc(v.Next, func(s event.Step) bool { return s.Action == event.StepRotate })
		if r := v.Secrets[0].Rotation; r.Outcome != want || len(r.Copies) > 0 || asksToRotate == (want == fingerprint.Rotated) {
			t.Errorf("want %s: %+v, asks to rotate: %t", want, r, asksToRotate)
		}
		if (v.Rotation == nil) != (want == fingerprint.Pending) {
			t.Errorf("%s: summary %+v", want, v.Rotation)
		}
	}
}

func TestCopiesAndReadersOfARotatedSecretAreNamed(t *testing.T) {
	t.Parallel()
	f := theftOfDB(versionWith(2, "entity:mia", time.Hour))
	f.Secrets.Histories["secret/copy\x1b"] = []fingerprint.History{{Versions: []fingerprint.Version{versionWith(1, "", 0)}}}
	replaced := []fingerprint.Version{versionWith(1, "", 0), versionWith(3, "", 1)}
	f.Secrets.Histories["secret/former"] = []fingerprint.History{{Versions: replaced}}
	f.Secrets.Readers = map[string][]usage.Row{"secret/db": {
		{Subject: "entity:waits", Name: "waits", Last: stolenAt},
		{Subject: "entity:has-it", Last: stolenAt.Add(2 * time.Hour)},
		{Subject: "entity:backup", Last: stolenAt, Bulk: true},
		{Subject: "entity:app", Last: stolenAt},
		{Subject: "entity:mia", Last: stolenAt},
	}}
	v := Build(f)
	r := v.Secrets[0].Rotation
	if !slices.Equal(r.Copies, []string{"secret/copy"}) || !slices.Equal(r.Readers, []string{"waits"}) {
		t.Errorf("%+v", r)
	}
	if v.Rotation.Rotated != 1 || len(v.Rotation.Warnings) != 1 || secretsToRotate(&v) != 1 {
		t.Errorf("%+v", v.Rotation)
	}
}

package observe

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

var start = time.Date(2026, 11, 24, 0, 0, 30, 0, time.UTC)

// always accepts whatever a test dates a record.
var always = Times{From: start.Add(-time.Hour), To: start.Add(48 * time.Hour)}

func read(id, path string, at time.Time) *alert.Record {
	return &alert.Record{Type: "request", RequestID: id, Operation: "read", Path: path, Time: at, HasAuth: true}
}

// add counts a record of a subject at the only cluster.
func add(w *Windows, subject string, record *alert.Record, accepted Times) Observations {
	return w.Add(Doing{Cluster: "prod", Subject: subject, Record: record, Accepted: accepted})
}

func TestTwoRecordsOfARequestCountOnce(t *testing.T) {
	w := New(10)
	add(w, "bob", read("r1", "a", start), always)
	seen := add(w, "bob", read("r1", "a", start.Add(time.Millisecond)), always)
	if seen.Requests != 1 || seen.Reads != 1 || seen.Paths != 1 {
		t.Errorf("%+v", seen)
	}
}

func TestADeniedRequestIsNotARead(t *testing.T) {
	w := New(10)
	record := read("r1", "a", start)
	record.Auth.Judged = true
	if seen := add(w, "bob", record, always); seen.Reads != 0 || seen.Denied != 1 {
		t.Errorf("%+v", seen)
	}
}

func TestOnlySecretsAndCredentialsAreRead(t *testing.T) {
	for _, c := range []struct {
		engine, path string
		reads        int
	}{
		{"kv", "secret/data/app", 1}, {"database", "database/creds/app", 1}, {"transit", "transit/export/encryption-key/app", 1},
		{"system", "sys/policies/acl/team", 0}, {"system", "sys/internal/ui/mounts/secret/data/app", 0}, {"pki", "pki/roles/web", 0},
		{"approle", "auth/approle/role/app", 0}, {"identity", "identity/group/name/ops", 0}, {"token", "auth/token/lookup-self", 0},
	} {
		record := read("r1", c.path, start)
		record.MountType = c.engine
		if seen := add(New(10), "bob", record, always); seen.Reads != c.reads || seen.Last5m.ReadPaths != c.reads || seen.Requests != 1 {
			t.Errorf("%s: %+v", c.path, seen.Last5m)
		}
	}
}

func TestAsManyLeasesAsItHasTakenAreNoRevocations(t *testing.T) {
	w := New(10)
	for i := range 6 { // three, each logged by two devices
		record := read(fmt.Sprint("take", i/2), "database/creds/app", start)
		record.Type, record.MountType, record.Response.LeaseID = "response", "database", "database/creds/app/x"
		add(w, "operator", record, always)
	}
	var got []int
	for i, path := range []string{"sys/leases/revoke", "auth/token/revoke-accessor", "sys/leases/revoke", "sys/revoke/x", "sys/leases/revoke"} {
		record := read(fmt.Sprint("give", i), path, start.Add(24*time.Hour))
		record.Operation = "update"
		add(w, "operator", record, always)
		record.Type = "response"
		got = append(got, add(w, "operator", record, always).Last5m.Revocations)
	}
	if fmt.Sprint(got) != "[0 1 1 1 2]" {
		t.Errorf("revocations: %v", got)
	}
}

func TestFirstTodayOncePerDayAndSubject(t *testing.T) {
	w := New(10)
	var got []bool
	for i, at := range []time.Time{start, start.Add(time.Hour), start.Add(24 * time.Hour)} {
		got = append(got, add(w, "bob", read(fmt.Sprint(i), "a", at), always).FirstToday)
	}
	if fmt.Sprint(got) != "[true false true]" {
		t.Errorf("%v", got)
	}
}

func TestTheSubjectThatWasIdleLongestIsForgottenFirst(t *testing.T) {
	w := New(2)
	add(w, "a", read("1", "x", start), always)
	add(w, "b", read("2", "x", start), always)
	add(w, "a", read("3", "x", start), always)
	add(w, "c", read("4", "x", start), always) // b goes
	if seen := add(w, "a", read("5", "x", start), always); seen.Requests != 3 {
		t.Errorf("a was forgotten: %+v", seen)
	}
	if seen := add(w, "b", read("6", "x", start), always); seen.Requests != 1 {
		t.Errorf("b was kept: %+v", seen)
	}
}

func TestMoreActsThanAreKeptSaySo(t *testing.T) {
	w := New(1)
	var seen Observations
	for i := range MaxActs + 5 {
		seen = add(w, "bob", read(fmt.Sprint(i), "a", start), always)
	}
	if seen.Requests < MaxActs/2 || seen.Requests > MaxActs || !seen.AtLeast {
		t.Errorf("%+v", seen)
	}
}

// Thousands of paths pass through a subject; those of the last minute are counted, and memory stays bounded.
func TestDistinctPathsAreCountedHoweverManyHavePassed(t *testing.T) {
	w := New(1)
	for i := range 20 * MaxActs {
		at := start.Add(time.Duration(i) * time.Second)
		seen := add(w, "bob", read(fmt.Sprint(i), fmt.Sprintf("path-%d", i-i%2), at), always)
		within := min(i+1, 60)
		if want := i/2 - (i-within+1)/2 + 1; seen.Paths != want || seen.Requests != within && !seen.AtLeast {
			t.Fatalf("act %d: %d requests on %d paths, want %d on %d", i, seen.Requests, seen.Paths, within, want)
		}
		if s := w.subjects[[2]string{"prod", "bob"}]; len(s.Places) > 3*MaxActs || len(s.Acts) > MaxActs || w.known.acts != len(s.Acts) {
			t.Fatalf("act %d: %d paths and %d acts are remembered, %d are counted", i, len(s.Places), len(s.Acts), w.known.acts)
		}
	}
}

func TestNothingIsCountedForNobody(t *testing.T) {
	w := New(1)
	if seen := add(w, "", read("1", "a", start), always); seen.Requests != 0 {
		t.Errorf("%+v", seen)
	}
	if seen := add(w, "bob", &alert.Record{}, always); seen.Requests != 0 {
		t.Errorf("a record without a time was counted: %+v", seen)
	}
}

// In a flood the acts of who was idle longest go first, and what is then counted of them says so.
func TestAllActsTogetherAreBounded(t *testing.T) {
	w := New(MaxSubjects)
	w.known.mostActs = 100
	for i := range 40 {
		add(w, "slow", read(fmt.Sprint("s", i), "a", start), always)
	}
	for i := range 1000 {
		add(w, fmt.Sprint("subject", i%30), read(fmt.Sprint("f", i), "a", start), always)
		sum := 0
		for _, s := range w.subjects {
			sum += len(s.Acts)
			if (len(s.Acts) > 0) != (s.acting != nil) {
				t.Fatalf("%s has %d acts, and counts as acting: %t", s.name, len(s.Acts), s.acting != nil)
			}
		}
		if sum > w.known.mostActs || sum != w.known.acts {
			t.Fatalf("after %d acts %d are kept, and %d counted", i+1, sum, w.known.acts)
		}
	}
	// As long as one of those that were dropped may be within the window, the count says so; then no more.
	for i, after := range []time.Duration{0, time.Second, time.Minute - time.Second, time.Minute} {
		seen := add(w, "slow", read(fmt.Sprint("again", i), "a", start.Add(after)), always)
		if seen.AtLeast != (after < time.Minute) || seen.FirstToday || seen.Requests != min(i+1, 3) {
			t.Errorf("after %s: %+v", after, seen)
		}
	}
}

// A subject that comes back after it was forgotten may have done more than is known.
func TestASubjectThatWasForgottenIsCountedAsAtLeast(t *testing.T) {
	w := New(1)
	for i := range 9 {
		add(w, "bob", read(fmt.Sprint(i), "a", start), always)
	}
	add(w, "eve", read("e", "a", start), always)
	for i := range 2 {
		if seen := add(w, "bob", read(fmt.Sprint("b", i), "a", start), always); seen.Requests != i+1 || !seen.AtLeast {
			t.Errorf("11 requests are shown as exactly %d: %+v", i+1, seen)
		}
	}
}

// What is dated outside the accepted times counts nowhere, and leaves what is there alone.
func TestARecordDatedOutsideTheAcceptedTimesCountsNowhere(t *testing.T) {
	now := start.Add(12 * time.Hour)
	accepted := Accepted(now, 15*time.Minute)
	for name, at := range map[string]time.Time{
		"replayed": now.Add(-33 * 24 * time.Hour), "just too old": now.Add(-15*time.Minute - time.Second),
		"just ahead": now.Add(Ahead + time.Second), "of tomorrow": now.Add(24 * time.Hour), "without a time": {},
	} {
		w := New(1)
		add(w, "bob", read("r1", "a", now), accepted)
		if seen := add(w, "bob", read("r2", "b", at), accepted); seen.Requests != 0 || seen.FirstToday || seen.Subject != "bob" {
			t.Errorf("%s: counted: %+v", name, seen)
		}
		if seen := add(w, "eve", read("r3", "b", at), accepted); seen.Requests != 0 || seen.FirstToday || len(w.subjects) != 1 {
			t.Errorf("%s: it makes a subject known: %+v", name, seen)
		}
		if seen := add(w, "bob", read("r4", "c", now), accepted); seen.Requests != 2 || seen.Paths != 2 || seen.FirstToday || seen.AtLeast {
			t.Errorf("%s: it has changed what was counted: %+v", name, seen)
		}
	}
}

// A node whose clock runs ahead, and another whose lines come late, do not take acts from one another.
func TestLateRecordsFindTheirCompanyBesideNewOnes(t *testing.T) {
	w := New(1)
	for i := range 5 {
		now := start.Add(12*time.Hour + time.Duration(i)*time.Second)
		accepted := Accepted(now, 15*time.Minute)
		add(w, "bob", read(fmt.Sprint("new", i), "a", now.Add(Ahead)), accepted)
		if seen := add(w, "bob", read(fmt.Sprint("late", i), "a", now.Add(-14*time.Minute)), accepted); seen.Requests != i+1 || seen.AtLeast {
			t.Errorf("late record %d: %+v", i+1, seen)
		}
	}
}

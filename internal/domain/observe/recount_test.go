package observe

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
)

// requestSeen is a request as the recount knows it, whichever of its records came first.
type requestSeen struct {
	at      time.Time
	record  *alert.Record
	outcome int // 0 asked, 1 done, 2 failed, 3 denied
}

// recount counts as a person would: it looks at all requests again.
func recount(past map[string]*requestSeen, end time.Time, within time.Duration) Span {
	var span Span
	different := map[string]map[string]bool{}
	meet := func(set, what string) {
		if different[set] == nil {
			different[set] = map[string]bool{}
		}
		different[set][what] = true
	}
	for _, r := range past {
		if age := end.Sub(r.at); age < 0 || age >= within {
			continue
		}
		path := r.record.Path
		span.Requests++
		meet("paths", path)
		meet("mounts", r.record.MountPoint)
		meet("addresses", r.record.RemoteAddress)
		if !strings.HasPrefix(path, "auth/userpass/") {
			meet("tokens", r.record.Auth.Accessor)
		}
		name, login := strings.CutPrefix(path, "auth/userpass/login/")
		role, creds := strings.CutPrefix(path, "database/creds/")
		switch {
		case login && r.outcome >= 2:
			span.FailedLogins++
			meet("names", strings.ToLower(strings.ReplaceAll(name, " ", "")))
		case login:
		case path == "auth/token/revoke-accessor" && r.outcome < 2:
			span.Revocations++
		case r.outcome == 3:
			span.Denied++
			meet("denied", path)
		default:
			if creds {
				meet("roles", role)
			}
			switch operation := r.record.Operation; {
			case path == "auth/token/revoke-accessor":
			case operation == "read":
				span.Reads++
				meet("read", path)
			case operation == "list":
				span.Lists++
			case operation == "update":
				span.Writes++
				meet("written", path)
				span.Decrypted += r.record.Items
				if path == "pki/issue/web" {
					span.Issued++
				}
			case operation == "delete":
				span.Deletes++
				meet("deleted", path)
			}
		}
	}
	span.Paths, span.Mounts, span.Addresses, span.Names = len(different["paths"]), len(different["mounts"]), len(different["addresses"]), len(different["names"])
	span.Tokens = len(different["tokens"])
	span.DeniedPaths, span.Roles, span.ReadPaths = len(different["denied"]), len(different["roles"]), len(different["read"])
	span.WrittenPaths, span.DeletedPaths = len(different["written"]), len(different["deleted"])
	return span
}

// places are where the requests of the recount go, with their mounts and what can be done there.
var places = []struct{ mount, kind, path, operation string }{
	{"secret/", "kv", "secret/data/a", "read"}, {"secret/", "kv", "secret/data/b", "read"}, {"secret/", "kv", "secret/data/b", "update"},
	{"secret/", "kv", "secret/metadata/", "list"}, {"secret/", "kv", "secret/metadata/a", "delete"}, {"other/", "kv", "other/data/a", "read"},
	{"database/", "database", "database/creds/app", "read"}, {"database/", "database", "database/creds/admin", "read"},
	{"pki/", "pki", "pki/issue/web", "update"}, {"transit/", "transit", "transit/decrypt/k", "update"},
	{"auth/userpass/", "userpass", "auth/userpass/login/bob", "update"}, {"auth/userpass/", "userpass", "auth/userpass/login/B ob", "update"},
	{"auth/userpass/", "userpass", "auth/userpass/login/eve", "update"}, {"auth/token/", "token", "auth/token/revoke-accessor", "update"},
}

// Windows must equal a naive recount on random streams, in any order within the lateness, with one, two or more records
// of a request, in whichever order.
func TestWindowsEqualARecount(t *testing.T) {
	const late = 15 * time.Minute
	rapid.Check(t, func(t *rapid.T) {
		w := New(100)
		past := map[string]*requestSeen{}
		now := start
		for range rapid.IntRange(1, 80).Draw(t, "records") {
			now = now.Add(time.Duration(rapid.IntRange(0, 240).Draw(t, "seconds")) * time.Second)
			id := fmt.Sprint(rapid.IntRange(0, 60).Draw(t, "id"))
			known := past[id]
			if known != nil && now.Sub(known.at) > late-time.Minute { // its other record would be too old
				id = fmt.Sprint("again", len(past))
				known = nil
			}
			record := &alert.Record{RequestID: id, Time: now.Add(-time.Duration(rapid.IntRange(0, int(late/time.Second)).Draw(t, "late")) * time.Second)}
			if known == nil {
				place := rapid.SampledFrom(places).Draw(t, "place")
				record.MountPoint, record.MountType, record.Path, record.Operation = place.mount, place.kind, place.path, place.operation
				if place.kind == "transit" {
					record.Items = rapid.IntRange(1, 128).Draw(t, "items")
				}
				record.RemoteAddress = rapid.SampledFrom([]string{"10.0.0.1", "10.0.0.2", "192.0.2.1"}).Draw(t, "address")
				record.Auth.Accessor = rapid.SampledFrom([]string{"t1", "t2"}).Draw(t, "token")
				known = &requestSeen{at: record.Time, record: record}
			} else {
				copied := *known.record
				copied.Time = known.at.Add(time.Duration(rapid.IntRange(-20, 20).Draw(t, "answered")) * time.Second)
				record = &copied
			}
			outcome := rapid.IntRange(0, 3).Draw(t, "outcome")
			record.Type, record.Error, record.HasAuth, record.Auth = "response", "", true, alert.Auth{Accessor: known.record.Auth.Accessor, Judged: true, Allowed: outcome != 3}
			switch outcome {
			case 0:
				record.Type = "request"
			case 2:
				record.Error = "some fault"
			}
			if record.Time.Before(known.at) {
				known.at = record.Time
			}
			known.outcome = max(known.outcome, outcome)
			past[id] = known
			seen := w.Add(Doing{Cluster: "prod", Subject: "bob", Record: record, Accepted: Accepted(now, late)})
			for i, got := range []Span{seen.Last1m, seen.Last5m, seen.Last10m, seen.Last1h} {
				if want := recount(past, record.Time, lengths[i]); !reflect.DeepEqual(got, want) {
					t.Fatalf("within %s of %s:\n got %+v\nwant %+v", lengths[i], record.Time, got, want)
				}
			}
		}
	})
}

// Whoever reads many secrets cannot hide that behind thousands of other requests.
func TestNobodyHidesWhatHeTakesBehindOtherRequests(t *testing.T) {
	t.Parallel()
	for name, junk := range map[string]func(i int) *alert.Record{
		"the same read again and again": func(i int) *alert.Record { return read(fmt.Sprint("j", i), "junk", start) },
		"paths that Vault refuses": func(i int) *alert.Record {
			record := read(fmt.Sprint("j", i), fmt.Sprint("junk", i), start)
			record.Auth.Judged = true
			return record
		},
		"lists of what is not there": func(i int) *alert.Record {
			record := read(fmt.Sprint("j", i), fmt.Sprint("junk", i, "/"), start)
			record.Operation = "list"
			return record
		},
	} {
		w := New(1)
		var seen Observations
		for i := range 3000 {
			add(w, "eve", junk(i), always)
			if i%50 == 0 {
				seen = add(w, "eve", read(fmt.Sprint("r", i), fmt.Sprint("secret", i), start.Add(time.Duration(i)*time.Millisecond)), always)
			}
		}
		if got := seen.Last5m.ReadPaths; got < 60 || !seen.Last5m.AtLeast {
			t.Errorf("%s: %d of 60 paths are counted: %+v", name, got, seen.Last5m)
		}
	}
}

// A flood that needs no token makes the windows forget nobody who has one.
func TestAddressesDriveOutOnlyAddresses(t *testing.T) {
	t.Parallel()
	w := New(100)
	add(w, "entity:bob", read("b", "a", start), always)
	for i := range 1000 {
		add(w, address+fmt.Sprint(i), read(fmt.Sprint(i), "a", start), always)
	}
	if seen := add(w, "entity:bob", read("c", "a", start), always); seen.Requests != 2 || seen.AtLeast || len(w.subjects) != 26 {
		t.Errorf("%d subjects, %+v", len(w.subjects), seen)
	}
}

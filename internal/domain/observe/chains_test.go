package observe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

// logged reads an audit record in the form that Vault writes it. more is further members of the record.
func logged(t *testing.T, auth, path, from, data, more string) alert.Record {
	t.Helper()
	record := fmt.Sprintf(`{"auth":{%s},"request":{"id":"x","operation":"update","path":%q,"remote_address":%q,"data":{%s}},%s"time":"2026-11-24T14:20:49Z","type":"response"}`, auth, path, from, data, more)
	a, err := alert.Parse(fmt.Appendf(nil, `{"timestamp":"2026-11-24T14:20:49.000+0000","id":"1.1","rule":{"id":"100612","level":3,"groups":["vault"]},"decoder":{"name":"vault-audit"},"agent":{"id":"001"},"full_log":%q}`, "[vault audit] "+record))
	if err != nil || a.Record == nil {
		t.Fatalf("no record: %v", err)
	}
	a.Record.RequestID = "" // the story gives each its own
	return *a.Record
}

func TestAWrappingTokenIsFollowed(t *testing.T) {
	t.Parallel()
	const bob, inHeader, inBody = `"accessor":"bob"`, `"client_token":"hmac-sha256:w"`, `"token":"hmac-sha256:w"`
	const wrapped, refused = `"response":{"wrap_info":{"accessor":"a","token":"hmac-sha256:w"}},`, `"error":"wrapping token is not valid or does not exist",`
	for name, c := range map[string]struct {
		made, auth, data, from, network string
		away                            bool
	}{
		"unwrapped outside":          {"sys/wrapping/wrap", inHeader, "", "198.51.100.7", "", true},
		"with the token in the body": {"sys/wrapping/wrap", bob, inBody, "198.51.100.7", "", true},
		"in a declared network":      {"sys/wrapping/wrap", inHeader, "", "10.20.0.1", "datacentre", false},
		"a secret id for a machine":  {"auth/approle/role/x/secret-id", inHeader, "", "198.51.100.7", "", false},
	} {
		s := newStory()
		s.does(0, "entity:bob", "office", logged(t, bob, c.made, "10.40.0.1", "", wrapped))
		if seen := s.does(time.Minute, "accessor:a", c.network, logged(t, c.auth, "sys/wrapping/unwrap", c.from, c.data, "")); seen.Pattern.WrappedAway != c.away {
			t.Errorf("%s: %+v", name, seen.Pattern)
		}
		for from, want := range map[string]bool{c.from: false, "10.20.9.9": true} {
			if seen := s.does(time.Second, "address:"+from, "", logged(t, inHeader, "sys/wrapping/unwrap", from, "", refused)); seen.Pattern.Intercepted != want {
				t.Errorf("%s, and again from %s: %+v", name, from, seen.Pattern)
			}
		}
	}
	if r := logged(t, bob, "sys/wrapping/unwrap", "10.40.0.1", `"token":"hvs.clear"`, ""); strings.Contains(r.Unwraps, "clear") {
		t.Error("a token in clear is kept")
	}
}

func TestCallersWithAJWT(t *testing.T) {
	t.Parallel()
	s := newStory()
	for i, step := range []struct {
		subject, actor, id, from, network, accessor string
		want                                        Pattern
	}{
		{"bob", "helper", "1", "10.20.0.1", "datacentre", "", Pattern{JWTNewActor: true, JWTSubjects: 1}},
		{"bob", "helper", "1", "10.20.0.2", "datacentre", "", Pattern{JWTSubjects: 1}},
		{"bob", "helper", "2", "198.51.100.7", "", "", Pattern{JWTSubjects: 1}},
		{"bob", "helper", "1", "198.51.100.7", "", "", Pattern{JWTShared: true, JWTSubjects: 1}},
		{"eve", "helper", "3", "10.20.0.1", "datacentre", "", Pattern{JWTNewActor: true, JWTSubjects: 2}},
		{"bob", "stranger", "1", "203.0.113.1", "", "a token that imitates one", Pattern{}},
	} {
		auth := fmt.Sprintf(`"accessor":%q,"metadata":{"actor_entity_id":%q,"jwt_issuer":"idp","jwt_unique_id":%q}`, step.accessor, step.actor, step.id)
		if got := s.does(time.Second, "entity:"+step.subject, step.network, logged(t, auth, "secret/data/x", step.from, "", "")).Pattern; got != step.want {
			t.Errorf("step %d: %+v, want %+v", i, got, step.want)
		}
	}
}

func TestADeniedPathInOtherCase(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		denied, allowed, by string
		after               time.Duration
		want                bool
	}{
		"other capitals":           {"auth/x/users/admin", "auth/x/users/Admin", "bob", time.Minute, true},
		"a corrected typing error": {"auth/x/users/Admin", "auth/x/users/admin", "bob", time.Minute, false},
		"the policy has changed":   {"auth/x/users/Admin", "auth/x/users/Admin", "bob", time.Minute, false},
		"somebody else":            {"auth/x/users/admin", "auth/x/users/Admin", "eve", time.Minute, false},
		"much later":               {"auth/x/users/admin", "auth/x/users/Admin", "bob", 2 * time.Hour, false},
	} {
		s := newStory()
		s.does(0, "entity:bob", "", logged(t, `"accessor":"a"`, c.denied, "10.40.0.1", "", `"error":"permission denied",`))
		if got := s.does(c.after, "entity:"+c.by, "", logged(t, `"accessor":"a"`, c.allowed, "10.40.0.1", "", "")).Pattern.OtherCase; got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestASeriesCountsEachThingOnce(t *testing.T) {
	t.Parallel()
	for paths, want := range map[string]Pattern{
		"ldap/library/a/check-out ldap/library/a/check-in ldap/library/b/check-out": {CheckOuts: 2},
		"sys/pprof/heap sys/pprof/trace sys/audit/new sys/audit-hash/file":          {Surveys: 2},
		"auth/approle/role/a/secret-id auth/approle/role/a/custom-secret-id":        {SecretIDs: 2},
		strings.Repeat("sys/step-down ", 30):                                        {StepDowns: 10},
	} {
		s := newStory()
		var seen Observations
		for i, path := range strings.Fields(paths) {
			record := logged(t, `"accessor":"a"`, path, "10.40.0.1", "", "")
			record.RequestID = fmt.Sprint(i)
			s.does(time.Minute, "entity:bob", "", record)
			seen = s.does(0, "entity:bob", "", record) // from a second audit device
		}
		if seen.Pattern != want {
			t.Errorf("%s: %+v, want %+v", paths, seen.Pattern, want)
		}
	}
}

func TestADisabledEntityCountsAsARevocation(t *testing.T) {
	t.Parallel()
	for data, want := range map[string]int{`"disabled":true`: 1, `"disabled":false`: 0} {
		if seen := newStory().does(0, "entity:bob", "", logged(t, `"accessor":"a"`, "identity/entity/id/e", "10.40.0.1", data, "")); seen.Last5m.Revocations != want {
			t.Errorf("%s: %+v", data, seen.Last5m)
		}
	}
}

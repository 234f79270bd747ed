package usage

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
)

var start = time.Date(2026, 11, 2, 9, 0, 0, 0, time.UTC)

const (
	annsAuth = `"accessor":"a1","client_token":"hmac-sha256:ann","policies":["app","default"],` +
		`"policy_results":{"allowed":true,"granting_policies":[{"type":""},{"name":"app"}]}`
	version2 = `{"data":{"data":{"password":"hmac-sha256:1"},"metadata":{"version":3}}}`
	version1 = `{"data":{"password":"hmac-sha256:1"},"secret":{}}`
)

var ann = Actor{Subject: "entity:ann", Name: "ann"}

func parse(t *testing.T, line string) *alert.Alert {
	t.Helper()
	var l alert.LogLine
	if !l.Read([]byte(line)) {
		t.Fatalf("no record: %s", line)
	}
	return l.Alert(alert.Rule{}, start)
}

// answer is a response record. request has the members of the request but for its id.
func answer(t *testing.T, auth, request, response string) *alert.Alert {
	t.Helper()
	id := Digest(auth + request + response)
	return parse(t, fmt.Sprintf(`{"auth":{%s},"request":{"id":%q,"client_token":"x",%s},"response":%s,"time":%q,"type":"response"}`,
		auth, id, request, response, start.Format(time.RFC3339)))
}

func at(mountType, mount, operation, path string) string {
	return fmt.Sprintf(`"mount_type":%q,"mount_point":%q,"operation":%q,"path":%q`, mountType, mount, operation, mount+path)
}

func kv(operation, path string) string { return at("kv", "team/kv/", operation, path) }

func TestOnlyWhatReallyHappenedIsAnAccess(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ request, response, want string }{
		{kv("read", "data/db"), version2, "read team/kv/db"},
		{kv("read", "db"), version1, "read team/kv/db"},
		{kv("read", "data/db"), version1, "read team/kv/data/db"},
		{kv("read", "metadata/db"), version1, "read team/kv/metadata/db"},
		{kv("read", "db"), `{"data":{"error":"hmac-sha256:1"},"secret":{}}`, "read team/kv/db"},
		{kv("read", "data/x/../db"), version2, "read team/kv/db"},
		{kv("read", "data/db") + `,"namespace":{"path":"ns/"}`, version2, "read ns/team/kv/db"},
		{kv("read", "data/missing"), `{"mount_type":"kv"}`, ""},
		{kv("read", "data/deleted"), `{"data":{"http_raw_body":"hmac-sha256:1","http_status_code":404}}`, ""},
		{kv("read", "data/db"), `{"data":{"error":"hmac-sha256:1"}}`, ""},
		{kv("read", "data/db"), `{"wrap_info":{"accessor":"w","token":"hmac-sha256:w"}}`, ""},
		{kv("read", "metadata/db"), `{"data":{"current_version":1}}`, ""},
		{kv("read", "subkeys/db"), `{"data":{"subkeys":{"password":null}}}`, ""},
		{kv("read", "config"), `{"data":{"max_versions":0}}`, ""},
		{kv("list", "metadata/"), `{"data":{"keys":2}}`, ""},
		{kv("patch", "data/db"), `{"data":{"version":4}}`, "write team/kv/db"},
		{kv("create", "data/db"), `{}`, "write team/kv/data/db"},
		{kv("update", "metadata/db"), `{}`, ""},
		{kv("update", "destroy/db"), `{}`, "delete team/kv/db"},
		{kv("delete", "metadata/db"), `{}`, "delete team/kv/db"},
		{at("system", "sys/", "read", "internal/ui/mounts/team/kv/db"), `{"data":{"type":"kv"}}`, ""},
		{at("database", "database/", "read", "creds/app"), `{"data":{"username":"u"}}`, "issue database/creds/app"},
		{at("transit", "transit/", "update", "decrypt/app"), `{"data":{"plaintext":"p"}}`, "use transit/decrypt/app"},
		{at("approle", "auth/approle/", "update", "role/CI/secret-id"), `{"data":{"secret_id":"s"}}`, "create auth/approle/role/ci"},
	} {
		got := ""
		if access, ok := Read(answer(t, annsAuth, c.request, c.response).Record); ok {
			got = string(access.Op) + " " + access.Path
		}
		if got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.request, c.response, got, c.want)
		}
	}
}

func TestACutAnswerCountsAsARead(t *testing.T) {
	t.Parallel()
	cut := parse(t, `{"auth":{`+annsAuth+`},"request":{"id":"1",`+kv("read", "data/large")+`},"response":{"data":{"data":{"a":"hm`)
	if e, ok := NewTracker().Follow("prod", cut, ann); !ok || e.Op != OpRead || e.Path != "team/kv/large" {
		t.Errorf("got %+v", e)
	}
}

func TestASecondAuditDeviceAddsNothing(t *testing.T) {
	t.Parallel()
	tracker, read := NewTracker(), answer(t, annsAuth, kv("read", "data/db"), version2)
	for _, want := range []bool{true, false} {
		if _, ok := tracker.Follow("prod", read, ann); ok != want {
			t.Errorf("counted: %t", ok)
		}
	}
}

func TestAWrappedReadCountsWhenItIsUnwrapped(t *testing.T) {
	t.Parallel()
	const wrappingAuth = `"accessor":"w","client_token":"hmac-sha256:%s","policies":["response-wrapping"]`
	wrapIn := func(token string) string { return `{"wrap_info":{"accessor":"w","token":"hmac-sha256:` + token + `"}}` }
	sys := func(path string) string { return at("system", "sys/", "update", "wrapping/"+path) }
	bob, wrapping := Actor{Subject: "entity:bob"}, Actor{Subject: "accessor:w"}
	type step struct {
		actor Actor
		alert *alert.Alert
	}
	unwrap := func(token, response string) step {
		return step{wrapping, answer(t, fmt.Sprintf(wrappingAuth, token), sys("unwrap"), response)}
	}
	byBob := func(path, response string) step {
		return step{bob, answer(t, `"accessor":"b","policies":["default"]`, sys(path)+`,"data":{"token":"hmac-sha256:w1"}`, response)}
	}
	for name, c := range map[string]struct {
		steps []step
		want  []string
	}{
		"by the wrapping token": {[]step{unwrap("w1", version2)}, []string{"entity:ann team/kv/db"}},
		"with another token":    {[]step{byBob("unwrap", version2)}, []string{"entity:bob team/kv/db"}},
		"wrapped again":         {[]step{byBob("rewrap", wrapIn("w2")), unwrap("w2", version2)}, []string{"entity:ann team/kv/db"}},
		"looked up only":        {[]step{byBob("lookup", `{"data":{"creation_path":"p"}}`)}, nil},
		"a deleted version":     {[]step{unwrap("w1", `{"data":{"http_status_code":404}}`)}, nil},
		"another wrap":          {[]step{unwrap("w3", version2)}, nil},
	} {
		before := NewTracker()
		if e, _ := before.Follow("prod", answer(t, annsAuth, kv("read", "data/db"), wrapIn("w1")), ann); e.Op != "" {
			t.Errorf("the wrap counts as %s", e.Op)
		}
		restarted := NewTracker()
		restarted.Restore(before.TakeWraps()[0])
		var got []string
		for _, s := range c.steps {
			if e, ok := restarted.Follow("prod", s.alert, s.actor); ok && (e.Op == OpRead || e.Actor == wrapping) {
				got = append(got, e.Actor.Subject+" "+e.Path)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

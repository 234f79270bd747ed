package alert

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
	"pgregory.net/rapid"
)

// noFields is what analysisd decodes of a record that it cannot read.
var noFields value

const oneRecord = `{"auth":{"accessor":"abc","display_name":"userpass-bob","policies":["default","dev"]},` +
	`"request":{"client_token_accessor":"abc","data":{"k":"v"},"id":"r-1","operation":"delete","path":"sys/audit/file"},"time":"2026-11-24T14:39:39Z","type":"request"}`

// inDocker is a line as Docker's json-file has it.
func inDocker(t testing.TB, text string) string {
	t.Helper()
	quoted, err := json.Marshal(text)
	if err != nil {
		t.Fatal(err)
	}
	return `{"log":` + string(quoted) + `,"stream":"stdout","time":"2026-11-24T14:39:40.1Z"}`
}

func TestARecordIsFoundBehindWhateverStandsBeforeIt(t *testing.T) {
	t.Parallel()
	for name, line := range map[string]string{
		"nothing":                         oneRecord,
		"the article's prefix":            "[vault audit] " + oneRecord,
		"a prefix with braces":            "{prod} {a: b} " + oneRecord,
		"a byte order mark":               "\ufeff" + oneRecord,
		"a syslog header":                 "Nov 24 15:30:56 vault-1 bao[812]: " + oneRecord,
		"RFC 5424":                        `<38>1 2026-11-24T14:39:40Z vault-1 vault 812 - [x y="z"] ` + oneRecord,
		"containerd's":                    "2026-11-24T14:39:40.669794202Z stdout F " + oneRecord,
		"Docker's json-file":              inDocker(t, oneRecord+"\n"),
		"Docker's json-file and a prefix": inDocker(t, "[vault audit] "+oneRecord+"\n"),
		"something behind it":             oneRecord + `#012`,
		"blanks behind it":                oneRecord + " \r\n",
	} {
		r := asAlert(t, line).Record
		if r.Cut || r.Path != "sys/audit/file" || r.Actor() != (Actor{Acting: ActingToken, Accessor: "abc"}) {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestWhatStandsBeforeACutIsTaken(t *testing.T) {
	t.Parallel()
	before := func(part string) string { return oneRecord[:strings.Index(oneRecord, part)] }
	for name, c := range map[string]struct {
		line, path string
		want       Actor
	}{
		"in the path":                      {before(`/file"`), "", Actor{Acting: ActingToken, Accessor: "abc"}},
		"behind the path":                  {before(`,"time"`), "sys/audit/file", Actor{Acting: ActingToken, Accessor: "abc"}},
		"in the accessor":                  {before(`bc"`), "", Actor{Acting: ActingUnknown}},
		"behind the accessor's last quote": {before(`,"display_name"`), "", Actor{Acting: ActingUnknown}},
		"behind the accessor":              {before(`"display_name"`), "", Actor{Acting: ActingToken, Accessor: "abc"}},
		"at once":                          {before(`"auth"`), "", Actor{Acting: ActingUnknown}},
		"and the next record follows":      {before(`bc"`) + oneRecord, "", Actor{Acting: ActingUnknown}},
		"the same, behind a colon":         {before(`"abc"`) + oneRecord, "", Actor{Acting: ActingUnknown}},
		"in Docker's json-file":            {inDocker(t, before(`/file"`)), "", Actor{Acting: ActingToken, Accessor: "abc"}},
		"of Docker's json-file":            {strings.TrimSuffix(inDocker(t, before(`"policies"`)), `"stream":"stdout","time":"2026-11-24T14:39:40.1Z"}`), "", Actor{Acting: ActingToken, Accessor: "abc"}},
		"of it in an escape":               {inDocker(t, before(`"policies"`)+`"\`)[:len(inDocker(t, before(`"policies"`)))-48], "", Actor{Acting: ActingToken, Accessor: "abc"}},
		"nobody who was refused":           {`{"error":"1 error occurred:\n\t* permission denied\n\n","request":{"headers":{"user-agent":["xx`, "", Actor{Acting: ActingUnknown}},
		"a bad token":                      {`{"error":"2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n","request":{"client_tok`, "", Actor{Acting: ActingInvalidToken}},
		"a login":                          {`{"auth":{"accessor":"abc"},"request":{"mount_point":"auth/ldap/","operation":"update","path":"auth/ldap/login/eve","remote`, "auth/ldap/login/eve", Actor{Acting: ActingUnknown}},
	} {
		r := asAlert(t, c.line).Record
		if !r.Cut || r.Path != c.path || r.Actor() != c.want {
			t.Errorf("%s: cut %t, path %q, %+v", name, r.Cut, r.Path, r.Actor())
		}
	}
}

// A list that was cut would pass for the whole one: a token with the policies "default" and "root" for a harmless one.
func TestAListThatWasCutIsLeftOut(t *testing.T) {
	t.Parallel()
	r := asAlert(t, `{"auth":{"accessor":"abc","policies":["default","ro`).Record
	if r.Auth.Accessor != "abc" || r.Auth.Policies != nil {
		t.Errorf("%+v", r.Auth)
	}
}

// Wherever a record of a real Vault is cut, in whatever order its keys stand and whatever follows on the same line:
// what is left names whom the whole record names, or whose token was sent, or nobody at all; and it never says that
// there was nobody.
func TestACutNeverNamesAnother(t *testing.T) {
	t.Parallel()
	var lines []string
	for _, log := range []string{"bob-story", "entity-groups", "login-with-token", "mfa-login", "wrapped-unwrap", "batch", "invalid-token", "child-tokens"} {
		lines = append(lines, unzip(t, "testdata/vault/"+log+".raw.log.gz")...)
	}
	rapid.Check(t, func(t *rapid.T) {
		line := rapid.SampledFrom(lines).Draw(t, "line")
		record := shuffled(t, gjson.Parse(line[strings.IndexByte(line, '{'):]))
		next := rapid.SampledFrom([]string{"", "", rapid.SampledFrom(lines).Draw(t, "next")}).Draw(t, "follows")
		whole := recordOf([]byte(record), noFields)
		for cut := len(`{"`); cut < len(record); cut++ {
			checkRest(t, whole, recordOf([]byte("prod: "+record[:cut]+next), noFields))
		}
	})
}

// The journal and containers write the rest of a long record as lines of their own. The objects in it are the
// request's, an answer's, or what somebody has sent: whom they name is not who acted, and where they name nobody,
// somebody has acted all the same.
func TestAFurtherPartNamesNobody(t *testing.T) {
	t.Parallel()
	var lines []string
	for _, log := range []string{"bob-story", "child-tokens", "wrapped-unwrap", "invalid-token"} {
		lines = append(lines, unzip(t, "testdata/vault/"+log+".raw.log.gz")...)
	}
	rapid.Check(t, func(t *rapid.T) {
		line := rapid.SampledFrom(lines).Draw(t, "line")
		record := shuffled(t, gjson.Parse(line[strings.IndexByte(line, '{'):]))
		for cut := 1; cut < len(record); cut++ {
			if actor := recordOf([]byte("Nov 24 15:30:56 vault-1 vault[812]: "+record[cut:]), noFields).Actor(); actor != (Actor{Acting: ActingUnknown}) {
				t.Fatalf("%+v acts in %s", actor, record[cut:])
			}
		}
	})
}

// shuffled is an object with its members, and those of the objects inside, in another order.
func shuffled(t *rapid.T, object gjson.Result) string {
	var members []string
	object.ForEach(func(key, value gjson.Result) bool {
		raw := value.Raw
		if value.IsObject() && raw != "{}" {
			raw = shuffled(t, value)
		}
		members = append(members, key.Raw+":"+raw)
		return true
	})
	return "{" + strings.Join(rapid.Permutation(members).Draw(t, "order"), ",") + "}"
}

func checkRest(t *rapid.T, whole, rest *Record) {
	t.Helper()
	actor := rest.Actor()
	known := whole.Actor()
	switch {
	case !rest.Cut:
		t.Fatalf("a cut went unseen: %+v", rest)
	case actor.Acting == ActingUnauthenticated || actor.Acting == ActingLogin || actor.Acting == ActingHeldBack,
		actor.Acting == ActingInvalidToken && known.Acting != ActingInvalidToken:
		t.Errorf("the rest of %s %s says %q", whole.Operation, whole.Path, actor.Acting)
	case actor.Accessor != "" && actor.Accessor != known.Accessor && actor.Accessor != whole.Auth.Accessor && actor.Accessor != whole.ClientTokenAccessor:
		t.Errorf("the rest of %s %s names %q, the whole %q", whole.Operation, whole.Path, actor.Accessor, known.Accessor)
	case actor.EntityID != "" && actor.EntityID != whole.Auth.EntityID:
		t.Errorf("the rest of %s %s names the entity %q, the whole %q", whole.Operation, whole.Path, actor.EntityID, whole.Auth.EntityID)
	case rest.Path != "" && rest.Path != whole.Path:
		t.Errorf("the path %q has become %q", whole.Path, rest.Path)
	}
}

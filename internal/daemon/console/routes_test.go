package console

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

// needs is written apart from the table of routes, by the beginning of the path. A new route fails until it has a row.
var needs = map[string]string{
	"/login": "", "/invite": "", "/register": "",
	"/": "read", "/{$}": "read", "/logout": "read", "/account": "read", "/incidents": "read", "/identity": "read", "/trust": "read",
	"/responses": "read", "/act/passkey": "read", "/incidents/{id}/close": "close", "/incidents/{id}/rotate": "close",
	"/act/approve": "approve", "/act/deny": "approve", "/act/seal": "seal", "/act/release": "seal", "/act/revoke": "revoke",
	"/act/undo": "revoke", "/act/halt": "halt", "/act/resume": "resume", "/act/silence": "silence", "/act/unsilence": "silence",
	"/act/teach": "close", "/status": "read", "/ledger": "read", "/access": "read", "/triage": "close", "/close": "close",
	"/secrets": "secrets", "/secret": "secrets", "/identities": "secrets",
	"/incidents/{id}/acknowledge": "close", "/incidents/{id}/assign": "close", "/incidents/{id}/comments": "close",
}

func (r route) needs(t *testing.T) (method, path, right string) {
	method, path, _ = strings.Cut(r.pattern, " ")
	for begin := path; begin != ""; begin = begin[:strings.LastIndex(begin, "/")] {
		if right, ok := needs[begin]; ok {
			return method, strings.NewReplacer("{id}", "inc-1", "{$}", "").Replace(path), right
		}
	}
	t.Fatalf("%s has no row", r.pattern)
	return
}

func TestEveryRouteRefusesEachPrincipalWithoutItsRight(t *testing.T) {
	t.Parallel()
	people := []config.ConsolePerson{{Group: "read"}, {Group: "approve", Approve: "seal"}}
	for _, right := range []access.Right{access.Halt, access.Resume, access.Silence, access.Close, access.Seal, access.Revoke} {
		people = append(people, config.ConsolePerson{Group: string(right), May: []access.Right{right}})
	}
	w := newWorld(t, folder(t), people...)
	token, err := w.Service.IssueToken(t.Context(), root, service.Issuing{Name: "all", May: access.TokenRights(), Until: time.Now().Add(time.Hour)})
	must(t, err)
	for i, one := range routes() {
		method, path, right := one.needs(t)
		if right == "" {
			continue
		}
		stranger := w.browser()
		stranger.header.Set("Authorization", "Bearer "+token.Secret)
		if code := stranger.do(method, path, "").Code; code != http.StatusUnauthorized {
			t.Errorf("%s answers a token with %d", one.pattern, code)
		}
		for _, person := range people {
			b := w.fromProvider(fmt.Sprint(person.Group, i), person.Group)
			answer := b.do(method, path, "csrf="+b.csrf)
			refused := answer.Code == http.StatusForbidden && strings.Contains(answer.Body.String(), "console.people")
			if may := right == "read" || right == person.Group; refused == may {
				t.Errorf("%s answers somebody who may %s with %d %s", one.pattern, person.Group, answer.Code, answer.Body)
			}
		}
	}
}

func TestEveryRouteOfTheAPIRefusesEachTokenWithoutItsRight(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), approver("ann", ""))
	ann := w.invited("ann")
	paths := gjson.Get(ann.ok(ann.get("/api/openapi.json")), "paths").Map()
	if len(paths) < 20 {
		t.Fatalf("only %d paths are described", len(paths))
	}
	for _, right := range access.TokenRights() {
		token, err := w.Service.IssueToken(t.Context(), root, service.Issuing{Name: "t", May: []access.Right{right}, Until: time.Now().Add(time.Hour)})
		must(t, err)
		tool := w.browser()
		tool.header.Set("Authorization", "Bearer "+token.Secret)
		for path, methods := range paths {
			for method, operation := range methods.Map() {
				method, path, need, body := strings.ToUpper(method), "/api"+strings.Replace(path, "{id}", "x", 1), operation.Get("x-right").Str, "{}"
				if need == "look" && method != "GET" { // the act decides
					need, body = "seal", `{"action":"seal"}`
				}
				if code := tool.do(method, path, body).Code; (code == http.StatusForbidden) == (need == "look" || need == string(right)) {
					t.Errorf("%s %s answers a token that may %s with %d", method, path, right, code)
				}
				if right == access.Look && ann.do(method, path, body).Code != http.StatusUnauthorized {
					t.Errorf("%s %s takes a cookie", method, path)
				}
			}
		}
		for _, path := range []string{"approvals/" + w.ask("1.1").ID, "invitations", "tokens"} {
			if code := tool.do("POST", "/api/v1/"+path, `{}`).Code; code != http.StatusNotFound {
				t.Errorf("%s: %d", path, code)
			}
		}
	}
}

func TestATokenIsNarrowAndEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, day := newWorld(t, folder(t), approver("ann", "")), time.Now().Add(24*time.Hour)
		for _, wrong := range []service.Issuing{
			{Name: "t", Until: day}, {Name: "t", May: []access.Right{"approve seal"}, Until: day}, {Name: "t", May: []access.Right{"invite"}, Until: day},
			{Name: "t t", May: []access.Right{"read"}, Until: day}, {Name: "t", May: []access.Right{"read"}},
		} {
			if _, err := w.Service.IssueToken(t.Context(), root, wrong); err == nil {
				t.Errorf("issued: %+v", wrong)
			}
		}
		token, err := w.Service.IssueToken(t.Context(), root, service.Issuing{Name: "t", May: []access.Right{"read"}, Until: day})
		must(t, err)
		try := func(secret string) int {
			tool := w.browser()
			tool.header.Set("Authorization", "Bearer "+secret)
			return tool.get("/api/v1/trust").Code
		}
		got := []int{try(token.Secret), try(w.invitation("ann")), try(access.CredentialID(access.Token, []byte(token.Secret)))}
		time.Sleep(24 * time.Hour)
		if got = append(got, try(token.Secret)); !slices.Equal(got, []int{200, 401, 401, 401}) {
			t.Errorf("the token, an invitation, what the store has, and the token a day later: %v", got)
		}
	})
}

func TestNoGETWritesAndNoOtherSitePosts(t *testing.T) {
	t.Parallel()
	all := []access.Right{access.Halt, access.Resume, access.Silence, access.Close, access.Seal, access.Revoke}
	w := newWorld(t, folder(t), config.ConsolePerson{Name: "ann", May: all, Approve: "seal"})
	ann, id := w.invited("ann"), w.ask("1.1").ID
	before, err := w.store.History(t.Context())
	must(t, err)
	for _, one := range routes() {
		w.Memory.limits = limiter{}
		method, path, right := one.needs(t)
		query := url.Values{"of": {id}, "why": {"w"}, "verdict": {"true"}, "csrf": {ann.csrf}}.Encode()
		if answer := ann.get(path + "?" + query); !strings.Contains(answer.Header().Get("Content-Security-Policy"), "frame-ancestors 'none'") {
			t.Errorf("%s has no policy", path)
		}
		if method == "GET" {
			continue
		}
		for from, body := range map[string]string{"https://evil.example": query, "null": query, "": query, origin: "csrf=guessed"} {
			ann.header.Set("Origin", from)
			answer := ann.do(method, path+"?"+query, body)
			if (from != origin || right != "") && strings.TrimSpace(answer.Body.String()) != errForged.Error() {
				t.Errorf("%s from %q: %d %s", one.pattern, from, answer.Code, answer.Body)
			}
		}
	}
	if after, err := w.store.History(t.Context()); err != nil || after.Writes != before.Writes {
		t.Errorf("the store was written to: %v, then %v; %v", before, after, err)
	}
}

func TestItIsServedOnlyWithTLSAndThroughItsProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t))
	for _, c := range []struct {
		address, peer, proto string
		want                 int
	}{
		{"http://" + host, proxy, "https", 200}, {origin, proxy, "", 200},
		{"http://" + host, proxy, "http", 403}, {"http://" + host, "192.0.2.2", "https", 403}, {origin, "192.0.2.2", "https", 403},
	} {
		r, answer := httptest.NewRequest("GET", c.address+"/login", nil), httptest.NewRecorder()
		r.RemoteAddr = c.peer + ":1"
		r.Header.Set("X-Forwarded-Proto", c.proto)
		if w.ServeHTTP(answer, r); answer.Code != c.want {
			t.Errorf("%+v: %d", c, answer.Code)
		}
	}
}

func TestRateAndSizeAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, folder(t), approver("ann", ""))
		ann, flood := w.invited("ann"), w.browser()
		answered := 0
		for i := range 2 * burst {
			flood.header.Set("X-Forwarded-For", fmt.Sprint("10.9.9.", i)) // his own word, before that of the proxy
			if flood.get("/login").Code == http.StatusOK {
				answered++
			}
		}
		if ann.address = flood.address; answered != burst || ann.get("/").Code != 200 || w.browser().get("/login").Code != 200 {
			t.Errorf("%d were answered, or others are locked out", answered)
		}
		time.Sleep(time.Second)
		if code := flood.post("/login", url.Values{"credential": {strings.Repeat("x", maxBody)}}).Code; code != http.StatusConflict {
			t.Errorf("a large form: %d", code)
		}
	})
}

func FuzzALoginLeadsOnlyToOurOwnPages(f *testing.F) {
	for _, next := range []string{"/incidents/inc-1", "//evil.example", `/\evil.example`, "https://evil.example", "/a/..//b", "/\t/evil", "/a\n"} {
		f.Add(next)
	}
	if kept := "/identity?cluster=prod&subject=entity%3Ae-1"; local(kept) != kept {
		f.Errorf("%s is lost", kept)
	}
	f.Fuzz(func(t *testing.T, next string) {
		to := local(next)
		if u, err := url.Parse(to); err != nil || u.Host != "" || u.Scheme != "" || strings.ContainsAny(to, "\\\t\n") || strings.Contains(u.Path, "//") {
			t.Errorf("%q leads to %q", next, to)
		}
	})
}

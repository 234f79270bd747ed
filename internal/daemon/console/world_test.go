package console

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-webauthn/webauthn/protocol/webauthncbor"
	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

const (
	host   = "console.example.com"
	origin = "https://" + host
	proxy  = "192.0.2.1" // httptest's peer
)

var root = access.Principal{Name: "root", Admin: true}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// world is a console behind a proxy, on the real service and a real store. No Vault and no responder stand behind it.
type world struct {
	t testing.TB
	*Console
	store   *store.Store
	deps    service.Deps
	target  response.Target
	clients int
	failing error
}

func folder(t testing.TB) string {
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o700))
	return dir
}

func newWorld(t testing.TB, dir string, people ...config.ConsolePerson) *world {
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	w := &world{t: t, store: s, target: response.Target{Name: "prod", Nodes: []response.TargetNode{{Name: "vault-1", Agent: "001"}}}}
	cfg := config.Default()
	cfg.Store.Dir, cfg.Decide.HaltFile = dir, filepath.Join(dir, "halt-by-hand")
	cfg.Console.URL, cfg.Console.Listen, cfg.Console.Proxies, cfg.Console.People = origin, "127.0.0.1:1", []string{proxy + "/32"}, people
	w.deps = service.Deps{
		Config: cfg, Store: s, Silences: s, Records: s.Reader(), Index: s, InForce: s, Credentials: s, Learner: pipeline.NewMemory(),
		Approvals: approval.NewDesk(approval.Config{
			Store: s, Targets: []response.Target{w.target}, Terms: func(escalation.Action) approval.Terms { return twoPeople },
			Roster: func(ctx context.Context) (*access.Roster, error) {
				accounts, _ := w.deps.Config.ConsoleGrants()
				removals, err := s.Removals(ctx)
				users := access.Table{{ID: 1001, Approve: escalation.Seal}, {ID: 1002, Approve: escalation.Seal}}
				return &access.Roster{Users: users, Accounts: accounts, Removals: removals}, err
			},
			ClusterState: func(context.Context, string) (escalation.State, error) { return escalation.State{}, nil },
		}),
		Usage: s.Reader(), Catalog: noVault{},
		Responder: noVault{}, Readiness: noVault{}, Vault: noVault{},
		Status: func(context.Context) service.Status { return service.Status{} }, Vitals: func() []service.Vitals { return nil },
		LedgerSize: s.LedgerSize, HaltLock: new(sync.Mutex), Committed: func() {}, Report: report.Nobody,
	}
	w.reload(new(Memory))
	return w
}

var twoPeople = approval.Terms{Needed: 2, Within: 15 * time.Minute}

// noVault previews a seal. Whatever would act panics, which the console answers with 500.
type noVault struct {
	service.Responder
	service.Readiness
	service.Vault
}

func (noVault) Preview(_ context.Context, c response.Command) (response.Preview, error) {
	return response.Preview{Cluster: "prod", Action: c.Action}, nil
}

func (noVault) PolicyTexts(string) usage.PolicyTexts { return nil }

func (noVault) Inventory(context.Context, string, string) *usage.Inventory { return nil }

func (noVault) Drilled(context.Context, string) (time.Time, error) { return time.Time{}, nil }

func (w *world) reload(memory *Memory) {
	var err error
	w.deps.LoggedIn = memory.LoggedIn
	w.Console, err = New(Deps{
		Config: w.deps.Config, Service: service.New(w.deps), Store: w.store, Memory: memory, Report: report.Nobody,
		Failing: func() error { return w.failing },
	})
	must(w.t, err)
}

// ask has a rule ask two people for a seal.
func (w *world) ask(alert string) approval.Approval {
	now := time.Now()
	a := approval.New(w.target, response.Trigger{
		Decision: escalation.Decision{Wanted: escalation.Seal, Asks: escalation.Seal, Rule: "r"}, AlertID: alert, Subject: "entity:e",
		Name: "mallory", Evidence: response.Evidence{Alerted: now},
	}, twoPeople, now)
	must(w.t, w.store.Commit(w.t.Context(), store.Commit{At: now, Approvals: []approval.Approval{a}}))
	return a
}

func (w *world) entries(kinds ...ledger.Kind) []ledger.Entry {
	all, err := w.store.Reader().Entries(w.t.Context(), kinds...)
	must(w.t, err)
	return all
}

// browser has a cookie, an address of its own, and an authenticator with one ES256 key.
type browser struct {
	w               *world
	address, cookie string
	csrf            string
	header          http.Header

	key     *ecdsa.PrivateKey
	id      []byte
	handle  string
	counter uint32
	flags   byte
	origin  string // as its client data has it
}

// Flags of authenticator data (WebAuthn level 3, 6.1).
const (
	present  = 1
	verified = 4
	attested = 64
)

func (w *world) browser() *browser {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(w.t, err)
	w.clients++
	return &browser{
		w: w, address: fmt.Sprintf("10.0.%d.%d", w.clients/256, w.clients%256), header: http.Header{"Origin": {origin}, "X-Console": {"1"}},
		key: key, id: []byte(rand.Text()), flags: present | verified, origin: origin,
	}
}

var csrfField = regexp.MustCompile(`name="csrf" value="(\w+)"`)

func (b *browser) do(method, path, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header = b.header.Clone()
	r.Header.Set("X-Forwarded-Proto", "https")
	r.Header.Add("X-Forwarded-For", b.address)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Add("Cookie", sessionCookie+"="+b.cookie)
	answer := httptest.NewRecorder()
	b.w.ServeHTTP(answer, r)
	for _, c := range answer.Result().Cookies() {
		if c.Name == sessionCookie {
			b.cookie = c.Value
		}
	}
	return answer
}

func (b *browser) get(path string) *httptest.ResponseRecorder { return b.do("GET", path, "") }

func (b *browser) post(path string, form url.Values) *httptest.ResponseRecorder {
	if !form.Has("csrf") {
		form.Set("csrf", b.csrf)
	}
	return b.do("POST", path, form.Encode())
}

func (b *browser) ok(answer *httptest.ResponseRecorder) string {
	b.w.t.Helper()
	if answer.Code != http.StatusOK {
		b.w.t.Fatalf("status %d: %s", answer.Code, answer.Body)
	}
	return answer.Body.String()
}

// loggedIn reads the session's token for forms, as a page gives it.
func (b *browser) loggedIn() *browser {
	b.csrf = csrfField.FindStringSubmatch(b.ok(b.get("/account")))[1]
	return b
}

func (w *world) invitation(name string) string {
	issued, err := w.Service.Invite(w.t.Context(), root, service.Inviting{Name: name})
	must(w.t, err)
	_, secret, _ := strings.Cut(issued.Secret, "#")
	return secret
}

// invited is somebody who has followed an invitation.
func (w *world) invited(name string) *browser {
	b := w.browser()
	b.ok(b.register(w.invitation(name)))
	return b.loggedIn()
}

// fromProvider is somebody whom the provider has just named.
func (w *world) fromProvider(subject string, groups ...string) *browser {
	b := w.browser()
	var err error
	b.cookie, err = w.gate.Admit(login.Identity{
		Account: access.Account{Method: access.ByOIDC, ID: subject, Name: subject, Groups: groups}, Authenticated: time.Now(),
	})
	must(w.t, err)
	return b.loggedIn()
}

var encoded = base64.RawURLEncoding.EncodeToString

func (b *browser) credential(kind, options string, parts func(client, data []byte) map[string]string) string {
	client, _ := json.Marshal(map[string]string{"type": kind, "challenge": gjson.Get(options, "publicKey.challenge").Str, "origin": b.origin})
	rp := sha256.Sum256([]byte(host))
	b.counter++
	response := parts(client, binary.BigEndian.AppendUint32(append(rp[:], b.flags), b.counter))
	response["clientDataJSON"] = encoded(client)
	text, _ := json.Marshal(map[string]any{"id": encoded(b.id), "rawId": encoded(b.id), "type": "public-key", "response": response})
	return string(text)
}

func (b *browser) create(options string) string {
	b.handle = gjson.Get(options, "publicKey.user.id").Str
	return b.credential("webauthn.create", options, func(_, data []byte) map[string]string {
		point, _ := b.key.PublicKey.Bytes()
		public, _ := webauthncbor.Marshal(map[int]any{1: 2, 3: -7, -1: 1, -2: point[1:33], -3: point[33:]})
		data[32] |= attested
		data = slices.Concat(data, make([]byte, 16), []byte{0, byte(len(b.id))}, b.id, public)
		object, _ := webauthncbor.Marshal(map[string]any{"fmt": "none", "attStmt": map[string]any{}, "authData": data})
		return map[string]string{"attestationObject": encoded(object)}
	})
}

func (b *browser) assert(options string) string {
	return b.credential("webauthn.get", options, func(client, data []byte) map[string]string {
		sum := sha256.Sum256(client)
		signed := sha256.Sum256(slices.Concat(data, sum[:]))
		signature, _ := ecdsa.SignASN1(rand.Reader, b.key, signed[:])
		return map[string]string{"authenticatorData": encoded(data), "signature": encoded(signature), "userHandle": b.handle}
	})
}

func (b *browser) register(invitation string) *httptest.ResponseRecorder {
	options := b.post("/register/challenge", url.Values{"invitation": {invitation}})
	if options.Code != http.StatusOK {
		return options
	}
	return b.post("/register", url.Values{"credential": {b.create(options.Body.String())}})
}

func (b *browser) login() *httptest.ResponseRecorder {
	return b.post("/login", url.Values{"credential": {b.assert(b.ok(b.post("/login/challenge", url.Values{})))}})
}

var hiddenField = regexp.MustCompile(`type="hidden" name="(\w+)" value="([^"]*)"`)

// read gives the form of an act's page.
func (b *browser) read(act, of string) url.Values {
	b.w.t.Helper()
	form := url.Values{"why": {"a reason"}}
	for _, field := range hiddenField.FindAllStringSubmatch(b.ok(b.get("/act/"+act+"?of="+of)), -1) {
		form.Set(field[1], field[2])
	}
	return form
}

// signed gives it with an assertion.
func (b *browser) signed(act, of string) url.Values {
	b.w.t.Helper()
	form := b.read(act, of)
	form.Set("credential", b.assert(b.ok(b.post("/act/"+act+"/challenge", form))))
	return form
}

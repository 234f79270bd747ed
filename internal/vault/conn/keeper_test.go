package conn

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"

	"go.uber.org/goleak"

	"custom-vault/test/golden"
)

// memory is a Vault in memory for one token after another, with bubble time: no socket, so that a test may let a day
// pass. It behaves as Vault's renew-self does: a periodic token gets its whole period anew, a lapsed one is invalid.
type memory struct {
	mu        sync.Mutex
	tokens    map[string]*leased // token → its lease
	current   string
	logins    map[string]string // secret id → token
	failure   vaultclient.Failure
	forbidden string // a path
	calls     []string
	onInvalid func()
}

type leased struct {
	accessor, entity string
	period           time.Duration
	until            time.Time
	dead             bool
	uses             int            // how many requests it is for; 0: any number
	says             map[string]any // what lookup-self says besides
}

func (m *memory) Call(_ context.Context, operation vaultcluster.Operation, path string, body map[string]any) (vaultcluster.Answer, vaultclient.Failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls = append(m.calls, path)
	if m.failure != vaultclient.None {
		return vaultcluster.Answer{}, m.failure
	}
	if path == m.forbidden {
		return vaultcluster.Answer{}, vaultclient.NotPermitted
	}
	if path == "auth/approle/login" {
		token, ok := m.logins[fmt.Sprint(body["secret_id"])]
		if !ok {
			return vaultcluster.Answer{}, vaultclient.Rejected
		}
		return vaultcluster.Answer{Auth: &vaultcluster.Auth{Token: secret.New([]byte(token)), Accessor: m.tokens[token].accessor}}, vaultclient.None
	}
	token, ok := m.tokens[m.current]
	if !ok || token.dead || token.period > 0 && time.Now().After(token.until) {
		go m.onInvalid()
		return vaultcluster.Answer{}, vaultclient.OwnTokenInvalid
	}
	if token.uses > 0 {
		token.uses--
		token.dead = token.uses == 0
	}
	switch path {
	case "auth/token/lookup-self":
		data := map[string]any{"accessor": token.accessor, "entity_id": token.entity, "policies": []any{"wazuh-lookup"}, "renewable": token.period > 0}
		if token.period > 0 {
			data["period"] = json.Number(fmt.Sprint(int(token.period.Seconds())))
			data["ttl"] = json.Number(fmt.Sprint(int(time.Until(token.until).Seconds())))
			data["expire_time"] = token.until.Format(time.RFC3339Nano)
		}
		maps.Copy(data, token.says)
		return vaultcluster.Answer{Data: data}, vaultclient.None
	case "auth/token/renew-self":
		token.until = time.Now().Add(token.period)
		return vaultcluster.Answer{Auth: &vaultcluster.Auth{TTL: token.period, Renewable: true}}, vaultclient.None
	case "sys/audit-hash/file":
		return vaultcluster.Answer{Data: map[string]any{"hash": alert.HashPrefix + fmt.Sprint(body["input"])}}, vaultclient.None
	}
	panic(string(operation) + " " + path)
}

func (m *memory) Hash(ctx context.Context, device, value string) (string, vaultclient.Failure) {
	answer, failure := m.Call(ctx, vaultcluster.Update, vaultcluster.AuditHash+"/"+device, map[string]any{"input": value})
	return answer.Data.Text("hash"), failure
}

func (m *memory) SetToken(token secret.Text) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.current = string(token.Reveal())
	return nil
}

func (m *memory) Hold(bool)                  {}
func (m *memory) OnInvalidToken(tell func()) { m.onInvalid = tell }

func (m *memory) count(path string) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := 0
	for _, call := range m.calls {
		if call == path {
			n++
		}
	}
	return n
}

func (m *memory) fail(failure vaultclient.Failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failure = failure
}

// keep runs a keeper in the current bubble and returns it with the notes that it makes.
func keep(t *testing.T, vault Vault, source Source, devices ...string) (*Keeper, func() []report.Entry) {
	t.Helper()
	var mu sync.Mutex
	var notes []report.Entry
	k := newKeeper(keeperOptions{Vault: vault, Source: source, Devices: devices, Report: func(what any) {
		mu.Lock()
		defer mu.Unlock()
		notes = append(notes, what.(report.Entry))
	}})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		k.Run(ctx)
	}()
	t.Cleanup(func() { cancel(); <-done })
	return k, func() []report.Entry {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(notes)
	}
}

func periodic(period time.Duration) *leased {
	return &leased{accessor: "acc", period: period, until: time.Now().Add(period)}
}

func TestPeriodicTokenLivesOnByRenewal(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}}
		k, notes := keep(t, vault, Source{File: file}, "file")
		synctest.Wait()
		own := k.State()
		if !own.Valid || own.Period != time.Hour || !own.Renewable ||
			!slices.Equal(own.Accessors, []string{"acc", alert.HashPrefix + "acc"}) {
			t.Errorf("State = %+v", own)
		}
		if all := notes(); len(all) != 1 {
			t.Fatalf("notes at start: %+v", all)
		}
		golden.CheckLines(t, "at the start", notes()[0].Text, "1h0m0s")
		time.Sleep(4 * time.Hour)
		synctest.Wait()
		// 4 hours at 20 minutes each, give or take a tenth.
		if n := vault.count("auth/token/renew-self"); n < 10 || n > 14 {
			t.Errorf("%d renewals in 4 periods", n)
		}
		if n := vault.count("auth/token/lookup-self"); n != 1 {
			t.Errorf("%d lookups of itself", n)
		}
		if own := k.State(); !own.Valid || time.Until(own.Expires) < 15*time.Hour/24 || own.Problem != "" {
			t.Errorf("State = %+v", own)
		}
	})
}

func TestRenewalOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}}
		k, notes := keep(t, vault, Source{File: file})
		synctest.Wait()
		vault.fail(vaultclient.Sealed)
		time.Sleep(50 * time.Minute)
		tries := vault.count("auth/token/renew-self")
		if tries < 10 || tries > 60 {
			t.Errorf("%d tries to renew in an outage of 50 minutes", tries)
		}
		golden.CheckLines(t, "the problem", k.State().Problem, string(vaultclient.Sealed))
		vault.fail(vaultclient.None)
		time.Sleep(5 * time.Minute)
		if own := k.State(); !own.Valid || own.Problem != "" || time.Until(own.Expires) < 50*time.Minute {
			t.Errorf("after the outage: %+v", own)
		}
		if n := len(notes()); n > 3 {
			t.Errorf("%d notes about one outage: %+v", n, notes())
		}
	})
}

// While Vault is away, the renewal and the hashing of our accessor fail in turns, every few seconds.
func TestTroublesThatTakeTurnsAreToldOnceEach(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(30 * time.Minute)}}
		k, notes := keep(t, vault, Source{File: file}, "file")
		synctest.Wait()
		before := len(notes())
		vault.fail(vaultclient.Sealed)
		k.Rehash()
		time.Sleep(20 * time.Minute)
		synctest.Wait()
		during := notes()[before:]
		if len(during) != 2 {
			t.Errorf("%d lines in 20 minutes of an outage: %+v", len(during), during)
		}
		vault.fail(vaultclient.None)
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		after := notes()[before+len(during):]
		if len(after) != 2 || after[0].Level == report.Error || after[1].Level == report.Error || k.State().Problem != "" {
			t.Errorf("after it: %+v", after)
		}
	})
}

func TestInvalidTokenWaitsForTheFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour), "hvs.two": {accessor: "second", period: time.Hour, until: time.Now().Add(5 * time.Hour)}}}
		k, _ := keep(t, vault, Source{File: file})
		synctest.Wait()
		vault.mu.Lock()
		vault.tokens["hvs.one"].dead = true
		vault.mu.Unlock()
		time.Sleep(time.Hour) // the next renewal is refused
		synctest.Wait()
		if own := k.State(); own.Valid || !strings.Contains(own.Problem, "invalid") {
			t.Errorf("State = %+v", own)
		}
		calls := len(vault.calls)
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		if n := len(vault.calls) - calls; n != 0 {
			t.Errorf("%d calls with a token known to be invalid", n)
		}
		write(t, file, "hvs.two")
		time.Sleep(2 * pollEvery)
		synctest.Wait()
		if own := k.State(); !own.Valid || own.Accessors[0] != "second" || slices.Contains(own.Accessors, "acc") ||
			k.memory.Marks(k.cluster).Replaced["acc"].IsZero() {
			t.Errorf("with the new file: %+v", own)
		}
	})
}

func TestChangedFileIsTakenWhileTheOldTokenStillWorks(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour), "hvs.two": {accessor: "second", entity: "e", period: time.Hour, until: time.Now().Add(time.Hour)}}}
		k, _ := keep(t, vault, Source{File: file})
		synctest.Wait()
		write(t, file, "hvs.two")
		time.Sleep(2 * pollEvery)
		synctest.Wait()
		if own := k.State(); own.Accessors[0] != "second" || own.EntityID != "e" {
			t.Errorf("State = %+v", own)
		}
	})
}

func TestMissingFileIsAProblemThatHeals(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}}
		k, notes := keep(t, vault, Source{File: file})
		time.Sleep(10 * time.Minute)
		if own := k.State(); own.Valid || !strings.Contains(own.Problem, file) || len(vault.calls) != 0 {
			t.Errorf("State = %+v, %d calls", own, len(vault.calls))
		}
		if n := len(notes()); n != 1 {
			t.Errorf("%d notes about one missing file", n)
		}
		write(t, file, "hvs.one")
		time.Sleep(2 * pollEvery)
		if own := k.State(); !own.Valid || own.Problem != "" {
			t.Errorf("State = %+v", own)
		}
	})
}

func TestAppRoleLogsInAgain(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "first")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{
			tokens: map[string]*leased{"hvs.a": {accessor: "a", entity: "same", period: time.Hour, until: time.Now().Add(time.Hour)},
				"hvs.b": {accessor: "b", entity: "same", period: time.Hour, until: time.Now().Add(100 * time.Hour)}},
			logins: map[string]string{"first": "hvs.a"},
		}
		k, notes := keep(t, vault, Source{AppRole: &AppRole{Mount: "approle", RoleID: "r", SecretIDFile: file}})
		synctest.Wait()
		if own := k.State(); !own.Valid || own.EntityID != "same" || own.Accessors[0] != "a" {
			t.Fatalf("State = %+v", own)
		}
		// The token is revoked, and the secret id refused for a while.
		vault.mu.Lock()
		vault.tokens["hvs.a"].dead = true
		vault.logins = nil
		vault.calls = nil
		vault.mu.Unlock()
		time.Sleep(3 * time.Hour)
		tries := vault.count("auth/approle/login")
		if tries < 25 || tries > 36 {
			t.Errorf("%d logins in under three hours of refusals: rule 100851 counts five within five minutes", tries)
		}
		if own := k.State(); own.Valid || !strings.Contains(own.Problem, file) { // its words depend on the phase of the backoff
			t.Errorf("State = %+v", own)
		}
		vault.mu.Lock()
		vault.logins = map[string]string{"second": "hvs.b"}
		vault.mu.Unlock()
		write(t, file, "second")
		time.Sleep(2 * maxBackoff)
		synctest.Wait()
		if own := k.State(); !own.Valid || own.Accessors[0] != "b" || own.EntityID != "same" {
			t.Errorf("State = %+v", own)
		}
		for _, note := range notes() {
			if strings.Contains(note.Text, "first") || strings.Contains(note.Text, "hvs.") {
				t.Errorf("a secret in %q", note.Text)
			}
		}
	})
}

func TestTokenThatCannotBeRenewedSaysSo(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.root")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.root": {accessor: "root"}}}
		_, notes := keep(t, vault, Source{File: file})
		time.Sleep(25 * time.Hour)
		if n := vault.count("auth/token/renew-self"); n != 0 {
			t.Errorf("%d renewals of root", n)
		}
		if all := notes(); len(all) != 1 {
			t.Fatalf("notes: %+v", all)
		}
		golden.Check(t, "", notes()[0].Text)
	})
}

func TestLookupSelfMayBeForbidden(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}, failure: vaultclient.NotPermitted}
		k, notes := keep(t, vault, Source{File: file})
		time.Sleep(time.Hour)
		for _, path := range []string{"auth/token/lookup-self", "auth/token/renew-self"} {
			if n := vault.count(path); n != 1 {
				t.Errorf("asked %d times for %s, which is forbidden", n, path)
			}
		}
		if own := k.State(); !own.Valid || !strings.Contains(own.Problem, "lookup-self") || len(notes()) != 1 {
			t.Errorf("State = %+v, notes %+v", own, notes())
		}
	})
}

func TestTokenThatMayNotLookItselfUpIsRenewed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}, forbidden: "auth/token/lookup-self"}
		k, _ := keep(t, vault, Source{File: file})
		time.Sleep(24 * time.Hour)
		if own := k.State(); !own.Valid || time.Until(own.Expires) < 30*time.Minute {
			t.Errorf("State = %+v", own)
		}
	})
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// server starts a fake Vault, and a cluster that has no token for it yet.
func server(t *testing.T, opts vaultcluster.Options) (*vaultfake.Server, *vaultcluster.Cluster) {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "hvs.good", "OwnAccessor0000000000000")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	client, err := vaultclient.New(vaultclient.Config{Address: fake.URL, CAPEM: fake.CAPEM, Timeout: 2 * testbed.Patience})
	if err != nil {
		t.Fatal(err)
	}
	opts.Nodes = []*vaultclient.Client{client}
	cluster := vaultcluster.New(opts)
	t.Cleanup(cluster.Close)
	return fake, cluster
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path+".new", []byte(content+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
}

// ids is a Trace that keeps the ids of answers.
type ids struct {
	mu  sync.Mutex
	ids []string
}

func (i *ids) Sending(string, string, time.Time) func(string) {
	return func(id string) {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.ids = append(i.ids, id)
	}
}

func (i *ids) have(all []string) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return !slices.ContainsFunc(all, func(id string) bool { return !slices.Contains(i.ids, id) })
}

// With a real connection: that Run itself gets a token, renews by http, and that an AppRole's login is audited as ours.
func TestRunAgainstAServer(t *testing.T) {
	t.Parallel()
	trace := &ids{}
	fake, cluster := server(t, vaultcluster.Options{Trace: trace})
	fake.Own("hvs.approle", "ApproleAccessor", map[string]any{"entity_id": "e-own", "period": 1, "ttl": 1, "policies": []string{"wazuh-lookup"}})
	fake.Role("role", "sekret", "hvs.approle")
	fake.Device("file")
	file := filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "sekret")
	k, _ := keep(t, cluster, Source{AppRole: &AppRole{Mount: "approle", RoleID: "role", SecretIDFile: file}}, "file")
	testbed.Until(t, "two renewals, and every request known as ours", func() bool {
		return fake.Count("auth/token/renew-self") >= 2 && trace.have(fake.RequestIDs())
	})
	own := k.State()
	if !own.Valid || own.EntityID != "e-own" || !slices.Contains(own.Accessors, "ApproleAccessor") || !slices.Contains(own.Accessors, fake.Hash("file", "ApproleAccessor")) {
		t.Errorf("State = %+v", own)
	}
	if fake.Requests()[0].Method != http.MethodPut || fake.Requests()[0].Header.Get("X-Vault-Token") == "hvs.approle" {
		t.Error("the first request must be the login")
	}
}

func TestARevokedTokenIsKnownAtOnceAndReplaced(t *testing.T) {
	t.Parallel()
	fake, cluster := server(t, vaultcluster.Options{})
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.revoked")
	better := 0
	k := newKeeper(keeperOptions{Vault: cluster, Source: Source{File: file}, OnToken: func() { better++ }})
	ask := func() vaultclient.Failure {
		_, failure := cluster.Write(context.Background(), vaultcluster.LookupAccessor, map[string]any{"accessor": "OwnAccessor0000000000000"})
		return failure
	}
	if err := k.Login(context.Background()); err != nil {
		t.Fatal(err)
	}
	for range 20 {
		if failure := ask(); failure != vaultclient.OwnTokenInvalid {
			t.Fatal(failure)
		}
	}
	if own := k.State(); own.Valid || own.Problem == "" || len(fake.Requests()) != 1 {
		t.Errorf("after %d requests: State = %+v", len(fake.Requests()), own)
	}
	write(t, file, "hvs.good")
	if err := k.Login(context.Background()); err != nil {
		t.Fatal(err)
	}
	if failure := ask(); failure != vaultclient.None || better != 2 {
		t.Errorf("with the new token: %q, %d signals", failure, better)
	}
}

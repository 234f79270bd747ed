package leak

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/vault"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startStage(t *testing.T) *stage {
	t.Helper()
	s, err := start(t.Context(), "../../..", t.TempDir(), io.Discard)
	must(t, err)
	t.Cleanup(func() { must(t, s.Stop()) })
	return s
}

func (s *stage) check(t *testing.T, stdin string, want map[string]string, args ...string) gjson.Result {
	t.Helper()
	must(t, s.Idle(t.Context()))
	answer, err := s.ask(t.Context(), stdin, args...)
	must(t, err)
	must(t, expect(answer, want))
	return answer
}

// childProcesses returns the arguments and the environment of each process that this test has started.
func childProcesses(t *testing.T) (all []byte) {
	t.Helper()
	lists, err := filepath.Glob("/proc/self/task/*/children")
	must(t, err)
	for _, list := range lists {
		pids, _ := os.ReadFile(list) // the thread may have ended
		for pid := range strings.FieldsSeq(string(pids)) {
			arguments, _ := os.ReadFile("/proc/" + pid + "/cmdline")
			environment, _ := os.ReadFile("/proc/" + pid + "/environ")
			all = slices.Concat(all, arguments, environment)
		}
	}
	return all
}

// lookUpSlowly returns the process list from while the command has read the value and waits for the end of its input.
func (s *stage) lookUpSlowly(t *testing.T, value string, args ...string) (output string, processes []byte) {
	t.Helper()
	stdin, typed := io.Pipe()
	listed := make(chan []byte, 1)
	go func() {
		_, _ = io.WriteString(typed, value)
		listed <- childProcesses(t)
		_ = typed.Close()
	}()
	out, err := s.Feed(t.Context(), stdin, append([]string{"leak"}, args...)...)
	must(t, err)
	return out.Stdout + out.Stderr, <-listed
}

func TestAValueThatIsLookedUpAppearsNowhere(t *testing.T) {
	s, ctx := startStage(t), t.Context()
	const unknown = "a-value-that-Vault-does-not-have"
	values := []string{s.password, unknown, s.tokens["reports"].ClientToken}
	places := make(map[string][]byte)
	for i, value := range values {
		output, processes := s.lookUpSlowly(t, value, []string{"--json", "--csv", "--cluster=prod"}[i])
		if !bytes.Contains(processes, []byte("\x00leak\x00")) || !bytes.Contains(processes, []byte("\x00serve\x00")) {
			t.Fatalf("the process list lacks the command or the daemon: %q", processes)
		}
		places[fmt.Sprint("output ", i)] = []byte(output)
		places[fmt.Sprint("process list ", i)] = processes
	}
	for i, args := range [][]string{{unknown}, {"--file", unknown}, {"--" + unknown}} {
		out, err := s.Run(ctx, append([]string{"leak"}, args...)...)
		if err != nil || out.Code != 2 {
			t.Errorf("%q: %+v, %v", args, out, err)
		}
		places[fmt.Sprint("usage error ", i)] = []byte(out.Stdout + out.Stderr)
	}
	hash, err := s.Vault.Root().AuditHash(ctx, story.AuditDevice, s.password)
	must(t, err)
	must(t, s.Idle(ctx))
	must(t, s.Vault.Root().DisableAudit(ctx, story.AuditDevice))
	failed, err := s.Feed(ctx, strings.NewReader(unknown), "leak")
	if err != nil || failed.Code != 7 {
		t.Errorf("without an audit device: %+v, %v", failed, err)
	}
	places["error"] = []byte(failed.Stdout + failed.Stderr)
	ledger, err := s.enrich(ctx, "", "ledger", "show", "--json")
	must(t, err)
	if n := strings.Count(strings.ReplaceAll(ledger, " ", ""), `"kind":"leak"`); n != 4 {
		t.Errorf("the ledger has %d lookups, want 4:\n%s", n, ledger)
	}

	// The site's folder has the store, the daemon's log, alerts.json with our events, and Vault's logs.
	must(t, filepath.WalkDir(s.Path(), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			places[path], _ = os.ReadFile(path) // a temporary file may be gone
		}
		return nil
	}))
	if len(places[filepath.Join(s.Store(), "state.db")]) == 0 || !bytes.Contains(places[s.Story.AuditFile], []byte(hash)) {
		t.Fatal("the search does not cover the store and the audit log")
	}
	digits := strings.TrimPrefix(hash, "hmac-sha256:")[:16]
	raw, err := hex.DecodeString(digits)
	must(t, err)
	for place, content := range places {
		var sought []string
		for _, value := range values {
			sought = append(sought, value, base64.RawStdEncoding.EncodeToString([]byte(value[:len(value)/3*3])))
		}
		if strings.HasPrefix(place, s.Store()) || !filepath.IsAbs(place) { // Vault's and Wazuh's logs have the hash
			sought = append(sought, digits, string(raw))
		}
		for _, text := range sought {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%s has %q", place, text)
			}
		}
	}
}

func TestEachKindOfValueIsTraced(t *testing.T) {
	s, ctx := startStage(t), t.Context()
	root := s.Vault.Root()
	_, err := root.Write(ctx, "sys/mounts/old", map[string]any{"type": "kv", "options": map[string]string{"version": "1"}})
	must(t, err)
	for _, values := range []map[string]any{{"nested": map[string]any{"list": []any{1, s.password}}}, {"pin": 7}} {
		_, err = root.Write(ctx, "old/app", values)
		must(t, err)
	}
	patch, err := root.WithHeader("Content-Type", "application/merge-patch+json").Do(ctx, http.MethodPatch, "secret/data/"+paymentsDB,
		map[string]any{"data": map[string]string{"username": "other"}})
	must(t, err)
	must(t, patch.Err(http.MethodPatch, paymentsDB))
	_, err = root.Do(ctx, http.MethodDelete, "secret/data/"+reportsDB, nil)
	must(t, err)
	s.check(t, "\ufeffDB_PASSWORD='"+s.password+"'\r\n", map[string]string{
		"secrets.#.[path,state,fields]": `[["secret/payments/db","current",["password"]],` +
			`["secret/reports/payments-db","deleted",["db_password"]],["old/app","replaced",["nested.list"]]]`,
		"secrets.0.version": "2",
	}, "leak")

	must(t, root.WritePolicy(ctx, "apps", `path "auth/token/create" { capabilities = ["update"] }`))
	parent := s.tokens["reports"]
	child, err := s.Vault.Client(parent.ClientToken).Issue(ctx, "auth/token/create", map[string]string{})
	must(t, err)
	s.check(t, parent.ClientToken, map[string]string{
		"credential.[kind,owner,state,accessor]": `["token","reports","live","` + parent.Accessor + `"]`,
		"credential.graph.#.[parent,kind]":       `[[-1,"secret-id"],[0,"token"],[1,"token"]]`,
		"credential.graph.2.name":                strconv.Quote(child.Accessor),
	}, "leak")
	must(t, root.RevokeAccessor(ctx, parent.Accessor))
	s.check(t, child.ClientToken, map[string]string{"credential.[owner,state]": `["reports","dead"]`, "credential.revoke": ""}, "leak")

	made, err := root.Write(ctx, "auth/approle/role/reports/secret-id", map[string]string{})
	must(t, err)
	s.check(t, gjson.GetBytes(made, "secret_id").Str, map[string]string{
		"credential.[kind,owner]": `["secret-id","auth/approle/role/reports"]`,
	}, "leak")

	for input, code := range map[string]int{strings.Repeat("\x01", 64<<10): 4, strings.Repeat("x", 64<<10+1): 2, " \n": 2} {
		if out, err := s.Feed(ctx, strings.NewReader(input), "leak"); err != nil || out.Code != code {
			t.Errorf("%d bytes: %+v, %v; want exit code %d", len(input), out, err, code)
		}
	}
}

func TestDecoysSurviveARestartAndAReenabledAuditDevice(t *testing.T) {
	s, ctx := startStage(t), t.Context()
	token := s.check(t, "", nil, "decoy", "create", "laptop of mia")
	login := s.check(t, "", nil, "decoy", "create", "--kind", "approle", "web-1")
	secret := s.check(t, "", map[string]string{"unwatched": "true"}, "decoy", "create", "--kind", "secret", "secret/old/admin")
	must(t, s.Daemon.Stop())
	must(t, s.Daemon.Start(ctx))

	root := s.Vault.Root()
	must(t, root.WriteSecret(ctx, story.Mount, "old/admin", map[string]string{"token": secret.Get("token").Str}))
	for _, d := range []gjson.Result{token, login, secret} {
		s.check(t, "", map[string]string{"passed": "true"}, "decoy", "test", d.Get("id").Str)
	}
	s.check(t, token.Get("token").Str, map[string]string{"decoy.place": `"laptop of mia"`}, "leak")
	s.check(t, "", map[string]string{"#": "3", "#.incident": "[]"}, "decoy", "list") // planting, testing and hashing are no uses

	s.check(t, "", nil, "decoy", "remove", secret.Get("id").Str)
	must(t, root.DisableAudit(ctx, story.AuditDevice))
	must(t, root.EnableFileAudit(ctx, story.AuditDevice, vault.FileAudit{File: s.Story.AuditFile, RawAccessors: true}))
	for range 20 {
		_, _, _ = s.attacker(token.Get("token").Str).ReadSecret(ctx, story.Mount, paymentsDB)
	}
	_, _ = s.attacker(secret.Get("token").Str).LookupSelf(ctx)
	_, _ = s.attacker("").Issue(ctx, "auth/approle/login",
		map[string]string{"role_id": login.Get("role_id").Str, "secret_id": login.Get("secret_id").Str})

	list := s.check(t, "", map[string]string{"#.incident|#": "2"}, "decoy", "list")
	for i, requests := range []string{"20", "1"} {
		d := list.Array()[i]
		s.check(t, "", map[string]string{
			"view.[type,severity]": `["decoy-used","high"]`, "view.actor.name": d.Get("place").Raw, "view.totals.requests": requests,
		}, "incident", "show", d.Get("incident").Str)
	}
	pages := 0
	for _, e := range s.All() {
		if e.Ours().Get("decision.rule").Str == "decoy-credential" && e.Level() == 14 {
			pages++
		}
	}
	if status, err := s.Vault.SealStatus(ctx); err != nil || status.Sealed || pages < 2 || pages > 6 {
		t.Errorf("Wazuh has %d pages about 21 uses of 2 decoys; seal status %+v, %v", pages, status, err)
	}
}

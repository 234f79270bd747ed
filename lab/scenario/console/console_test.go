package console

import (
	"context"
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/demo"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/vault"
)

// night is the site, and the people who are up.
type night struct {
	*demo.Console
	browser  context.Context
	ann, ben *phone
	theft    string // its incident
}

// The steps build on each other, as a night does, and the last one seals Vault.
func TestANightAtTheConsole(t *testing.T) {
	if os.Getenv("CHROMIUM") == "" {
		t.Skip("make test-console runs this")
	}
	site, err := demo.StartConsole(t.Context(), testbed.Home(t), "../../..", func(string) {})
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(site.Daemon.LastWords())
		}
		must(t, site.Close())
	})
	n := &night{Console: site, browser: startBrowser(t, site)}
	n.ann, n.ben = newPhone(t, n.browser, site), newPhone(t, n.browser, site)
	for _, step := range []struct {
		name string
		do   func(*testing.T)
	}{
		{"from the page to a revoked token", n.approve},
		{"two approvers are two people", n.twoApprovers},
		{"a proof is for one act and once", n.proofs},
		{"an invitation", n.invitation},
		{"rights", n.rights},
		{"the API", n.api},
		{"undo, silence and close", n.tidy},
		{"hostile text", n.hostile},
		{"each page", n.eachPage},
		{"a seal that a rule asks for", n.certified},
		{"Vault sealed and Wazuh down", n.sealed},
	} {
		if !t.Run(step.name, func(t *testing.T) { n.ann.t, n.ben.t = t, t; step.do(t) }) {
			return
		}
	}
}

func (n *night) enrich(t *testing.T, args ...string) string {
	t.Helper()
	out, err := n.Must(t.Context(), args...)
	must(t, err)
	return out
}

func (n *night) incidentOf(t *testing.T, name string) string {
	t.Helper()
	id := gjson.Get(n.enrich(t, "incident", "list", "--json", "--least", "watch"), `incidents.#(name=="`+name+`").id`).Str
	if id == "" {
		t.Fatalf("%s has no incident", name)
	}
	return id
}

// alive asks Vault itself about a token, once the daemon has nothing left to do.
func (n *night) alive(t *testing.T, token vault.Auth) bool {
	t.Helper()
	must(t, n.Idle(t.Context()))
	_, err := n.Vault.Client(token.ClientToken).From("10.20.9.9").LookupSelf(t.Context())
	if err != nil && vault.StatusOf(err) != http.StatusForbidden {
		t.Fatal(err)
	}
	must(t, n.Idle(t.Context())) // a use that the daemon read after an answer would be a new question
	return err == nil
}

var markdownLink = regexp.MustCompile(`\]\((https://[^)]+)\)`)

// page starts a chat, and gives the link in its first message about the thief.
func (n *night) page(t *testing.T) <-chan string {
	links := make(chan string, 1)
	chat := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // what is missing has no link
		text := gjson.GetBytes(body, "text").Str
		if link := markdownLink.FindStringSubmatch(text); link != nil && strings.Contains(text, "198.51.100.23") {
			select {
			case links <- link[1]:
			default:
			}
		}
	}))
	var err error
	chat.TLS, err = n.CA.ServerConfig(pki.Options{})
	must(t, err)
	chat.StartTLS()
	t.Cleanup(chat.Close)
	must(t, n.Change(t.Context(), map[string]any{"notify": []any{
		map[string]any{"name": "chat", "kind": "mattermost", "url": chat.URL + "/hooks/x", "ca_file": n.Path("tls", "ca.pem")},
	}}))
	return links
}

func (n *night) approve(t *testing.T) {
	links := n.page(t)
	stolen, incident, err := n.Steal(t.Context(), "payments-api")
	must(t, err)
	n.theft = incident
	ann := n.ann
	select {
	case link := <-links:
		ann.login(link, "ann")
	case <-time.After(patience):
		t.Fatal("no message about the theft has a link")
	}
	ann.sees("payments-api")
	ann.sees("198.51.100.23")
	ann.has("main[data-status=open] #next [data-action=approve]")
	if bottom := eval[float64](ann, control+`.getBoundingClientRect().bottom`, approveLink); bottom > phoneHeight {
		t.Errorf("the next step ends at %v, below the first screen", bottom)
	}
	n.trial(t)
	ann.press(approveLink)
	ann.press(registerButton)
	ann.has("[data-seconds]")
	if !n.alive(t, stolen) {
		t.Fatal("the token is gone before anybody has approved it")
	}
	ann.sign("approve", "this is no job of ours")
	ann.has("[data-effect=active]") // without a reload
	if n.alive(t, stolen) {
		t.Fatal("Vault still takes the token")
	}
	n.checkLedger(t, incident)
}

// checkLedger checks the assertion as an auditor would: with the entry alone, and none of the product's code.
func (n *night) checkLedger(t *testing.T, incident string) {
	entries := n.enrich(t, "ledger", "show", "--json", "--incident", incident)
	proof := gjson.Get(entries, `..#(kind=="asserted").assertion`)
	part := func(name string) []byte {
		decoded, err := base64.StdEncoding.DecodeString(proof.Get(name).Str)
		must(t, err)
		return decoded
	}
	block, _ := pem.Decode([]byte(proof.Get("public_key").Str))
	if block == nil {
		t.Fatalf("no public key in %s", entries)
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	must(t, err)
	challenge, client := sha256.Sum256(part("statement")), sha256.Sum256(part("client_data"))
	signed := sha256.Sum256(append(part("authenticator_data"), client[:]...))
	if !ecdsa.VerifyASN1(key.(*ecdsa.PublicKey), signed[:], part("signature")) ||
		gjson.GetBytes(part("client_data"), "challenge").Str != base64.RawURLEncoding.EncodeToString(challenge[:]) {
		t.Error("the signature is not over the statement")
	}
	statement, answered := gjson.ParseBytes(part("statement")), gjson.Get(entries, `..#(kind=="answered")`)
	for field, want := range map[string]string{
		"act": "approve", "account": "oidc:sub-ann", "origin": n.URL, "request.why": "this is no job of ours",
		"request.of": answered.Get("act").Str, "request.plan": answered.Get("sums.plan").Str,
	} {
		if got := statement.Get(field).Str; got != want || want == "" {
			t.Errorf("%s is %q, want %q", field, got, want)
		}
	}
}

func (n *night) twoApprovers(t *testing.T) {
	must(t, n.Change(t.Context(), map[string]any{"access": map[string]any{"approvers": map[string]any{"revoke": 2}}}))
	stolen, incident, err := n.Steal(t.Context(), "billing-worker")
	must(t, err)
	ann, ben := n.ann, n.ben
	ann.open("/incidents/" + incident) // her login has outlived the reload
	ann.press(approveLink)
	ann.sign("approve", "")
	ann.reads("the question after one approval", "#next p:has(> strong.whole)")
	ann.press(approveLink)
	if status := ann.send("/act/approve", ann.assertion("again")); status != http.StatusForbidden {
		t.Errorf("her second yes gets %d", status)
	}
	id := eval[string](ann, `document.querySelector("[name=of]").value`)
	if out, err := n.Run(t.Context(), "approve", id); err != nil || out.Code != 6 {
		t.Errorf("a yes by the command, which could be hers too: %+v, %v", out, err)
	}
	if !n.alive(t, stolen) {
		t.Fatal("one person was enough")
	}
	ben.login("/incidents/"+incident, "ben")
	ben.press(approveLink)
	ben.press(registerButton)
	ben.sign("approve", "")
	ben.has("[data-effect=active]")
	if n.alive(t, stolen) {
		t.Fatal("Vault still takes the token")
	}
}

func (n *night) proofs(t *testing.T) {
	ann, ben := n.ann, n.ben
	expect := func(what string, got, want int, halted bool) {
		t.Helper()
		out, err := n.Run(t.Context(), "status", "--json")
		if is := gjson.Get(out.Stdout, "halted"); err != nil || got != want || !is.Exists() || is.Bool() != halted {
			t.Fatalf("%s: status %d, want %d; halted is %s, want %t; %v", what, got, want, is, halted, err)
		}
	}
	with := func(fields, name, value string) string {
		values, err := url.ParseQuery(fields)
		must(t, err)
		values.Set(name, value)
		return values.Encode()
	}
	ann.open("/act/halt")
	ben.open("/act/halt")
	expect("without one", ann.send("/act/halt", with(ann.assertion("a"), "credential", "")), 403, false)
	expect("with another reason", ann.send("/act/halt", with(ann.assertion("a"), "why", "b")), 403, false)
	expect("for another act", ann.send("/act/seal", ann.assertion("a")), 403, false)
	bens := eval[string](ben, `document.querySelector("[name=csrf]").value`)
	expect("of another person", ben.send("/act/halt", with(ann.assertion("a"), "csrf", bens)), 403, false)
	good := ann.assertion("a migration is under way")
	expect("as it is meant", ann.send("/act/halt", good), 200, true)
	ann.open("/status")
	ann.has("[data-halted]")
	ann.sees("a migration is under way")
	ann.press("a[href='/act/resume']")
	ann.sign("resume", "it is over")
	expect("replayed", ann.send("/act/halt", good), 403, false)

	incident := "/incidents/" + n.incidentOf(t, "deploy-bot")
	ann.open(incident)
	ann.press(approveLink)
	late := ann.assertion("")
	ben.open(incident)
	ben.press("a[href^='/act/deny']")
	ben.sign("reject", "a test of the honey path")
	expect("after the question has ended", ann.send("/act/approve", late), 409, false)
	if entries := n.enrich(t, "ledger", "show", "--json"); len(gjson.Get(entries, `..#(kind=="asserted")#`).Array()) != 7 {
		t.Errorf("the ledger is to have four approvals, a halt, a resume and a refusal:\n%s", gjson.Get(entries, `..#(kind=="asserted")#.text`))
	}
}

func (n *night) invitation(t *testing.T) {
	link := n.enrich(t, "console", "invite", "ida")
	ida, other := newPhone(t, n.browser, n.Console), newPhone(t, n.browser, n.Console)
	ida.open(link)
	ida.press(registerButton)
	ida.has("[data-count]")
	other.open(link)
	other.enter(registerButton)
	other.has(".error:not(:empty)")

	ida.open("/account")
	ida.press("a[href='/act/passkey']")
	ida.sign("add a passkey", "")
	second := eval[string](ida, `document.querySelector(".notice code").textContent`)
	other.open("/login")
	other.open(second)
	other.press(registerButton)
	other.has("[data-count]")

	ida.press(logoutButton)
	ida.open("/trust")
	ida.press(passkeyLogin)
	ida.until(`location.pathname === "/trust"`)
	ida.reads("the page that she asked for", "h1")
	n.enrich(t, "console", "remove", "ida")
	ida.open("/trust")
	ida.enter(passkeyLogin)
	ida.reads("a removed passkey", ".error")
}

// The product's own tests try each route with each right. Here the rights come from the provider's groups.
func (n *night) rights(t *testing.T) {
	p := newPhone(t, n.browser, n.Console)
	p.login("/", "sam")
	p.reads("no rights", ".door p")
	p.login("/incidents/"+n.incidentOf(t, "root"), "rita")
	p.has("[data-unauthorized]")
	if links := eval[int](p, `document.querySelectorAll("[href^='/act/'], [href$='/close']").length`); links > 0 {
		t.Errorf("she is offered %d acts", links)
	}
	for _, act := range strings.Fields("approve deny seal release revoke undo halt resume silence unsilence") {
		status := p.open("/act/" + act)
		if status != http.StatusForbidden {
			t.Errorf("%s: %d", act, status)
		}
	}
}

func (n *night) tidy(t *testing.T) {
	ann := n.ann
	ann.open("/status")
	ann.sees("her password was guessed")
	ann.press("a[href^='/act/undo']")
	ann.sign("enable", "")
	_, _, err := n.Work(t.Context(), "mia")
	must(t, err)

	ann.fill("of", "dmitri")
	ann.press("form[action='/act/revoke'] button")
	ann.sign("disable", "he has made himself an orphan token")
	ann.has("[data-state=partly]")
	ann.sees("sys/policies/acl/default-extra") // the policy that he wrote is left to a person
	if _, _, err := n.Work(t.Context(), "dmitri"); vault.StatusOf(err) != http.StatusForbidden {
		t.Errorf("dmitri works: %v", err)
	}

	ann.open("/incidents/" + n.incidentOf(t, "cleanup-job"))
	ann.press("a[href^='/act/silence']")
	ann.sign("silence", "the team is told")
	ann.press("a[href^='/act/unsilence']") // the one that ends first
	ann.sign("end a silence", "")
	if left := gjson.Get(n.enrich(t, "silence", "list", "--json"), "#.why").Raw; left != `["the export runs until tonight"]` {
		t.Errorf("silences: %s", left)
	}

	ann.open("/incidents/" + n.theft)
	eval[bool](ann, `[...document.querySelectorAll(".checklist label")].find((l) => l.innerText.includes("billing/tls")).firstElementChild.checked = true`)
	ann.fill("why", "issued anew")
	ann.enter("#rotate button")
	const ticked = `[...document.querySelectorAll(".checklist label:has(:checked:disabled)")]`
	ann.until(ticked + `.some((l) => /billing\/tls.*\bann\b/s.test(l.innerText))`)
	for name, verdict := range map[string]string{"payments-api": "true", "deploy-bot": "benign"} {
		id := n.incidentOf(t, name)
		ann.open("/incidents/" + id + "/close")
		eval[bool](ann, `document.querySelector("[value=%s]").checked = true`, verdict)
		ann.fill("why", "the team has confirmed it")
		ann.press("form.verdict button")
		if got := gjson.Get(n.enrich(t, "incident", "show", "--json", id), "verdict.is").Str; got != verdict {
			t.Errorf("%s is closed as %q", name, got)
		}
	}
	ann.open("/trust")
	ann.has("[data-false-positives='1']")
}

func (n *night) hostile(t *testing.T) {
	const markup = `"'><img src=x onerror=alert(1) class=pwned><script class=pwned>alert(1)</script>{{.}}` + "\u202e"
	client, _, err := n.Work(t.Context(), "mail-relay")
	must(t, err)
	child, err := client.Issue(t.Context(), "auth/token/create", map[string]any{"display_name": markup, "meta": map[string]string{markup: markup}})
	must(t, err)
	thief := n.Vault.Client(child.ClientToken).From("198.51.100.99").WithHeader("User-Agent", "<img src=x class=pwned>")
	for _, path := range []string{url.PathEscape(markup) + "/x", "admin/break-glass"} {
		_, err := thief.Do(t.Context(), http.MethodGet, "secret/data/"+path, nil)
		must(t, err)
	}
	n.enrich(t, "silence", "add", "--subject", "mail-relay", "--why", markup)
	must(t, n.Idle(t.Context()))
	id, ann := n.incidentOf(t, "mail-relay"), n.ann
	n.enrich(t, "incident", "close", id, "--verdict", "true", "--why", markup)
	ann.open("/incidents/" + id)
	identity := eval[string](ann, `document.querySelector("[href^='/identity']").href`)
	for _, page := range []string{"/status", "/ledger", "/incidents/" + id, identity,
		"/incidents?deep=1&q=" + url.QueryEscape("<img"), "/incidents/inc-" + url.PathEscape(markup)} {
		ann.open(page)
		text := eval[string](ann, `document.body.textContent`)
		if eval[int](ann, `document.querySelectorAll(".pwned, main img, main script").length`) > 0 || strings.Contains(text, "\u202e") {
			t.Errorf("%s has taken text for markup", page)
		}
		if !strings.Contains(text, "<img src=x") {
			t.Errorf("%s does not show it:\n%s", page, text)
		}
	}
	n.enrich(t, "silence", "remove", gjson.Get(n.enrich(t, "silence", "list", "--json"), `#(why%"*pwned*").id`).Str)
}

func (n *night) certified(t *testing.T) {
	must(t, n.Change(t.Context(), map[string]any{"decide": map[string]any{"rules": "article"}}))
	client, auth, err := n.Work(t.Context(), "lena")
	for range 20 {
		must(t, err)
		_, _, err = client.ReadSecret(t.Context(), "secret", "support/database")
	}
	incident, err := n.Asked(t.Context(), "seal", auth.EntityID)
	must(t, err)
	ann := n.ann
	ann.open("/incidents/" + incident)
	ann.press(approveLink)
	ann.has("[data-cut-off]")
	ann.sees("lena")
	ann.sign("approve", "")
	ann.has("#certificate pre")
	got := eval[string](ann, `fetch(`+control+`.href).then((r) => r.text())`, "a[href$='/certificate']")
	if want := n.enrich(t, "incident", "certificate", incident); strings.TrimSpace(got) != want {
		t.Errorf("the certificate is\n%s\nwant\n%s", got, want)
	}
	n.inspect(t, ann, "certified", "/incidents/"+incident)
	must(t, n.Vault.Unseal(t.Context()))
	must(t, n.Vault.WaitActive(t.Context()))
	ann.open("/status")
	ann.has("[data-node=unsealed]")
}

func (n *night) sealed(t *testing.T) {
	ann := n.ann
	n.inspect(t, ann, "seal", "/act/seal?cluster=prod")
	ann.sign("seal", "a root token is in other hands")
	ann.has("[data-state=closed]")
	if status, err := n.Vault.SealStatus(t.Context()); err != nil || !status.Sealed {
		t.Fatalf("Vault says %+v, %v", status, err)
	}
	n.Manager.Stop()
	n.ben.open("/account")
	n.ben.press(logoutButton)
	n.ben.login("/status", "ben")
	n.ben.sees("a root token is in other hands")
	for _, page := range []string{"/incidents", "/incidents/" + n.theft, "/incidents/" + n.theft + "?vault=1", "/trust"} {
		if status := n.ben.open(page); status != http.StatusOK {
			t.Errorf("%s: %d", page, status)
		}
		n.ben.has("[data-sealed=prod]")
	}
	n.inspect(t, n.ben, "sealed", "/status")
	n.ben.press("a[href^='/act/release']")
	n.ben.sign("release", "")
	n.ben.reads("released", "[role=status] .notice.good")
}

package console

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"

	"custom-vault/lab/scenario/demo"
	"custom-vault/lab/testbed/golden"
)

// patience only ends what hangs.
const patience = time.Minute

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startBrowser starts one that trusts the site's certificate, and can resolve no name but localhost.
func startBrowser(t *testing.T, site *demo.Console) context.Context {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(os.Getenv("CHROMIUM")), chromedp.DisableGPU,
		chromedp.StartTimeout(patience), chromedp.Flag("ignore-certificate-errors-spki-list", site.Pin), chromedp.Flag("disable-quic", true),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))
	if os.Geteuid() == 0 { // as root it does not start with its sandbox
		options = append(options, chromedp.NoSandbox)
	}
	allocator, release := chromedp.NewExecAllocator(context.Background(), options...)
	browser, end := chromedp.NewContext(allocator)
	t.Cleanup(func() { end(); release() })
	must(t, chromedp.Do(browser))
	return browser
}

// phone is one person's browser, with cookies and an authenticator of its own.
type phone struct {
	t    *testing.T
	ctx  context.Context
	site *demo.Console

	mu         sync.Mutex
	complaints []string // of the browser: exceptions, and violations of the content security policy
}

func newPhone(t *testing.T, browser context.Context, site *demo.Console) *phone {
	ctx, end := chromedp.NewContext(browser, chromedp.WithNewBrowserContext())
	p := &phone{t: t, ctx: ctx, site: site}
	must(t, chromedp.Do(ctx))
	messages := chromedp.Console(ctx)
	var listening sync.WaitGroup
	listening.Go(func() {
		for message, err := range messages {
			if text := fmt.Sprint(message); err == nil && !strings.Contains(text, "Failed to load resource") {
				p.mu.Lock()
				p.complaints = append(p.complaints, text)
				p.mu.Unlock()
			}
		}
	})
	t.Cleanup(func() {
		end()
		listening.Wait()
		if len(p.complaints) > 0 {
			t.Errorf("the browser complains: %q", p.complaints)
		}
	})
	_, err := chromedp.Call(ctx, webauthn.Enable, webauthn.EnableParams{})
	must(t, err)
	_, err = chromedp.Call(ctx, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{Options: &webauthn.VirtualAuthenticatorOptions{
		Protocol: webauthn.AuthenticatorProtocolCtap2, Transport: webauthn.AuthenticatorTransportInternal,
		HasResidentKey: true, HasUserVerification: true, IsUserVerified: true, AutomaticPresenceSimulation: true,
	}})
	must(t, err)
	p.look(390, "light")
	return p
}

func (p *phone) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	must(p.t, chromedp.Do(ctx, steps...))
}

// phoneHeight is what the browser's own bars leave of a screen of 390 by 844.
const phoneHeight = 720

func (p *phone) look(width int64, scheme string) {
	p.t.Helper()
	height := map[int64]int64{390: phoneHeight, 1280: 800}[width]
	p.do(chromedp.EmulateViewport(width, height))
	_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
	})
	must(p.t, err)
}

func try[T any](p *phone, script string) (T, error) {
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
}

func eval[T any](p *phone, script string, args ...any) T {
	p.t.Helper()
	if len(args) > 0 {
		script = fmt.Sprintf(script, args...)
	}
	value, err := try[T](p, script)
	must(p.t, err)
	return value
}

// until waits for a condition, also across navigations.
func (p *phone) until(condition string, args ...any) {
	p.t.Helper()
	condition = fmt.Sprintf(condition, args...)
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(25 * time.Millisecond) {
		if holds, _ := try[bool](p, `document.readyState === "complete" && !!(`+condition+`)`); holds {
			return
		}
	}
	p.t.Fatalf("never: %s\nat %s:\n%s", condition, eval[string](p, "location.href"), p.text())
}

func (p *phone) text() string { return eval[string](p, "document.body.innerText") }

func (p *phone) sees(text string) {
	p.t.Helper()
	p.until(`document.body.innerText.includes(%q)`, text)
}

// reads waits for an element with a text, and compares the text with the golden file.
func (p *phone) reads(label, selector string) {
	p.t.Helper()
	p.until(control+`?.innerText`, selector)
	golden.Check(p.t, label, golden.MaskTimes(eval[string](p, control+`.innerText`, selector)))
}

// has waits for an element.
func (p *phone) has(selector string) {
	p.t.Helper()
	p.until(`document.querySelector(%q)`, selector)
}

// open loads a page of the console, and returns its status.
func (p *phone) open(address string) int {
	p.t.Helper()
	if !strings.HasPrefix(address, "https://") {
		address = p.site.URL + address
	}
	p.leaving(func() { eval[bool](p, `setTimeout(() => location.assign(%q)) > 0`, address) })
	return eval[int](p, `performance.getEntriesByType("navigation")[0].responseStatus`)
}

// leaving waits for the page that something leads to.
func (p *phone) leaving(do func()) {
	p.t.Helper()
	eval[bool](p, `window.left = true`)
	do()
	p.until(`!window.left`)
}

// Selectors of the controls that several tests use. A control is found by where it leads, not by its label.
const (
	approveLink    = "a[href^='/act/approve']"
	registerButton = "form[action='/register'] button"
	passkeyLogin   = "form[action='/login'] button"
	logoutButton   = "form[action='/logout'] button"
	signButton     = "form[data-passkey][action^='/act/'] button"
)

// control is the script that finds an element by its selector.
const control = `document.querySelector(%q)`

// press uses the keyboard, and waits for the next page. A live page keeps the focus where it is.
func (p *phone) press(selector string) {
	p.t.Helper()
	p.leaving(func() { p.enter(selector) })
}

func (p *phone) enter(selector string) {
	p.t.Helper()
	p.until(`((one) => (one?.focus(), one === document.activeElement))(`+control+`)`, selector)
	p.do(chromedp.KeyEvent("\r"))
}

func (p *phone) fill(name, value string) {
	p.t.Helper()
	eval[string](p, `document.querySelector("[name=%s]").value = %q`, name, value)
}

// login goes from any link through the provider, and back to where the link leads.
func (p *phone) login(link, name string) {
	p.t.Helper()
	p.open(link)
	p.press("a[href^='/login/oidc']")
	p.press("button[value='" + name + "']")
}

// sign goes through the page of an act.
func (p *phone) sign(act, why string) {
	p.t.Helper()
	p.fill("why", why)
	p.reads("the button to "+act, signButton)
	p.press(signButton)
}

// assertion has the passkey sign the form of this page, and returns what would be sent. post and ceremony are the console's own.
func (p *phone) assertion(why string) string {
	p.t.Helper()
	p.fill("why", why)
	return eval[string](p, `(async () => {
		const form = document.querySelector("form[data-passkey]"), fields = new URLSearchParams(new FormData(form));
		fields.set("credential", await ceremony("get", await post(form.action + "/challenge", fields)));
		return fields.toString();
	})()`)
}

// send posts a form, and returns the status.
func (p *phone) send(path, fields string) int {
	p.t.Helper()
	return eval[int](p, `fetch(%q, {method: "POST", body: new URLSearchParams(%q), headers: {"X-Console": "1"}}).then((r) => r.status)`, path, fields)
}

package console

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/tidwall/gjson"
)

var shots = flag.String("shots", "", "`folder` for pictures of each page, and of the first screen of each incident")

func (n *night) eachPage(t *testing.T) {
	ann, stranger := n.ann, newPhone(t, n.browser, n.Console)
	_, waiting, err := n.Steal(t.Context(), "search-indexer")
	must(t, err)
	ann.open("/incidents/" + waiting)
	approve := eval[string](ann, control+".href", approveLink)
	ann.open("/incidents/" + n.incidentOf(t, "katya"))
	identity := eval[string](ann, `document.querySelector("[href^='/identity']").href`)
	plan := "/responses/" + gjson.Get(n.enrich(t, "ledger", "show", "--json", "--incident", n.theft), `..#(kind=="planned").act`).Str
	ann.open("/secrets")
	secret := eval[string](ann, `document.querySelector(".headline").href`)
	ann.open(secret)
	reader := eval[string](ann, `document.querySelector(".headline").href`)
	ann.open("/status")
	ann.has("[data-canary=alive]")
	for name, page := range map[string]string{
		"queue": "/", "status": "/status", "ledger": "/ledger", "access": "/access", "close-several": "/close?id=" + waiting + "&id=" + n.theft,
		"incidents": "/incidents", "incident": "/incidents/" + waiting, "incident-closed": "/incidents/" + n.theft,
		"identity": identity, "trust": "/trust", "approve": approve, "close": "/incidents/" + n.incidentOf(t, "katya") + "/close",
		"account": "/account", "response": plan, "refusal": "/nowhere",
		"secrets": "/secrets", "secret": secret, "identities": "/identities", "identity-usage": reader,
	} {
		n.inspect(t, ann, name, page)
	}
	n.inspect(t, stranger, "login", "/login")
	n.inspect(t, stranger, "invite", "/invite")
}

// inspect has axe-core look at a page, at both widths and in both schemes.
func (n *night) inspect(t *testing.T, p *phone, name, page string) {
	defer p.look(390, "light")
	axe, err := os.ReadFile(os.Getenv("AXE"))
	must(t, err)
	p.open(page)
	eval[bool](p, `document.getElementById("live")?.click(), document.getElementById("benign")?.click(), true`) // it holds still
	eval[bool](p, string(axe)+"; true")
	for _, width := range []int64{1280, 390} {
		for _, scheme := range []string{"dark", "light"} {
			checked := (width == 390) == (scheme == "dark") // colours do not depend on the width, nor the layout on the scheme
			if !checked && *shots == "" {
				continue
			}
			p.look(width, scheme)
			view := fmt.Sprintf("%s-%d-%s", name, width, scheme)
			if eval[bool](p, `document.documentElement.scrollWidth > innerWidth`) {
				t.Errorf("%s is wider than the screen", view)
			}
			shoot(t, p, view, chromedp.FullScreenshot(100))
			shoot(t, p, "first/"+view, chromedp.CaptureScreenshot())
			if !checked {
				continue
			}
			for _, fault := range eval[[]string](p, `axe.run({preload: false, resultTypes: ["violations"]}).then((found) =>
				found.violations.map((v) => [v.impact, v.id, v.nodes[0].html, v.nodes[0].failureSummary].join(": ")))`) {
				t.Errorf("%s: %s", view, fault)
			}
		}
	}
}

// trial keeps what a person sees first of each incident.
func (n *night) trial(t *testing.T) {
	if *shots == "" {
		return
	}
	here := eval[string](n.ann, "location.href")
	n.ann.open("/incidents")
	for i, page := range eval[[]string](n.ann, `[...document.querySelectorAll(".headline")].map((a) => a.href)`) {
		n.ann.open(page)
		shoot(t, n.ann, fmt.Sprintf("incidents/%02d", i+1), chromedp.CaptureScreenshot())
	}
	n.ann.open(here)
}

func shoot(t *testing.T, p *phone, name string, capture chromedp.Action[[]byte]) {
	if *shots == "" {
		return
	}
	picture, err := chromedp.Run(p.ctx, capture)
	must(t, err)
	path := filepath.Join(*shots, name+".png")
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, picture, 0o644))
}

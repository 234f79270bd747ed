package view

import (
	"bytes"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/platform/display"
)

// loads finds what makes a browser run something, or ask somebody.
var loads = regexp.MustCompile(`(?i)<(script|img|iframe|object|embed|link|form|a|base|image|use|foreignobject)\b|<[^>]*\s(on[a-z]+|src|href|style)=|url\(|@import`)

// hostileNames are what an attacker calls himself so that a browser does something.
var hostileNames = []string{`<script>document.title="taken"</script>`, `"><img src=//evil.example/x onerror=alert(1)>`, "</title></style><b>", "{{.Hash}}\u202e"}

func hostilePage(t *testing.T, name string) []byte {
	t.Helper()
	from := kept(t, stolen(t))
	n, err := casefile.Read(t.Context(), from, "last", now)
	must(t, err)
	n.Sentence, n.Actor.Name, n.Cluster, n.Subject = name, name, name, name
	for i := range n.Paths {
		n.Paths[i].Path = name
	}
	for i := range n.Timeline {
		n.Timeline[i].Text, n.Timeline[i].Address = name, name
	}
	n.Tokens = []casefile.Token{{Key: "a", Accessor: "a", Name: name}, {Key: "b", Accessor: name, Parent: "a", Orphan: true}}
	n.Related = []casefile.Related{{ID: name, Name: name, How: name}}
	page, err := Incident{Incident: n}.Page(now)
	must(t, err)
	return page
}

func TestAPageShowsHostileNamesAsText(t *testing.T) {
	t.Parallel()
	for _, name := range hostileNames {
		page := hostilePage(t, name)
		if found := loads.Find(bytes.ReplaceAll(page, []byte(style), nil)); found != nil {
			t.Errorf("%q: the page has %q", name, found)
		}
		if shown := html.UnescapeString(string(page)); !strings.Contains(shown, display.Visible(name)) ||
			strings.Contains(shown, "\u202e") {
			t.Errorf("%q is not shown as it is", name)
		}
	}
	if found := loads.FindString(style); found != "" {
		t.Errorf("the style has %q", found)
	}
}

// In a real browser nothing runs, the style is taken, and nobody is asked for anything.
func TestSlowAPageInABrowser(t *testing.T) {
	t.Parallel()
	browser, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("there is no chromium: apt-get install chromium")
	}
	path, log := filepath.Join(t.TempDir(), "page.html"), filepath.Join(t.TempDir(), "net.json")
	must(t, os.WriteFile(path, hostilePage(t, strings.Join(hostileNames, " ")), 0o600))
	cmd := exec.CommandContext(t.Context(), browser, "--headless", "--no-sandbox", "--disable-gpu", "--enable-logging=stderr",
		"--log-net-log="+log,
		"--user-data-dir="+t.TempDir(), "--dump-dom", "file://"+path)
	var said bytes.Buffer
	cmd.Stderr = &said
	dom, err := cmd.Output()
	must(t, err)
	if !bytes.Contains(dom, []byte(" data-status=")) || bytes.Contains(dom, []byte("<script")) || bytes.Contains(dom, []byte("<img")) {
		t.Errorf("the browser made of it: %.2000s", dom)
	}
	if strings.Contains(said.String(), "Content Security Policy") {
		t.Errorf("the browser refuses a part of the page: %s", said.String())
	}
	asked, err := os.ReadFile(log)
	must(t, err)
	if bytes.Contains(asked, []byte("evil.example")) {
		t.Error("the browser has asked the attacker's host")
	}
}

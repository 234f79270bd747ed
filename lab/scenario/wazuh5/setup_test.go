package wazuh5

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/golden"
	"custom-vault/lab/wazuh/indexer"
)

const (
	repository = "../../.."
	ourDecoder = "decoder/custom-vault/0"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

// host is a manager of Wazuh 5 with the package of custom-vault.
type host struct {
	*testing.T
	home, config, dir string
	indexer           *indexer.Server
}

// layOut writes the files of the manager that setup reads.
func (h host) layOut() {
	must(h.T, os.MkdirAll(filepath.Join(h.home, "etc/outputs/default"), 0o750))
	testbed.Write(h, filepath.Join(h.home, "etc/wazuh-manager.conf"), 0o640, fmt.Sprintf(`<wazuh_config><indexer>
  <hosts><host>%s</host></hosts>
  <ssl><certificate_authorities><ca>etc/root-ca.pem</ca></certificate_authorities></ssl>
</indexer></wazuh_config>`, h.indexer.URL))
	testbed.Write(h, filepath.Join(h.home, "etc/root-ca.pem"), 0o640, read(h.T, h.indexer.CAFile))
	testbed.Write(h, filepath.Join(h.home, "etc/client.keys"), 0o640, "001 vault-1 any key\n")
	testbed.Write(h, filepath.Join(h.home, "VERSION.json"), 0o640, `{"version": "5.0.0", "stage": "rc2"}`)
	testbed.Write(h, filepath.Join(h.dir, "admin-password"), 0o600, indexer.AdminPassword)
}

func newHost(t *testing.T) host {
	t.Parallel()
	dir := testbed.Home(t)
	server, err := indexer.Start(indexer.Config{Dir: dir})
	must(t, err)
	t.Cleanup(server.Stop)
	h := host{T: t, dir: dir, home: filepath.Join(dir, "wazuh-manager"), config: filepath.Join(dir, "etc/config.yml"), indexer: server}
	h.layOut()
	must(t, os.MkdirAll(filepath.Join(dir, "etc/secrets"), 0o700))
	testbed.Write(t, h.config, 0o640, read(t, repository+"/packaging/config.yml"))
	return h
}

// setup runs enrich setup with the indexer's administrator, and returns its output.
func (h host) setup(wantExit int, args ...string) string {
	h.Helper()
	args = append([]string{
		"setup", "--yes", "--home", h.home, "--config", h.config, "--backups", filepath.Join(h.dir, "backups"),
		"--indexer-password-file", filepath.Join(h.dir, "admin-password"),
	}, args...)
	cmd := exec.Command(repository+"/build/bin/enrich", args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() != wantExit || bytes.Contains(out, []byte(indexer.AdminPassword)) {
		h.Fatalf("enrich %q: %v, want exit code %d\n%s", args, err, wantExit, out)
	}
	h.Logf("%s", out)
	return string(out)
}

// asColleague sends a request to the content manager as another user would, and returns the id of what it creates.
func (h host) asColleague(method, path, body string, args ...any) string {
	h.Helper()
	answer, err := indexer.Call(h.indexer.Content, method, "/_plugins/_content_manager"+path, fmt.Sprintf(body, args...))
	must(h.T, err)
	return answer.Get("message").Str
}

func (h host) addIntegration(title string) string {
	const body = `{"resource":{"category":"other","enabled":true,"metadata":{"title":%q,"author":"ann"}}}`
	return h.asColleague(http.MethodPost, "/integrations", body, title)
}

func (h host) addDecoder(integration, name, members string) string {
	const body = `{"integration":%q,"resource":{"name":%q,"metadata":{"author":"ann"}%s}}`
	return h.asColleague(http.MethodPost, "/decoders", body, integration, name, members)
}

// editPolicy replaces a part of the draft policy.
func (h host) editPolicy(from, to string) {
	policy := strings.Replace(h.indexer.Content.Space("draft").Get("policy").Raw, from, to, 1)
	h.asColleague(http.MethodPut, "/policy/draft", `{"resource":%s}`, policy)
}

func (h host) promoteAll(spaces ...string) {
	for _, space := range spaces {
		preview, err := indexer.Call(h.indexer.Content, http.MethodGet, "/_plugins/_content_manager/promote?space="+space, "")
		must(h.T, err)
		h.asColleague(http.MethodPost, "/promote", `{"space":%q,"changes":%s}`, space, preview.Get("changes").Raw)
	}
}

// addOwnContent gives the site an integration with a root decoder, in all spaces.
func (h host) addOwnContent() (integration string) {
	integration = h.addIntegration("site")
	root := h.addDecoder(integration, "decoder/site-root/0", "")
	h.editPolicy("{", fmt.Sprintf(`{"root_decoder":%q,`, root))
	h.promoteAll("draft", "test")
	return integration
}

// decoderID is empty if the space has no decoder of that name.
func (h host) decoderID(space, name string) string {
	return h.indexer.Content.Space(space).Get(`decoders.@values.#(name=="` + name + `").id`).Str
}

// state is all that setup may change.
func (h host) state() string {
	output, _ := filepath.Glob(filepath.Join(h.home, "etc/outputs/*/*"))
	secrets, _ := filepath.Glob(filepath.Join(filepath.Dir(h.config), "secrets/*"))
	content := h.indexer.Content
	return fmt.Sprintln(read(h.T, h.config), output, secrets, h.indexer.Accounts(),
		content.Space("draft"), content.Space("test"), content.Space("custom"))
}

func (h host) wantState(want string) {
	h.Helper()
	if got := h.state(); got != want {
		h.Errorf("the state is\n%s\nwant\n%s", got, want)
	}
}

func TestANewSiteGetsANeutralRoot(t *testing.T) {
	h := newHost(t)
	h.setup(0)

	ours, root := h.decoderID("custom", ourDecoder), h.indexer.Content.Space("custom").Get("policy.root_decoder").Str
	if ours == "" || root == "" || root != h.decoderID("custom", "decoder/core-wazuh-message/0") {
		t.Fatalf("custom: %s", h.indexer.Content.Space("custom"))
	}
	if read(t, filepath.Join(h.home, "etc/outputs/default/custom-vault.yml")) != read(t, repository+"/ossec-snippets/wazuh5/output.yml") {
		t.Error("the output is not the shipped one")
	}
	installed := h.state()
	h.setup(0)
	h.wantState(installed)

	h.setup(0, "--undo")
	if h.decoderID("draft", ourDecoder)+h.decoderID("test", ourDecoder)+h.decoderID("custom", ourDecoder) != "" {
		t.Errorf("the decoder is left: %s", h.state())
	}
	h.setup(0)
	if got := h.indexer.Content.Space("custom").Get("policy.root_decoder").Str; got != root {
		t.Errorf("the root is %q, and was %q", got, root)
	}
}

func TestTheDraftOfAnotherUserIsLeftBehind(t *testing.T) {
	h := newHost(t)
	h.addDecoder(h.addOwnContent(), "decoder/unfinished/0", `,"check":"x"`)
	must(t, os.Mkdir(filepath.Join(h.home, "etc/outputs/custom"), 0o750))
	before := h.state()

	h.setup(0)

	custom := h.indexer.Content.Space("custom")
	if h.decoderID("custom", ourDecoder) == "" || h.decoderID("test", "decoder/unfinished/0") != "" {
		t.Errorf("custom: %s", custom)
	}
	if custom.Get("policy.root_decoder").Str != h.decoderID("custom", "decoder/site-root/0") {
		t.Errorf("the root has changed: %s", custom)
	}
	read(t, filepath.Join(h.home, "etc/outputs/custom/custom-vault.yml"))
	h.setup(0, "--undo")
	h.wantState(before)
}

func TestSetupChangesNothingWhereItCannotFinish(t *testing.T) {
	obstacles := map[string]struct {
		named string // in the error
		plant func(h host, integration string)
	}{
		"a new integration in draft": {"draft", func(h host, _ string) { h.addIntegration("new") }},
		"a new integration in test": {"custom", func(h host, _ string) {
			h.addIntegration("new")
			h.promoteAll("draft")
		}},
		"a changed policy": {"draft", func(h host, _ string) {
			h.editPolicy(`"index_discarded_events":false`, `"index_discarded_events":true`)
		}},
		"a decoder that takes every line first": {"decoder/greedy/0", func(h host, integration string) {
			h.addDecoder(integration, "decoder/greedy/0", "")
			h.promoteAll("draft", "test")
		}},
		"no findings stream": {indexer.FindingsStream, func(h host, _ string) {
			_, err := indexer.Call(h.indexer.Backend(), http.MethodDelete, "/_data_stream/"+indexer.FindingsStream, "")
			must(h.T, err)
		}},
		"the user of another manager": {"wazuh-indexer-password", func(h host, _ string) { h.indexer.AddDaemon("custom-vault", "theirs") }},
		"no folder of outputs":        {"etc/outputs", func(h host, _ string) { must(h.T, os.RemoveAll(filepath.Join(h.home, "etc/outputs"))) }},
		"a wrong password": {"status 401", func(h host, _ string) {
			testbed.Write(h, filepath.Join(h.dir, "admin-password"), 0o600, "wrong")
		}},
		"Wazuh 6": {"6.0.0", func(h host, _ string) {
			testbed.Write(h, filepath.Join(h.home, "VERSION.json"), 0o640, `"version":"6.0.0"`)
		}},
	}
	for name, obstacle := range obstacles {
		t.Run(name, func(t *testing.T) {
			h := newHost(t)
			obstacle.plant(h, h.addOwnContent())
			before := h.state()
			_, failure, _ := strings.Cut(h.setup(1), "enrich: ")
			golden.CheckLines(t, "error", failure, obstacle.named)
			h.wantState(before)
		})
	}
}

func TestAnUndoWaitsForTheDraftsOfOthers(t *testing.T) {
	h := newHost(t)
	h.addOwnContent()
	h.setup(0)
	h.addIntegration("new")
	custom := h.indexer.Content.Space("custom").Raw

	h.setup(1, "--undo")
	if got := h.indexer.Content.Space("custom").Raw; got != custom || h.decoderID("draft", ourDecoder) == "" {
		t.Fatalf("the content has changed: %s", h.state())
	}
	h.promoteAll("draft", "test")
	h.setup(0, "--undo")
	if h.decoderID("custom", ourDecoder) != "" {
		t.Error("the decoder is left")
	}
}

func TestAnOlderDecoderIsReplacedButNeverAsTheRoot(t *testing.T) {
	h := newHost(t)
	h.addOwnContent()
	h.setup(0)
	installed, ours := h.state(), h.decoderID("draft", ourDecoder)
	h.asColleague(http.MethodPut, "/decoders/"+ours, `{"resource":{"name":%q,"check":"old","metadata":{"author":"custom-vault"}}}`, ourDecoder)
	h.promoteAll("draft", "test")

	h.setup(0)
	h.wantState(installed)

	h.editPolicy(`"root_decoder":"`+h.decoderID("draft", "decoder/site-root/0"), `"root_decoder":"`+ours)
	h.promoteAll("draft", "test")
	h.setup(1)
}

func TestTheDaemonsLoginMayOnlyCreateFindings(t *testing.T) {
	h := newHost(t)
	h.setup(0)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, h.indexer.CAFile)))
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	create := func(stream string) int {
		body := strings.NewReader(`{"@timestamp":"2026-01-01T00:00:00Z"}`)
		request, err := http.NewRequest(http.MethodPut, h.indexer.URL+"/"+stream+"/_create/a", body)
		must(t, err)
		request.SetBasicAuth("custom-vault", strings.TrimSpace(read(t, filepath.Join(h.dir, "etc/secrets/wazuh-indexer-password"))))
		answer, err := client.Do(request)
		must(t, err)
		must(t, answer.Body.Close())
		return answer.StatusCode
	}
	want := map[string]int{indexer.FindingsStream: 201, indexer.CommandsStream: 403, "wazuh-events-v5-security": 403}
	for stream, status := range want {
		if got := create(stream); got != status {
			t.Errorf("%s: status %d, want %d", stream, got, status)
		}
	}
	h.setup(0, "--indexer-commands")
	if got := create(indexer.CommandsStream); got != http.StatusCreated {
		t.Errorf("with --indexer-commands: status %d", got)
	}
}

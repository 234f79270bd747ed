package wazuhapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/test/golden"
)

// written are all requests that a client can make. The lab compares them with a description of the API, by a library
// that the product does not need: see `make contract`.
const written = "testdata/requests.jsonl"

// asked are all the questions that a client can ask, by its methods.
func asked() map[string]func(context.Context, *Client) {
	all := []wazuh.AgentID{"001", "002", "1024"}
	return map[string]func(context.Context, *Client){
		"ActiveResponse": func(ctx context.Context, c *Client) {
			for _, order := range []Order{seal(), {Command: "vault-seal0"}, {Command: `!sub\dir/x.y:z_1`, Arguments: []string{"<a>&", "é", ""}}} {
				_, _ = c.ActiveResponse(ctx, "001", order)
			}
		},
		"Granted": func(ctx context.Context, c *Client) { _, _, _ = c.Granted(ctx, "vault-seal", "vault_seal") },
		"Grant": func(ctx context.Context, c *Client) {
			for range 2 { // the second time it changes what is there
				_ = c.Grant(ctx, "vault-seal", "vault_seal", []byte("Aa1!secret"), []string{"active-response:command"}, []string{"agent:id:001"})
			}
		},
		"Withdraw": func(ctx context.Context, c *Client) {
			_ = c.Grant(ctx, "vault-seal", "vault_seal", []byte("Aa1!secret"), []string{"active-response:command"}, []string{"agent:id:001"})
			_ = c.Withdraw(ctx, "vault-seal", "vault_seal")
		},
		"Agents":            func(ctx context.Context, c *Client) { _, _ = c.Agents(ctx, all) },
		"CollectorStats":    func(ctx context.Context, c *Client) { _, _ = c.CollectorStats(ctx, "001") },
		"CollectorSettings": func(ctx context.Context, c *Client) { _, _ = c.CollectorSettings(ctx, "001") },
		"Clock":             func(ctx context.Context, c *Client) { _, _ = c.Clock(ctx) },
		"Machines":          func(ctx context.Context, c *Client) { _, _ = c.Machines(ctx) },
		"ResponsesDisabled": func(ctx context.Context, c *Client) { _, _ = c.ResponsesDisabled(ctx, "001") },
		"Rights":            func(ctx context.Context, c *Client) { _, _ = c.Rights(ctx) },
		"TryLogin":          func(ctx context.Context, c *Client) { _ = c.TryLogin(ctx) },
	}
}

func TestEachRequestOfTheClientIsWrittenDown(t *testing.T) {
	t.Parallel()
	var made [][]byte
	known := asked()
	for method := range reflect.TypeFor[*Client]().Methods() {
		if slices.Contains([]string{"Close", "Format"}, method.Name) {
			continue
		}
		ask := known[method.Name]
		if ask == nil {
			t.Errorf("the requests of Client.%s are not known: add it to asked", method.Name)
			continue
		}
		made = append(made, requestsOf(t, ask)...)
	}
	slices.SortFunc(made, bytes.Compare)
	got := bytes.Join(slices.CompactFunc(made, bytes.Equal), nil)
	if golden.Updating() {
		if err := os.WriteFile(written, got, 0o644); err != nil { //nolint:gosec // a file of the sources
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(written)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("the client makes other requests than %s says (go test ./internal/wazuhapi -update writes it):\n%s", written, got)
	}
}

// requestsOf are the requests of one method as lines.
func requestsOf(t *testing.T, ask func(context.Context, *Client)) (lines [][]byte) {
	t.Helper()
	d := newDirectory()
	api := newFakeAPI(t, func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/security/") && !strings.HasPrefix(r.URL.Path, "/security/users/me") {
			d.serve(w, r)
			return
		}
		answerJSON(w, `{}`)
	})
	api.login = func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost { // so that both ways to log in are seen
			answerProblem(w, http.StatusMethodNotAllowed, `{"title": "Method Not Allowed", "detail": "405: Method Not Allowed"}`)
			return
		}
		api.giveToken(w)
	}
	ask(t.Context(), clientOf(t, api, nil))
	for _, request := range api.seen() {
		var line bytes.Buffer
		encoder := json.NewEncoder(&line)
		encoder.SetEscapeHTML(false)
		err := encoder.Encode(struct {
			Method      string `json:"method"`
			Target      string `json:"target"`
			ContentType string `json:"content_type,omitempty"`
			Body        string `json:"body,omitempty"`
		}{request.method, request.target, request.contentType, string(request.body)})
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, line.Bytes())
	}
	if len(lines) < 2 {
		t.Errorf("nothing was asked: %s", lines)
	}
	return lines
}

package daemon_test

import (
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/vaultfake"
)

var histories = flag.Int("histories", 4, "how many random histories of an incident are played")

const (
	movesOfHistory  = 16
	ownersAddress   = "10.0.0.7"
	attackerAddress = "198.51.100.7"
)

// The rule busy counts all of bob's requests, so it pages for his own, too, once the attacker has begun.
const historyRules = `rules:
  - {name: intruder, when: outside, action: notify, severity: 12, reasons: [outside]}
  - {name: busy, when: last_10m.read_paths >= 2, action: notify, severity: 12, reasons: [busy]}
`

// After each move of a random history, every surface shows the model's status and totals.
func TestEverySurfaceAgreesWithTheModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*histories) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 37))
			s := newStage(t)
			s.read("first", ownersAddress, "own")
			s.play(move{"attack", "first"}, "0")
			for range movesOfHistory {
				s.play(s.model.nextMove(random), fmt.Sprint(random.IntN(4)))
			}
			s.checkMessage()
			must(t, s.end())
		})
	}
}

// stage is a daemon with a Vault, a chat service and the model.
type stage struct {
	*machine
	vault   *vaultfake.Server
	pages   *pages.Set
	model   history
	played  []move
	reads   int
	view    incidentview.View      // after the last move
	message atomic.Pointer[string] // the latest that the chat service was offered
}

func newStage(t *testing.T) *stage {
	t.Helper()
	m, vault := revokingMachine(t)
	s := &stage{machine: m, vault: vault, model: history{used: map[string]bool{}, revoked: map[string]bool{}, secrets: map[string]bool{}}}
	var err error
	s.pages, err = pages.Parse()
	must(t, err)
	for _, token := range attackersTokens {
		vault.Token(token, map[string]any{"entity_id": bobsEntity, "path": "auth/userpass/login/bob", "display_name": "userpass-bob"})
	}
	wazuh := newWazuhAPI(t, func(string) string { vault.Seal(true); return orderSent })
	chat := httptest.NewTLSServer(http.HandlerFunc(s.postpone))
	t.Cleanup(chat.Close)
	for name, text := range map[string][]byte{
		"api.pem": wazuh.CAPEM, "password": []byte("p"), "rules.yml": []byte(historyRules), "chat-url": []byte(chat.URL),
		"chat.pem": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: chat.Certificate().Raw}),
	} {
		must(t, os.WriteFile(m.path(name), text, 0o400))
	}
	m.configure(fmt.Sprintf(`  api: {addresses: [%[1]q], ca_file: %[2]s/api.pem, user: u, password_file: %[2]s/password}
clusters:
  - name: prod
    ca_file: %[2]s/ca.pem
    token_file: %[2]s/token
    responder_token_file: %[2]s/responder
    nodes: [{name: vault-1, address: %[3]q, agent: "001"}]
    sources: [{agent: "001", location: l, kind: audit}]
declared: {networks: [{name: office, cidrs: [10.0.0.0/8]}]}
decide: {rules: %[2]s/rules.yml, halt_file: %[2]s/halt}
notify: [{name: chat, kind: slack, url_file: %[2]s/chat-url, ca_file: %[2]s/chat.pem}]`, wazuh.URL, m.dir, vault.URL))
	m.allow("revoke, seal, halt, resume, close")
	m.start()
	return s
}

// postpone has the daemon offer each message again, so that there is always one about the present.
func (s *stage) postpone(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	text := string(body)
	s.message.Store(&text)
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusTooManyRequests)
}

// read writes the alert about a read, and waits for the decision.
func (s *stage) read(token, address, secret string) {
	s.reads++
	id := fmt.Sprint("1.", s.reads)
	auth := object{"accessor": token, "display_name": "userpass-bob", "entity_id": bobsEntity, "token_type": "service"}
	s.alerts(strings.Replace(readAlert(id, auth, "r-"+id, "secret/data/"+secret), ownersAddress, address, 1))
	s.decided(id)
}

func (s *stage) play(m move, secret string) {
	s.played = append(s.played, m)
	switch m.kind {
	case "attack":
		s.read(m.argument, attackerAddress, secret)
	case "work":
		s.read(m.argument, ownersAddress, "own")
	case "revoke":
		s.operate("revoke", m.argument, "--reason", "stolen")
	case "disable":
		s.operate("revoke", bobsEntity, "--reason", "stolen")
	case "undo":
		s.operate("undo", s.view.ID)
	case "seal":
		s.operate("seal", "--reason", "stolen", "--yes")
	case "unseal":
		s.vault.Seal(false)
		s.responded("reopened")
	case "halt", "resume":
		s.operate(m.kind)
	case "acknowledge":
		s.operate("incident", "ack", s.view.ID)
	case "close":
		s.operate("incident", "close", s.view.ID, "--verdict", m.argument, "--why", "reviewed")
	}
	s.model.apply(m, secret)
	s.awaitView()
	s.checkTerminal()
	s.checkPages()
}

func (s *stage) operate(args ...string) {
	if code, said := s.tries(args...); code != exit.Done {
		s.fail(fmt.Sprintf("enrich %q", args), said)
	}
}

func (s *stage) eventually(holds func() bool) bool {
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if holds() {
			return true
		}
	}
	return false
}

func (s *stage) fail(surface string, shown string) {
	s.t.Helper()
	s.t.Fatalf("%s disagrees with the model (%s, %+v) after %v:\n%s", surface, s.model.status(), s.model, s.played, shown)
}

// awaitView waits until the JSON agrees: a command can return before its result is stored.
func (s *stage) awaitView() {
	want := incidentview.Totals{Requests: s.model.requests, SecretsRead: len(s.model.secrets)}
	var text string
	agrees := s.eventually(func() bool {
		var shown struct{ View incidentview.View }
		text = s.prints("incident", "show", "last", "--json")
		must(s.t, json.Unmarshal([]byte(text), &shown))
		s.view = shown.View
		got := s.view.Totals
		got.OtherRequests = 0
		hasVerdict := s.model.verdict == "" || (s.view.Verdict != nil && s.view.Verdict.Is == s.model.verdict)
		return s.view.Status == s.model.status() && got == want && hasVerdict
	})
	if !agrees {
		s.fail("the JSON", text)
	}
}

// expect checks that a surface has some texts, however it wraps its lines.
func (s *stage) expect(surface, shown string, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(shown), " "), text) {
			s.fail(fmt.Sprintf("%s, which lacks %q,", surface, text), shown)
		}
	}
}

func (s *stage) checkTerminal() {
	s.expect("the terminal", s.prints("incident", "show", s.view.ID), s.view.StatusText, s.view.Summary)
	s.expect("the list", s.prints("incident", "list"), fmt.Sprint(s.view.ID, " ", s.view.Severity, " ", s.model.status(), " "))
}

func (s *stage) checkPages() {
	status := fmt.Sprintf("data-status=%q", s.model.status())
	totals := fmt.Sprintf(`data-requests="%d" data-secrets-read="%d"`, s.model.requests, len(s.model.secrets))

	s.prints("incident", "show", s.view.ID, "--html", s.path("page.html"))
	static, err := os.ReadFile(s.path("page.html"))
	must(s.t, err)
	must(s.t, os.Remove(s.path("page.html")))
	s.expect("the static page", string(static), status, totals)

	client := api.Find(s.path("config.yml"), "")
	one, err := api.Case.Call(s.t.Context(), client, s.view.ID)
	must(s.t, err)
	s.expect("the console", s.render(pages.Incident{Case: one}), status, totals)

	queue, err := api.Queue.Call(s.t.Context(), client, casefile.QueueQuery{})
	must(s.t, err)
	page := s.render(pages.Queue{Queue: queue})
	if s.model.status() != incident.StatusClosed {
		s.expect("the queue", page, fmt.Sprintf("data-id=%q %s", s.view.ID, status))
	} else if len(queue.Incidents) > 0 {
		s.fail("the queue", page)
	}
}

func (s *stage) render(content pages.Content) string {
	page, err := s.pages.Render(pages.Frame{}, content)
	must(s.t, err)
	return string(page)
}

// checkMessage runs only at the end of a history, because a message waits five seconds for further changes.
func (s *stage) checkMessage() {
	state := fmt.Sprintf("(%s, %s)", s.view.Severity, strings.ToLower(s.model.status().Label()))
	var text string
	agrees := s.eventually(func() bool {
		if offered := s.message.Load(); offered != nil {
			text = strings.ReplaceAll(*offered, "`", "")
		}
		return strings.Contains(text, state) && strings.Contains(text, s.view.Summary)
	})
	if !agrees {
		s.fail("the message", text)
	}
}

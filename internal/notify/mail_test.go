package notify

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/test/golden"
)

// mailServer speaks SMTP (RFC 5321) with STARTTLS (RFC 3207), or with TLS from the beginning.
type mailServer struct {
	*service // it has the certificate
	net.Listener
	secured bool
	answers map[string]string // by the command, in place of what a good server says; "cut" ends the connection, "hang" does nothing

	mu    sync.Mutex
	mails []string
	auth  func(line string) string // answers AUTH, if it is set
}

func serveMail(t *testing.T, secured bool, answers map[string]string) *mailServer {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &mailServer{service: serve(t, nil), Listener: listener, secured: secured, answers: answers}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go s.talk(conn)
		}
	}()
	return s
}

func (s *mailServer) talk(conn net.Conn) {
	defer func() { conn.Close() }()
	certificate := &tls.Config{Certificates: s.TLS.Certificates}
	if s.secured {
		conn = tls.Server(conn, certificate)
	}
	lines := bufio.NewReader(conn)
	if s.answers["greeting"] != "hang" {
		fmt.Fprint(conn, "220 mail.example.com ready\r\n")
	}
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		verb := strings.ToUpper(strings.Fields(line + " -")[0])
		answer := map[string]string{
			"EHLO": "250-mail.example.com\r\n250-STARTTLS\r\n250-AUTH PLAIN XOAUTH2\r\n250 8BITMIME", "STARTTLS": "220 go on", "AUTH": "235 welcome", "DATA": "354 go on", "QUIT": "221 bye",
		}[verb]
		if verb == "EHLO" && s.secured {
			answer = strings.Replace(answer, "250-STARTTLS\r\n", "", 1)
		}
		if answer == "" {
			answer = "250 ok"
		}
		if other, ok := s.answers[verb]; ok {
			answer = other
		}
		s.mu.Lock()
		if verb == "AUTH" && s.auth != nil {
			answer = s.auth(strings.TrimSpace(line))
		}
		s.mu.Unlock()
		if verb == "RCPT" && strings.Contains(line, "<gone@") {
			answer = "550 no such user"
		}
		if verb == "RCPT" && strings.Contains(line, "<full@") {
			answer = "452 mailbox full"
		}
		switch answer {
		case "cut":
			return
		case "hang":
			_, _ = lines.ReadString('\n')
			return
		}
		fmt.Fprint(conn, answer+"\r\n")
		switch {
		case verb == "STARTTLS" && answer[0] == '2':
			conn = tls.Server(conn, certificate)
			lines = bufio.NewReader(conn)
		case verb == "DATA" && answer[0] == '3':
			var text strings.Builder
			for line = ""; line != ".\r\n"; {
				if line, err = lines.ReadString('\n'); err != nil {
					return
				}
				text.WriteString(line)
			}
			s.mu.Lock()
			s.mails = append(s.mails, text.String())
			s.mu.Unlock()
			fmt.Fprint(conn, "250 taken\r\n")
		}
	}
}

func (s *mailServer) destination(t *testing.T, change func(*config.Notify)) (*Destination, *[]Attempt) {
	t.Helper()
	return to(t, s.service, func(cfg *config.Notify) {
		scheme := map[bool]string{true: "smtps", false: "smtp"}[s.secured]
		cfg.Kind, cfg.URLFile, cfg.URL, cfg.SignKeyFiles = "mail", "", scheme+"://"+s.Listener.Addr().String(), nil
		cfg.Own = strictyaml.Extra{
			"from": {Text: "custom-vault@example.com"}, "to": {List: []string{"soc@example.com", "bob@example.com"}}, "user": {Text: "custom-vault"},
		}
		if change != nil {
			change(cfg)
		}
	})
}

func TestMailsAboutAnIncidentAreAConversation(t *testing.T) {
	t.Parallel()
	for _, secured := range []bool{false, true} {
		s := serveMail(t, secured, nil)
		d, attempts := s.destination(t, nil)
		verdict := event.Event{V: 1, Kind: event.KindClosed, ID: "fedcba", Incident: "inc-1", Sentence: "bob was it.\r\nBcc: all@example.com"}
		for _, e := range []event.Event{sample, verdict} {
			if err := send(t, d, e); err != nil {
				t.Fatalf("%v: %v", err, *attempts)
			}
		}
		s.mu.Lock()
		first, second := s.mails[0], s.mails[1]
		s.mu.Unlock()
		const id = "<inc-1.custom-vault@example.com>"
		for text, where := range map[string]string{
			"Message-ID: " + id: first, "Subject: Vault: Somebody uses our token.": first, "Auto-Submitted: auto-generated": first, "In-Reply-To: " + id: second, "References: " + id: second, "<soc@example.com>, <bob@example.com>": first,
		} {
			if !strings.Contains(where, text) {
				t.Errorf("%q is not in\n%s", text, where)
			}
		}
		if strings.Contains(second, "\nBcc:") || strings.Contains(first, "In-Reply-To") {
			t.Errorf("sent\n%s\nand\n%s", first, second)
		}
	}
}

func TestMailServersThatMisbehave(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		answers map[string]string
		change  func(*config.Notify)
		outcome Outcome
	}{
		"busy":            {map[string]string{"RCPT": "451 try again later"}, nil, ServerError},
		"no such box":     {map[string]string{"RCPT": "550 no such user"}, nil, NotFound},
		"wrong sender":    {map[string]string{"MAIL": "550 sender refused"}, nil, Unauthorized},
		"not this mail":   {map[string]string{"DATA": "554 no"}, nil, Rejected},
		"no greeting":     {map[string]string{"greeting": "hang"}, func(cfg *config.Notify) { cfg.Timeout = 200 * time.Millisecond }, Timeout},
		"wrong password":  {map[string]string{"AUTH": "535 authentication failed"}, nil, Unauthorized},
		"no TLS":          {map[string]string{"EHLO": "250 mail.example.com"}, nil, TLSFailed},
		"another name":    {nil, func(cfg *config.Notify) { cfg.ServerName = "other.example" }, TLSFailed},
		"talks on and on": {map[string]string{"MAIL": strings.Repeat("250-"+strings.Repeat("x", 1<<16)+"\r\n", 32) + "250 ok"}, nil, Unreachable},
		"cut":             {map[string]string{"MAIL": "cut"}, nil, Unreachable},
		"slow":            {map[string]string{"MAIL": "hang"}, func(cfg *config.Notify) { cfg.Timeout = 200 * time.Millisecond }, Timeout},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := serveMail(t, false, c.answers)
			d, attempts := s.destination(t, c.change)
			err := send(t, d, sample)
			if err == nil || len(*attempts) != 1 || (*attempts)[0].Outcome != c.outcome {
				t.Errorf("%v: %v, want %s", err, *attempts, c.outcome)
			}
			if text := fmt.Sprint(err, d.State()); strings.Contains(text, planted) || strings.Contains(text, "example.com") {
				t.Errorf("a secret is told: %s", text)
			}
		})
	}
}

// Somebody has left the company. And the server hangs up without a goodbye.
func TestAMailboxThatIsGoneKeepsTheMailFromNobodyElse(t *testing.T) {
	t.Parallel()
	s := serveMail(t, false, map[string]string{"QUIT": "cut"})
	d, _ := s.destination(t, func(cfg *config.Notify) {
		cfg.Own["to"].List = []string{"gone@example.com", "soc@example.com", "full@example.com"}
	})
	if err := send(t, d, sample); err != nil {
		t.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.mails) != 1 || !strings.Contains(s.mails[0], "<soc@example.com>") || !strings.Contains(fmt.Sprint(d.State().LastError), "to[0]") {
		t.Errorf("sent %q; last error: %v", s.mails, d.State().LastError)
	}
}

func TestATemplateMakesTheMessage(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "t")
	if err := os.WriteFile(path, []byte(`{"text": "{{.Text}}", "key": "{{.Key}}"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	s := serve(t, status(200))
	d, _ := to(t, s, func(cfg *config.Notify) {
		cfg.Kind, cfg.Own = "template", strictyaml.Extra{"template_file": {Text: path}}
	})
	if err := send(t, d, sample); err != nil {
		t.Fatal(err)
	}
	if got := s.requests()[0]; got.body != `{"text": "Somebody uses our token.", "key": "0123456789abcdef"}` || got.header.Get("Webhook-Signature") == "" {
		t.Errorf("sent %+v", got)
	}
	if err := os.WriteFile(path, []byte(`{"text": {{.Text}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	broken := config.Notify{Name: "x", Kind: "template", Own: strictyaml.Extra{"template_file": {Text: path}}}
	_, err := New(broken, nil, Site{}, make(threads), nil)
	golden.CheckError(t, "a broken template", err)
}

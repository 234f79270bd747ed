package notify

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	netmail "net/mail"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"custom-vault/internal/config"
)

func mailKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "mail", Needs: []string{"from", "to"}, Takes: []string{"user", "token_file", "oauth_url", "oauth_client_id", "oauth_scope"},
			Check: checkMail, CheckURL: checkMailServer, Doubt: doubtMail,
			Keys: []config.NotifyKey{
				{Name: "from", Doc: "For mail: the address that mails come from."},
				{Name: "to", List: true, Doc: "For mail: the addresses that they go to."},
				{Name: "user", Doc: "For mail: the user at the mail server, with the password in token_file. Empty: the server wants none."},
				{Name: "oauth_url", Doc: "For mail by OAuth 2: the token endpoint, such as https://login.microsoftonline.com/TENANT/oauth2/v2.0/token. token_file then holds the client secret."},
				{Name: "oauth_client_id", Doc: "For mail by OAuth 2: the id of the application."},
				{Name: "oauth_scope", Doc: "For mail by OAuth 2: the scope to ask for; that of Exchange Online if empty."},
			},
		},
		perMinute: 30, together: true, send: (*Destination).sendMail,
	}
}

func checkMail(to config.Notify, fail config.FailFunc) {
	if (to.Text("user") == "") != (to.TokenFile == "") {
		fail("user", "user and token_file belong together: the file holds the password")
	}
	check := func(key, address string) {
		if parsed, err := netmail.ParseAddress(address); address != "" && (err != nil || parsed.Address != address) {
			fail(key, "%q is not a mail address such as soc@example.com", address)
		}
	}
	check("from", to.Text("from"))
	for _, address := range to.List("to") {
		check("to", address)
	}
	switch provider := to.Text("oauth_url"); {
	case provider == "" && to.Text("oauth_client_id")+to.Text("oauth_scope") != "":
		fail("oauth_url", "is missing: it names the token endpoint")
	case provider == "" && to.Proxy != "":
		fail("proxy", "mail has no use for it")
	case provider == "":
	case config.CheckURL(provider) != nil:
		fail("oauth_url", "%v", config.CheckURL(provider))
	case to.Text("oauth_client_id") == "" || to.Text("user") == "":
		fail("oauth_url", "needs oauth_client_id, user and token_file, too")
	}
}

func doubtMail(to config.Notify) string {
	address, err := url.Parse(to.URL)
	if err != nil || !strings.EqualFold(address.Hostname(), "smtp.office365.com") || to.Text("user") == "" || to.Text("oauth_url") != "" {
		return ""
	}
	return "Exchange Online turns passwords off by default at the end of 2026. Log in by OAuth 2: oauth_url (docs/notify.md)"
}

// checkMailServer says what is wrong with the address of a mail server.
func checkMailServer(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "smtp" && u.Scheme != "smtps" || u.Hostname() == "" || u.User != nil || u.Path != "" ||
		u.Port() != "" && !config.IsPort(u.Port()) {
		return errors.New("is not an address such as smtps://mail.example.com, or smtp://mail.example.com:587, which both use TLS")
	}
	return nil
}

// Letter is a mail. Ids are without a domain.
type Letter struct {
	Subject, Text string
	ID            string // the same in each repeat
	Thread        string // id of the first letter about the same incident; empty: this is the first
}

// Mail writes a letter. known says that there was one about the same incident.
func Mail(n Notice, known bool) Letter {
	s := n.story()
	text := s.plainText(form{words: inert, command: backticks}, 4000)
	letter := Letter{Subject: "Vault: " + s.shortTitle(150), Text: text + "\n", ID: n.Thread()}
	if known {
		letter.ID, letter.Thread = n.Key(), n.Thread()
	}
	return letter
}

// sendMail sends a letter. Those about one incident are one conversation: they name the first one.
func (d *Destination) sendMail(ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
	known := thread{At: n.Thread()}
	letter, taken := Mail(n, before.At != ""), answer{said: "the mail server has taken the message"}
	f := d.mailTo(ctx, letter, d.cfg.List("to")...)
	if f == nil || f.Outcome != NotFound || len(d.cfg.List("to")) == 1 {
		return taken, known, f
	}
	// The library sends to nobody if one mailbox is gone.
	var refused []string
	for i, address := range d.cfg.List("to") {
		switch f := d.mailTo(ctx, letter, address); {
		case f == nil:
		case f.Outcome == NotFound:
			refused = append(refused, fmt.Sprintf("to[%d]", i))
		default:
			return answer{}, before, f
		}
	}
	if len(refused) == len(d.cfg.List("to")) {
		return answer{}, before, f
	}
	if len(refused) > 0 {
		taken.said += ", but not for " + strings.Join(refused, ", ")
		d.mu.Lock()
		defer d.mu.Unlock()
		d.state.LastFailure, d.state.LastError = time.Now(), failure(NotFound, "%s", taken.said)
	}
	return taken, known, nil
}

// mailTo is one session with the mail server. The deadline covers all of it: the library has none for the greeting.
func (d *Destination) mailTo(ctx context.Context, letter Letter, to ...string) *Failure {
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	client, f := d.mailClient(ctx)
	if f != nil {
		return f
	}
	_, domain, _ := strings.Cut(d.cfg.Text("from"), "@")
	id := func(name string) string { return name + ".custom-vault@" + domain }
	message := mail.NewMsg()
	if err := errors.Join(message.From(d.cfg.Text("from")), message.To(to...)); err != nil {
		return failure(Misconfigured, "from or to is not a mail address")
	}
	message.SetMessageIDWithValue(id(letter.ID))
	if letter.Thread != "" {
		message.SetGenHeader(mail.HeaderInReplyTo, "<"+id(letter.Thread)+">")
		message.SetGenHeader(mail.HeaderReferences, "<"+id(letter.Thread)+">")
	}
	message.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: nobody's holiday answers it
	message.SetDate()
	message.Subject(letter.Subject)
	message.SetBodyString(mail.TypeTextPlain, letter.Text)
	if err := client.DialAndSendWithContext(ctx, message); err != nil && !message.IsDelivered() {
		if f = mailFailure(cmp.Or(ctx.Err(), err)); f.Outcome == Unauthorized {
			d.access.forget() // it may have been revoked
		}
		return f
	}
	return nil
}

// mailClient speaks TLS from the beginning (smtps), or asks for it before all else (smtp). Its connections end with
// ctx.
func (d *Destination) mailClient(ctx context.Context) (*mail.Client, *Failure) {
	address, err := url.Parse(d.cfg.URL)
	if err != nil {
		return nil, failure(Misconfigured, "url is not a valid URL")
	}
	trusted := d.web.transport.TLSClientConfig.Clone()
	if trusted.ServerName == "" {
		trusted.ServerName = address.Hostname()
	}
	port, policy, secured := 587, mail.TLSMandatory, address.Scheme == "smtps"
	if secured {
		port, policy = 465, mail.TLSOpportunistic // it is there already
	}
	dial := func(dialing context.Context, network, address string) (net.Conn, error) {
		conn, err := d.web.transport.DialContext(dialing, network, address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		bounded := boundedConn{conn, io.LimitReader(conn, maxSession)}
		if !secured {
			return bounded, nil
		}
		secure := tls.Client(bounded, trusted)
		return secure, secure.HandshakeContext(dialing)
	}
	if address.Port() != "" {
		port, _ = strconv.Atoi(address.Port()) // the configuration was checked
	}
	options := []mail.Option{mail.WithPort(port), mail.WithTLSPolicy(policy), mail.WithTLSConfig(trusted),
		mail.WithTimeout(2 * d.cfg.Timeout), mail.WithDialContextFunc(dial), mail.WithoutNoop()}
	if d.cfg.Text("user") != "" {
		mechanism := mail.SMTPAuthAutoDiscover
		password, f := d.token()
		if d.cfg.Text("oauth_url") != "" {
			mechanism = mail.SMTPAuthXOAUTH2
			password, f = d.accessToken(ctx)
		}
		if f != nil {
			return nil, f
		}
		options = append(options, mail.WithSMTPAuth(mechanism), mail.WithUsername(d.cfg.Text("user")), mail.WithPassword(password))
	}
	client, err := mail.NewClient(address.Hostname(), options...)
	if err != nil {
		return nil, failure(Misconfigured, "the settings of the mail server cannot be used")
	}
	return client, nil
}

// maxSession is how much a mail server may send in one session, in bytes. The library keeps an answer of any length.
const maxSession = 256 << 10

// boundedConn is a connection that ends when the server has sent too much.
type boundedConn struct {
	net.Conn
	limited io.Reader
}

func (c boundedConn) Read(p []byte) (int, error) { return c.limited.Read(p) }

// mailFailure says what a mail server's answer means (RFC 5321, 4.2). The library's errors hold addresses, so their
// text is not used.
func mailFailure(err error) *Failure {
	var refused *mail.SendError
	var answer *textproto.Error
	code := 0
	switch {
	case errors.As(err, &refused):
		code = refused.ErrorCode()
	case errors.As(err, &answer):
		code = answer.Code
	case strings.Contains(err.Error(), "does not support STARTTLS"):
		return failure(TLSFailed, "the mail server offers no TLS")
	case strings.Contains(err.Error(), "SMTP A"): // AUTH, or Auth
		return failure(Unauthorized, "the mail server offers no supported authentication method")
	}
	text := fmt.Sprintf("the mail server answers %d", code)
	switch {
	case code == 530, code == 534, code == 535, code == 538: // RFC 4954, 6
		return failure(Unauthorized, "%s: user or password is wrong", text)
	case code >= 500 && (refused == nil || refused.Reason == mail.ErrSMTPMailFrom):
		return failure(Unauthorized, "%s: it rejects mail from this host or this sender", text)
	case (code >= 500 || code == 452) && refused != nil && refused.Reason == mail.ErrSMTPRcptTo: // 452: the mailbox is full
		return failure(NotFound, "%s: it rejects mail for an address in \"to\"", text)
	case code >= 500:
		return failure(Rejected, "%s", text)
	case code >= 400:
		return failure(ServerError, "%s", text)
	}
	return failed(err)
}

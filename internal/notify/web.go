package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

// maxAnswer is how much of an answer is read, in bytes.
const maxAnswer = 64 << 10

// web sends requests to one address, which is read from its file each time.
type web struct {
	cfg       config.Notify
	client    *http.Client
	transport *http.Transport
}

func newWeb(cfg config.Notify, cas []byte) (*web, error) {
	trusted := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: cfg.ServerName}
	if cas != nil {
		trusted.RootCAs = x509.NewCertPool()
		if !trusted.RootCAs.AppendCertsFromPEM(cas) {
			return nil, errors.New("ca_file holds no certificate in PEM form")
		}
	}
	if cfg.CertificateFile != "" {
		certificate, err := ownCertificate(cfg)
		if err != nil {
			return nil, err
		}
		trusted.Certificates = []tls.Certificate{certificate}
	}
	dialer := &net.Dialer{Timeout: cfg.Timeout, KeepAlive: 30 * time.Second, Control: mayDial}
	// HTTP/1.1 closes a connection that gives no answer. HTTP/2 would send the next attempt over the same dead one.
	transport := &http.Transport{
		DialContext: dialer.DialContext, TLSClientConfig: trusted, TLSHandshakeTimeout: cfg.Timeout,
		MaxIdleConnsPerHost: 1, IdleConnTimeout: 90 * time.Second, MaxResponseHeaderBytes: maxAnswer,
	}
	if cfg.Proxy != "" {
		proxy, err := url.Parse(cfg.Proxy)
		if err != nil {
			return nil, errors.New("proxy is not a valid URL")
		}
		transport.Proxy = http.ProxyURL(proxy)
	}
	return &web{cfg: cfg, transport: transport, client: &http.Client{
		Transport: transport, Timeout: cfg.Timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// at is for a second server of the destination, with the same authorities and proxy.
func (w *web) at(address string) *web {
	other, client := web{cfg: config.Notify{URL: address}, transport: w.transport.Clone()}, *w.client
	other.transport.TLSClientConfig.ServerName, other.transport.TLSClientConfig.Certificates = "", nil
	client.Transport, other.client = other.transport, &client
	return &other
}

// ownCertificate reads that with which we show who we are.
func ownCertificate(cfg config.Notify) (tls.Certificate, error) {
	certificate, err := smallfile.Read(cfg.CertificateFile, smallfile.Want{What: "certificate file", Most: secret.MaxFile})
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := smallfile.Read(cfg.KeyFile, smallfile.Want{What: "key file", Most: secret.MaxFile, Guard: smallfile.Private})
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return pair, fmt.Errorf("certificate_file and key_file do not belong together, or one of them is not a PEM file: %w", err)
	}
	return pair, nil
}

// address reads where to send to. What is wrong with it is told without it.
func (w *web) address() (*url.URL, error) {
	text := w.cfg.URL
	if w.cfg.URLFile != "" {
		held, err := secret.ReadFile(w.cfg.URLFile)
		if err != nil {
			return nil, err
		}
		if text = string(held.Reveal()); config.CheckURL(text) != nil {
			return nil, errors.New("secret file " + w.cfg.URLFile + ": the address " + config.CheckURL(text).Error())
		}
	}
	address, err := url.Parse(text)
	if err != nil {
		return nil, errors.New("the address cannot be read")
	}
	if forbiddenHost(address.Hostname()) { // a proxy would go there
		return nil, errForbidden
	}
	return address, nil
}

// answer is what a destination says.
type answer struct {
	status int
	said   string // the status and the beginning of the body, without what is secret
	body   []byte // that is not to be shown
}

// outgoing is a request to a destination.
type outgoing struct {
	Request
	header http.Header
	secret string // a key that is in no header, and that an answer may repeat
}

// post sends a request. The answer is there beside a failure, too, if there was one.
func (w *web) post(ctx context.Context, out outgoing) (answer, *Failure) {
	address, err := w.address()
	if errors.Is(err, errForbidden) {
		return answer{}, failed(err)
	}
	if err != nil {
		return answer{}, failure(Misconfigured, "%v", err)
	}
	where := address.String()
	if out.Path != "" {
		where = strings.TrimSuffix(where, "/") + out.Path
	}
	request, err := http.NewRequestWithContext(ctx, cmp.Or(out.Method, http.MethodPost), where, bytes.NewReader(out.Body))
	if err != nil {
		return answer{}, failure(Misconfigured, "the address cannot be used")
	}
	request.Header = out.header
	request.Header.Set("Content-Type", out.ContentType)
	request.Header.Set("User-Agent", "custom-vault")
	response, err := w.client.Do(request)
	if err != nil {
		return answer{}, failed(err)
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxAnswer)) // the status says whether the message was taken
	text := said(body, request, out.secret)
	a := answer{response.StatusCode, fmt.Sprintf("status %d%s", response.StatusCode, text), body}
	f := cmp.Or(answered(a.status, text), errorInBody(a))
	if f != nil {
		f.After = retryAfter(response.Header, time.Now())
	}
	return a, f
}

// revealing is how many bytes in a row must not be shown of a secret.
const revealing = 6

// said is what an answer says, for an error. An answer may repeat the address or a token: cut, encoded, or in other
// letters. So each run of bytes is left out that stands in one of them.
func said(body []byte, request *http.Request, secret string) string {
	text := strings.TrimSpace(string(body))
	if text == "" {
		return ""
	}
	address := request.URL.String()
	decoded, _ := url.PathUnescape(address) // empty if it cannot be decoded
	sent := []string{address, decoded, secret}
	for name, values := range request.Header { // a kind may put its token into any header
		if name != "Content-Type" && name != "User-Agent" {
			sent = append(sent, values...)
		}
	}
	secrets := strings.ToLower(strings.Join(sent, "\n"))
	var shown strings.Builder
	for i, hidden := 0, -1; i < min(len(text), 1<<10); i++ {
		if i+revealing <= len(text) && strings.Contains(secrets, strings.ToLower(text[i:i+revealing])) {
			if i > hidden {
				shown.WriteString("…")
			}
			hidden = i + revealing
		}
		if i >= hidden {
			shown.WriteByte(text[i])
		}
	}
	return ": " + display.Line(strings.ToValidUTF8(shown.String(), ""), 200)
}

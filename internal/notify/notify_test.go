package notify

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
)

// planted is in every secret of a destination. It must come out nowhere.
const planted = "PLANTEDplanted"

// service is a real HTTPS server that keeps what it gets and answers as told.
type service struct {
	*httptest.Server
	mu     sync.Mutex
	got    []request
	answer http.HandlerFunc
}

type request struct {
	path   string
	header http.Header
	body   string
	method string
}

func serve(t *testing.T, answer http.HandlerFunc) *service {
	t.Helper()
	s := &service{answer: answer}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		s.got = append(s.got, request{r.URL.RequestURI(), r.Header, string(body), r.Method})
		s.mu.Unlock()
		s.answer(w, r)
	}))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func (s *service) requests() []request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.got
}

func (s *service) ca() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
}

func status(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
}

func says(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }
}

// file writes a secret file.
func file(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(text+"\n"), 0o400); err != nil {
		t.Fatal(err)
	}
	return path
}

// threads are those that a destination has told of.
type threads map[string]string

func (m threads) Thread(_ context.Context, incident string) (string, error) { return m[incident], nil }

func (m threads) KeepThread(_ context.Context, incident, thread string, _ time.Time) error {
	m[incident] = thread
	return nil
}

// to makes a destination of a service, whose address, token and key are secrets.
func to(t *testing.T, s *service, change func(*config.Notify)) (*Destination, *[]Attempt) {
	t.Helper()
	cfg := config.Notify{
		Name: "there", Kind: "webhook", URLFile: file(t, s.URL+"/hook/"+planted+"-path?key="+planted+"-query"), TokenFile: file(t, planted+"-token"),
		SignKeyFiles: []string{file(t, planted+"-key")}, Timeout: 30 * time.Second,
	}
	if change != nil {
		change(&cfg)
	}
	var attempts []Attempt
	d, err := New(cfg, s.ca(), Site{}, make(threads), func(what any) { attempts = append(attempts, what.(Attempt)) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return d, &attempts
}

func row(t *testing.T, e event.Event) event.Row {
	t.Helper()
	m, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		t.Fatal(err)
	}
	return event.Row{EventID: e.ID, Body: event.Route{}.Copy(m).Body, Created: time.Date(2026, 12, 18, 3, 4, 5, 0, time.UTC)}
}

var sample = event.Event{V: 1, Kind: event.KindIntruder, ID: "0123456789abcdef", Cluster: "prod", Incident: "inc-1", Sentence: "Somebody uses our token."}

func send(t *testing.T, d *Destination, events ...event.Event) error {
	t.Helper()
	var rows []event.Row
	for _, e := range events {
		rows = append(rows, row(t, e))
	}
	var errs []error
	for _, bundle := range d.Bundle(rows) {
		errs = append(errs, bundle.Send(t.Context()))
	}
	return errors.Join(errs...)
}

func TestAWebhookGetsASignedCloudEvent(t *testing.T) {
	t.Parallel()
	s := serve(t, status(202))
	d, attempts := to(t, s, func(cfg *config.Notify) { cfg.SignKeyFiles = append(cfg.SignKeyFiles, file(t, "whsec_c2Vjb25k")) })
	if err := send(t, d, sample); err != nil {
		t.Fatal(err)
	}
	got := s.requests()[0]
	var e map[string]any
	if err := json.Unmarshal([]byte(got.body), &e); err != nil {
		t.Fatal(err)
	}
	data, _ := e["data"].(map[string]any)
	delete(e, "data")
	want := "map[datacontenttype:application/json id:0123456789abcdef source:/custom-vault specversion:1.0 subject:inc-1 time:2026-12-18T03:04:05Z type:custom-vault.intruder]"
	if fmt.Sprint(e) != want || data["sentence"] != sample.Sentence {
		t.Errorf("got %v, want %s", e, want)
	}
	h := got.header
	if h.Get("Content-Type") != "application/cloudevents+json; charset=utf-8" || h.Get("Idempotency-Key") != sample.ID || h.Get("Webhook-Id") != sample.ID || h.Get("Authorization") != "Bearer "+planted+"-token" {
		t.Errorf("headers %v", h)
	}
	if signatures := strings.Fields(h.Get("Webhook-Signature")); len(signatures) != 2 || signatures[0] == signatures[1] {
		t.Errorf("signatures %q", signatures)
	}
	if got.path != "/hook/"+planted+"-path?key="+planted+"-query" || (*attempts)[0].Outcome != Delivered {
		t.Errorf("asked %s, told %v", got.path, *attempts)
	}
}

// What a destination may do wrong, and what follows: the event is sent again, or after others, or given up.
func TestReceiversThatMisbehave(t *testing.T) {
	t.Parallel()
	const later, others, never = "later", "others first", "never"
	elsewhere := serve(t, status(200))
	for name, c := range map[string]struct {
		answer  http.HandlerFunc
		outcome Outcome
		then    string
	}{
		"429":               {status(429), RateLimited, later},
		"500":               {status(500), ServerError, others},
		"503":               {status(503), ServerError, later},
		"200, not ok":       {says(`{"ok":false}`), ServerError, others},
		"200 with an error": {says(`{"error":{"code":7}}`), ServerError, others},
		"200 without one":   {says(`{"error":null,"status":["a"]}`), Delivered, ""},
		"200 with errors":   {says(`{"errors":["full"]}`), ServerError, others},
		"200 with none":     {says(`{"errors":[]}`), Delivered, ""},
		"200, long error":   {says(`{"ok":false,"trace":"` + strings.Repeat("x", maxAnswer) + `"}`), ServerError, others},
		"200, cut error":    {says(`{"error":"full","trace":"a`), ServerError, others},
		"400":               {status(400), Rejected, never},
		"413":               {status(413), Rejected, never},
		"401":               {status(401), Unauthorized, later},
		"403":               {status(403), Unauthorized, later},
		"404":               {status(404), NotFound, later},
		"410":               {status(410), NotFound, later},
		"redirect": {func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere.URL, http.StatusTemporaryRedirect)
		}, Redirected, later},
		"slow":        {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, Timeout, later},
		"cut":         {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, Unreachable, later},
		"much to say": {func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, 1<<20)) }, Delivered, ""},
		"it repeats what is secret": {func(w http.ResponseWriter, r *http.Request) {
			http.Error(w, "no: https://"+r.Host+r.URL.RequestURI()+" "+r.Header.Get("Authorization"), http.StatusForbidden)
		}, Unauthorized, later},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := serve(t, c.answer)
			d, attempts := to(t, s, func(cfg *config.Notify) {
				if name == "slow" {
					cfg.Timeout = 50 * time.Millisecond
				}
			})
			var aside *publish.AsideError
			for range triesInOrder {
				if err := send(t, d, sample); errors.As(err, &aside) {
					t.Error("others go first too soon")
				}
			}
			d.paused.until, d.paused.next = time.Time{}, longestPause // so that the next pause outlasts the test
			err := send(t, d, sample)
			then := ""
			var lost *event.LossError
			switch {
			case errors.As(err, &lost):
				then = never
			case errors.As(err, &aside):
				then = others
			case err != nil:
				then = later
			}
			if len(*attempts) != triesInOrder+1 || (*attempts)[0].Outcome != c.outcome || then != c.then {
				t.Errorf("%v, then %q (%v); want %s, then %q", *attempts, then, err, c.outcome, c.then)
			}
			if waits := d.Ready() != nil; waits != (c.then == later || c.then == others) {
				t.Errorf("it is left alone: %t", waits)
			}
			if text := fmt.Sprint(err, d.State()); strings.Contains(text, planted) || strings.Contains(text, s.URL) {
				t.Errorf("a secret is told: %s", text)
			}
		})
	}
	t.Cleanup(func() {
		if len(elsewhere.requests()) > 0 {
			t.Error("a redirect was followed")
		}
	})
}

func TestADestinationIsLeftAloneForAsLongAsItWants(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 18, 3, 4, 5, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"": 0, "7": 7 * time.Second, "Fri, 18 Dec 2026 03:05:05 GMT": time.Minute, "99999999": time.Hour, "99999999999999": time.Hour, "1.5": 1500 * time.Millisecond, "NaN": 0, "-5": 0, "soon": 0, "Fri, 18 Dec 2020 03:05:05 GMT": 0,
	} {
		if got := retryAfter(http.Header{"Retry-After": {value}}, now); got != want {
			t.Errorf("%q: %s, want %s", value, got, want)
		}
	}
	var p pause
	p.fail(now, 0)
	if first := p.until.Sub(now); first < firstPause/2 || first > firstPause {
		t.Errorf("the first pause takes %s", first)
	}
	p.fail(now, time.Minute)
	if p.until.Sub(now) != time.Minute {
		t.Errorf("it wants a minute, and gets %s", p.until.Sub(now))
	}
	for range 20 {
		now = p.until
		p.fail(now, 0)
	}
	if last := p.until.Sub(now); last < longestPause/2 || last > longestPause {
		t.Errorf("the longest pause takes %s", last)
	}
}

func TestTheReceiverMustShowWhoItIs(t *testing.T) {
	t.Parallel()
	s := serve(t, status(200))
	d, attempts := to(t, s, func(cfg *config.Notify) { cfg.ServerName = "other.example" })
	if err := send(t, d, sample); err == nil || (*attempts)[0].Outcome != TLSFailed {
		t.Errorf("%v: %v", err, *attempts)
	}
	other, attempts := to(t, s, nil)
	other.web.transport.TLSClientConfig.RootCAs = nil // those of this machine
	if err := send(t, other, sample); err == nil || (*attempts)[0].Outcome != TLSFailed || len(s.requests()) > 0 {
		t.Errorf("%v: %v", err, *attempts)
	}
}

func TestNoNotificationGoesToAMetadataService(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]bool{
		"10.1.2.3": true, "192.168.1.1": true, "172.16.0.1": true, "127.0.0.1": true, "::1": true, "fd12::1": true, "203.0.113.7": true, "2001:db8::1": true,
		"169.254.169.254": false, "169.254.0.1": false, "fe80::1": false, "::ffff:169.254.169.254": false, "64:ff9b::a9fe:a9fe": false, "2002:a9fe:a9fe::1": false,
		"::a9fe:a9fe": false, "fd00:ec2::254": false, "100.100.100.200": false, "168.63.129.16": false, "0.0.0.0": false, "::": false, "224.0.0.1": false, "255.255.255.255": false,
	} {
		if may := mayDial("tcp", net.JoinHostPort(address, "443"), nil) == nil; may != want {
			t.Errorf("%s: %t, want %t", address, may, want)
		}
	}
	s := serve(t, status(200))
	// 0.0.0.0 is forbidden too. If the guard failed, this address would lead to the test's own server and nowhere else.
	own := strings.Replace(s.Listener.Addr().String(), "127.0.0.1", "0.0.0.0", 1)
	d, attempts := to(t, s, func(cfg *config.Notify) {
		cfg.URL, cfg.URLFile, cfg.Proxy = "https://"+own+"/latest", "", s.URL
	})
	if err := send(t, d, sample); err == nil || (*attempts)[0].Outcome != Forbidden || len(s.requests()) > 0 {
		t.Errorf("through a proxy: %v, %v", err, *attempts)
	}
	if !forbiddenHost("Metadata.google.internal.") {
		t.Error("a proxy is asked for a metadata service by its name")
	}
	// What a name stands for is looked at when the connection is made.
	if _, err := d.web.transport.DialContext(t.Context(), "tcp", own); !errors.Is(err, errForbidden) {
		t.Errorf("a connection is tried: %v", err)
	}
}

func TestWhenTheDaemonEndsTheDestinationIsNotBlamed(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	s := serve(t, func(_ http.ResponseWriter, r *http.Request) { cancel(); <-r.Context().Done() })
	d, attempts := to(t, s, nil)
	if err := d.Bundle([]event.Row{row(t, sample)})[0].Send(ctx); !errors.Is(err, context.Canceled) || len(*attempts) > 0 || d.Ready() != nil {
		t.Errorf("%v: %v", err, *attempts)
	}
}

// A receiver can want to see who we are.
func TestAClientCertificateIsShown(t *testing.T) {
	t.Parallel()
	s := &service{answer: status(200)}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.answer(w, r) }))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert, MinVersion: tls.VersionTLS13}
	s.StartTLS()
	t.Cleanup(s.Close)
	nobody, attempts := to(t, s, nil)
	if err := send(t, nobody, sample); err == nil || (*attempts)[0].Outcome != TLSFailed {
		t.Errorf("without a certificate: %v, %v", err, *attempts)
	}
	key, err := x509.MarshalPKCS8PrivateKey(s.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	somebody, attempts := to(t, s, func(cfg *config.Notify) {
		cfg.CertificateFile, cfg.KeyFile = file(t, string(s.ca())), file(t, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	})
	if err := send(t, somebody, sample); err != nil {
		t.Errorf("with one: %v, %v", err, *attempts)
	}
}

// A proxy carries the connection, and sees neither address nor message.
func TestAProxyIsUsedWhereOneIsNamed(t *testing.T) {
	t.Parallel()
	s := serve(t, status(200))
	var asked []string
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.Method+" "+r.RequestURI)
		there, err := net.Dial("tcp", r.Host)
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		here, _, err := http.NewResponseController(w).Hijack() // before the answer, or the server may read the client's first byte
		if err != nil {
			there.Close()
			return
		}
		_, _ = io.WriteString(here, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(there, here); there.Close() }()
		_, _ = io.Copy(here, there)
		here.Close()
	}))
	t.Cleanup(proxy.Close)
	d, attempts := to(t, s, func(cfg *config.Notify) { cfg.Proxy = proxy.URL })
	if err := send(t, d, sample); err != nil || len(s.requests()) != 1 {
		t.Fatalf("%v: %v", err, *attempts)
	}
	if want := "CONNECT " + strings.TrimPrefix(s.URL, "https://"); len(asked) != 1 || asked[0] != want {
		t.Errorf("the proxy was asked %q, want %q", asked, want)
	}
}

// Servers repeat a request in their errors, and write it in their own way.
func TestASecretIsHiddenHoweverAnAnswerWritesIt(t *testing.T) {
	t.Parallel()
	const token = planted + "/a+" + planted + "=="
	for name, body := range map[string]string{
		"as JSON":           strings.ReplaceAll(token, "/", `\/`),
		"encoded":           url.QueryEscape(token),
		"in lower case":     strings.ToLower(token),
		"its beginning":     planted + "***",
		"behind much space": strings.Repeat(" ", 4080) + token,
		"the query decoded": "sig Signature/1 is wrong",
		"the host":          "no tenant hiddenhost",
	} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "https://hiddenhost.example.com/?sig=%53ignature%2F1", nil)
		request.Header.Set("Authorization", "Bearer "+token)
		if text := said([]byte(body), request, ""); regexp.MustCompile(`(?i)planted|ignature|hiddenhost`).MatchString(text) {
			t.Errorf("%s%s", name, text)
		}
	}
}

func TestRetryAfterCountsBehindStatus200(t *testing.T) {
	t.Parallel()
	s := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "90")
		fmt.Fprint(w, `{"ok":false,"error":"ratelimited"}`)
	})
	for _, kind := range []string{"webhook", "slack"} {
		d, _ := to(t, s, func(cfg *config.Notify) { cfg.Kind = kind })
		var f *Failure
		if err := send(t, d, sample); !errors.As(err, &f) || f.After != 90*time.Second {
			t.Errorf("%s: %#v", kind, f)
		}
	}
}

// A firewall can drop a connection in silence. The next attempt must not wait on the same one.
func TestAConnectionThatGaveNoAnswerIsNotUsedAgain(t *testing.T) {
	t.Parallel()
	ctx, giveUp := context.WithCancel(t.Context())
	from := make(chan string, 2)
	s := &service{Server: httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if from <- r.RemoteAddr; ctx.Err() == nil {
			giveUp()
			<-r.Context().Done()
		}
	}))}
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	d, _ := to(t, s, nil)
	if err := d.Bundle([]event.Row{row(t, sample)})[0].Send(ctx); err == nil {
		t.Fatal("the first attempt got an answer")
	}
	if err := send(t, d, sample); err != nil {
		t.Fatal(err)
	}
	if first := <-from; first == <-from {
		t.Error("both attempts used one connection")
	}
}

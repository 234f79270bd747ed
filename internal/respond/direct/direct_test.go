package direct

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"math/big"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"custom-vault/test/vaultfake"
)

func keyOf(letter string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed([]byte(strings.Repeat(letter, ed25519.SeedSize)))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// served is a service on loopback that trusts key "a", and echoes each order as a report.
type served struct {
	Client
	pair   tls.Certificate
	obeyed atomic.Int32
}

func serve(t *testing.T) *served {
	t.Helper()
	dir, s := t.TempDir(), new(served)
	must(t, vaultfake.WriteFiles(dir))
	var err error
	s.pair, err = tls.LoadX509KeyPair(filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"))
	must(t, err)
	ca, err := os.ReadFile(filepath.Join(dir, "ca.pem"))
	must(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	s.Client = Client{Address: listener.Addr().String(), Roots: x509.NewCertPool(), Key: func() (ed25519.PrivateKey, error) { return keyOf("a"), nil }}
	s.Roots.AppendCertsFromPEM(ca)
	ended := make(chan struct{})
	t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		Server{
			Certificate: func() (*tls.Certificate, error) { return &s.pair, nil },
			Keys: func() ([]ed25519.PublicKey, error) {
				return []ed25519.PublicKey{keyOf("a").Public().(ed25519.PublicKey)}, nil
			},
			Status:   func() Status { return Status{Node: "vault-1"} },
			Obey:     func(signed string, report func(Report)) { s.obeyed.Add(1); report(Report{Text: signed}) },
			Rejected: func(netip.Addr, error) {},
		}.Serve(t.Context(), listener)
	}()
	return s
}

func send(ctx context.Context, c Client) (*Call, error) {
	call, err := c.Dial(ctx)
	if err == nil {
		if err = call.Order(ctx, "v2:signed"); err != nil {
			call.Close()
		}
	}
	return call, err
}

func TestAnOrderArrivesAndItsReportsComeBack(t *testing.T) {
	t.Parallel()
	s := serve(t)
	if status, err := s.Status(t.Context()); err != nil || status.Node != "vault-1" || s.obeyed.Load() != 0 {
		t.Fatalf("%+v, %v", status, err)
	}
	call, err := send(t.Context(), s.Client)
	must(t, err)
	defer call.Close()
	var heard []Report
	if call.Follow(func(r Report) { heard = append(heard, r) }); len(heard) != 1 || heard[0].Text != "v2:signed" {
		t.Errorf("heard %+v", heard)
	}
}

func TestEachFailureHasItsWordAndBringsNoOrder(t *testing.T) {
	t.Parallel()
	s := serve(t)
	vault, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{s.pair}, NextProtos: []string{"h2", "http/1.1"}})
	must(t, err)
	defer vault.Close()
	go func() {
		if conn, err := vault.Accept(); err == nil {
			io.Copy(io.Discard, conn)
			conn.Close()
		}
	}()
	for name, c := range map[string]struct {
		change func(*Client)
		want   Failure
	}{
		"another manager's key": {func(c *Client) { c.Key = func() (ed25519.PrivateKey, error) { return keyOf("b"), nil } }, KeyRefused},
		"no key":                {func(c *Client) { c.Key = func() (ed25519.PrivateKey, error) { return nil, os.ErrNotExist } }, NoKey},
		"another authority":     {func(c *Client) { c.Roots = x509.NewCertPool() }, Untrusted},
		"no authority":          {func(c *Client) { c.Roots = nil }, Untrusted},
		"another name":          {func(c *Client) { c.ServerName = "vault.example" }, Untrusted},
		"Vault's own port":      {func(c *Client) { c.Address = vault.Addr().String() }, Untrusted},
	} {
		client := s.Client
		c.change(&client)
		_, err := send(t.Context(), client)
		if failed, ok := errors.AsType[*Error](err); !ok || failed.Failure != c.want {
			t.Errorf("%s: %v, want %s", name, err, c.want)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = send(ended, s.Client)
	if failed, ok := errors.AsType[*Error](err); !ok || failed.Failure != Unreachable || s.obeyed.Load() != 0 {
		t.Errorf("%v; %d orders arrived", err, s.obeyed.Load())
	}
}

func TestTheServiceAnswersNothingBeyondItsBounds(t *testing.T) {
	t.Parallel()
	s := serve(t)
	own, err := s.certificate()
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: strings.Repeat("x", maxReceived)}}
	huge, err := x509.CreateCertificate(rand.Reader, template, template, keyOf("a").Public(), keyOf("a"))
	must(t, err)
	ask := func(request string, change func(*tls.Config)) string {
		config := &tls.Config{RootCAs: s.Roots, NextProtos: []string{protocol}, Certificates: []tls.Certificate{own}}
		change(config)
		conn, err := tls.Dial("tcp", s.Address, config)
		if err != nil {
			return ""
		}
		defer conn.Close()
		io.WriteString(conn, request)
		answer, _ := io.ReadAll(conn)
		return string(answer)
	}
	same := func(*tls.Config) {}
	for name, answer := range map[string]string{
		"no certificate":     ask("order x\n", func(c *tls.Config) { c.Certificates = nil }),
		"a huge certificate": ask("order x\n", func(c *tls.Config) { c.Certificates[0].Certificate = [][]byte{huge} }),
		"no protocol name":   ask("order x\n", func(c *tls.Config) { c.NextProtos = nil }),
		"TLS 1.2":            ask("order x\n", func(c *tls.Config) { c.MaxVersion = tls.VersionTLS12 }),
		"a long line":        ask("order "+strings.Repeat("x", maxRequest)+"\n", same),
		"an empty order":     ask("order \n", same),
		"HTTP":               ask("GET / HTTP/1.1\r\n\r\n", same),
	} {
		if answer != "" {
			t.Errorf("%s: %q", name, answer)
		}
	}
	if answer := ask("order x\n", same); answer == "" || s.obeyed.Load() != 1 {
		t.Errorf("a good request: %q; %d orders arrived", answer, s.obeyed.Load())
	}
}

type closer struct{ closed bool }

func (c *closer) Close() error { c.closed = true; return nil }

func stranger(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 1, byte(n >> 8), byte(n)}) }

func TestAFloodKeepsNoManagerOut(t *testing.T) {
	t.Parallel()
	g, now, manager, waiting := newGate(), time.Unix(1e9, 0), netip.MustParseAddr("10.0.0.1"), new(closer)
	g.leave(g.enter(new(closer), manager, now), true)
	g.enter(waiting, manager, now)
	entered := 0
	for n := range 5000 {
		if g.enter(new(closer), stranger(n), now) != nil {
			entered++
		}
	}
	if entered > 2*strangerRate || len(g.open) > maxOpen+1 || len(g.rates) > maxSources {
		t.Errorf("%d came in, %d are open, %d are remembered", entered, len(g.open), len(g.rates))
	}
	if waiting.closed || g.enter(new(closer), manager, now) == nil {
		t.Error("the manager has lost its place")
	}
	if g.enter(new(closer), stranger(9999), now.Add(time.Second)) == nil {
		t.Error("idle connections keep a new source out")
	}
}

func TestOneSourceTakesOnlyItsShare(t *testing.T) {
	t.Parallel()
	g, now, entered := newGate(), time.Unix(1e9, 0), 0
	for n := range 1000 { // all of one /64
		if g.enter(new(closer), netip.AddrFrom16([16]byte{0x20, 1, 0xd, 0xb8, 14: byte(n >> 8), 15: byte(n)}), now) != nil {
			entered++
		}
	}
	if entered != 2*sourceRate || len(g.open) != maxFromSource || g.enter(new(closer), stranger(1), now) == nil {
		t.Errorf("%d came in, and %d are open", entered, len(g.open))
	}
}

// A request that is taken is written in exactly one way, and nothing beyond the bound is read.
func FuzzRequest(f *testing.F) {
	for _, seed := range []string{"status\n", "order v2:plan-1:1:prod:vault-0:seal:1:1:AAAA\n", "order \n", "status\r\n", "order \xff\n", "order a\nstatus\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, sent []byte) {
		from := bytes.NewReader(append(sent, make([]byte, 2*maxRequest)...))
		request, err := readRequest(from)
		if read := int(from.Size()) - from.Len(); read > maxRequest || err == nil && !bytes.HasPrefix(sent, []byte(request.line())) {
			t.Errorf("%d bytes were read, as %+v", read, request)
		}
	})
}

func FuzzAnswer(f *testing.F) {
	f.Add([]byte(`{"version":"1","cluster":"prod","node":"vault-0","token":{"level":"RENEWED"}}` + "\n" + `{"level":"SUCCESS","text":"sealed"}` + "\n"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		from := bufio.NewReaderSize(bytes.NewReader(sent), maxAnswer)
		status, _ := readAnswer[Status](from)
		report, _ := readAnswer[Report](from)
		if max(len(status.Node), len(report.Text)) > 3*maxAnswer { // a byte that is no UTF-8 becomes three
			t.Error("an answer is longer than its line")
		}
	})
}

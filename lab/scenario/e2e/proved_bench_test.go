package e2e

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed"
)

// BenchmarkDecisionToProved measures from an operator's order until the daemon knows by Vault's own word that the only
// node is sealed. Beside it, alternating with it, a bare client logs in to the same API, sends the same order to the
// same agent, and asks Vault until it says that it is sealed. API, agent, vault-seal and Vault are in both.
func BenchmarkDecisionToProved(b *testing.B) {
	s := benchSite(b, site.Config{})
	fatalIf(b, s.Daemon.Start(b.Context()))
	compare(b, s, map[string]func(string) time.Duration{"bare": newBareClient(b, s.Site).seal})
}

// BenchmarkDirectToProved is the same by the direct carrier, while the Wazuh API and the agent are stopped. The bare client
// sends the same order to the same service. A second one has Vault's token itself, so only Vault is in that: it is the floor
// of any carrier.
func BenchmarkDirectToProved(b *testing.B) {
	s := benchSite(b, site.Config{Direct: true})
	s.StopWazuhCarrier()
	fatalIf(b, s.Daemon.Start(b.Context()))
	bare := newBareClient(b, s.Site)
	compare(b, s, map[string]func(string) time.Duration{"bare": bare.sealDirectly, "token": bare.sealWithToken})
}

func benchSite(b *testing.B, cfg site.Config) *service.Service {
	b.Helper()
	repository, err := filepath.Abs("../../..")
	fatalIf(b, err)
	s, err := service.Start(b.Context(), service.Config{
		Dir: testbed.Home(b), Repository: repository, Site: cfg,
		Settings: site.Settings{Rules: "article", Seal: "observe", SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	fatalIf(b, err)
	b.Cleanup(func() { fatalIf(b, s.Stop()) })
	return s
}

// compare has the daemon and bare clients seal by turns, and reports their medians.
func compare(b *testing.B, s *service.Service, others map[string]func(plan string) time.Duration) {
	b.Helper()
	const rounds, settleTime = 41, 200 * time.Millisecond // the alerts of one round must not slow down the next
	took := make(map[string][]time.Duration)
	note := func(who string, d time.Duration) {
		took[who] = append(took[who], d)
		time.Sleep(settleTime)
		fatalIf(b, errors.Join(s.Vault.Unseal(b.Context()), s.Vault.WaitActive(b.Context())))
		time.Sleep(settleTime)
	}
	for b.Loop() {
		for range rounds {
			note("proved", ordered(b, s.Path("control.sock")))
			for who, seal := range others {
				note(who, seal(fmt.Sprintf("plan-%d", len(took[who]))))
			}
		}
	}
	median := func(who string) float64 {
		slices.Sort(took[who])
		return float64(took[who][len(took[who])/2].Microseconds()) / 1000
	}
	b.ReportMetric(0, "ns/op") // of all together: means nothing
	b.ReportMetric(median("proved"), "ms/proved")
	for who := range others {
		b.ReportMetric(median(who), "ms/"+who)
		b.ReportMetric(median("proved")/median(who), "proved/"+who)
	}
}

// ordered has the daemon seal, and gives the time until it was proved.
func ordered(b *testing.B, socket string) time.Duration {
	b.Helper()
	client := http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}}}
	defer client.CloseIdleConnections()
	ask := func(method, path, body string) gjson.Result {
		request, err := http.NewRequestWithContext(b.Context(), method, "http://daemon/v1/responses"+path, strings.NewReader(body))
		fatalIf(b, err)
		answer, err := client.Do(request)
		fatalIf(b, err)
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			b.Fatalf("%s %s: %v", answer.Status, text, err)
		}
		return gjson.ParseBytes(text)
	}
	start := time.Now()
	plan := ask(http.MethodPost, "", `{"action":"seal","cluster":"prod","why":"to measure it"}`).Get("plan").String()
	for {
		switch s := ask(http.MethodGet, "/"+plan, ""); s.Get("state").String() {
		case "waiting", "running":
			time.Sleep(100 * time.Millisecond) // the plan has the time; questions would only slow it down
		case "closed":
			return s.Get("began").Time().Add(time.Duration(s.Get("took_ms").Int()) * time.Millisecond).Sub(start)
		default:
			b.Fatalf("it ended as %s", s)
		}
	}
}

// bareClient does what a script of an operator would.
type bareClient struct {
	*site.Site
	b      *testing.B
	signer signer
	vaults *x509.CertPool
}

func newBareClient(b *testing.B, s *site.Site) bareClient {
	b.Helper()
	key, err := os.ReadFile(s.Path("secrets", "order.key"))
	fatalIf(b, err)
	block, _ := pem.Decode(key)
	private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	fatalIf(b, err)
	c := bareClient{s, b, signer{PrivateKey: private.(ed25519.PrivateKey)}, x509.NewCertPool()}
	c.vaults.AppendCertsFromPEM(s.Vault.CA().PEM())
	return c
}

// sealDirectly speaks the documented protocol, and not with the product's code.
func (c bareClient) sealDirectly(plan string) time.Duration {
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	own, err := x509.CreateCertificate(rand.Reader, template, template, c.signer.Public(), c.signer.PrivateKey)
	fatalIf(c.b, err)
	start := time.Now()
	conn, err := tls.Dial("tcp", c.SealService(), &tls.Config{
		RootCAs: c.vaults, NextProtos: []string{"vault-seal/1"},
		Certificates: []tls.Certificate{{Certificate: [][]byte{own}, PrivateKey: c.signer.PrivateKey}},
	})
	fatalIf(c.b, err)
	defer conn.Close()
	text := fmt.Sprintf("v2:%s:1:%s:%s:seal:%d:%d", plan, site.Cluster, site.Node, start.Add(time.Minute).Unix(), start.UnixMilli())
	signature := ed25519.Sign(c.signer.PrivateKey, []byte("custom-vault order\n"+text))
	_, err = fmt.Fprintf(conn, "order %s:%s\n", text, base64.RawURLEncoding.EncodeToString(signature))
	fatalIf(c.b, err)
	return c.untilSealed(start)
}

func (c bareClient) sealWithToken(string) time.Duration {
	start := time.Now()
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: c.vaults}}}
	defer client.CloseIdleConnections()
	request, err := http.NewRequestWithContext(c.b.Context(), http.MethodPut, c.Vault.Address()+"/v1/sys/seal", nil)
	fatalIf(c.b, err)
	request.Header.Set("X-Vault-Token", c.Story.Seal.ClientToken)
	answer, err := client.Do(request)
	fatalIf(c.b, err)
	answer.Body.Close()
	return c.untilSealed(start)
}

func (c bareClient) seal(plan string) time.Duration {
	b := c.b
	user, err := c.Manager.User(site.APIUser)
	fatalIf(b, err)
	ca, err := os.ReadFile(c.Manager.CAFile())
	fatalIf(b, err)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	start := time.Now()
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	defer client.CloseIdleConnections()
	ask := func(method, path string, body []byte, login func(*http.Request)) string {
		request, err := http.NewRequestWithContext(b.Context(), method, c.Manager.URL()+path, bytes.NewReader(body))
		fatalIf(b, err)
		request.Header.Set("Content-Type", "application/json")
		login(request)
		answer, err := client.Do(request)
		fatalIf(b, err)
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			b.Fatalf("%s %s: %v", answer.Status, text, err)
		}
		return string(text)
	}
	token := gjson.Get(ask(http.MethodPost, "/security/user/authenticate", nil, func(r *http.Request) { r.SetBasicAuth(user.Name, user.Password) }), "data.token").String()
	order := gjson.Get(c.signer.order(plan, site.Cluster, site.Agent, time.Minute, 0), "parameters.extra_args").Raw
	ask(http.MethodPut, "/active-response?agents_list="+site.Agent, []byte(`{"command":"!vault-seal","arguments":`+order+`}`), func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) })
	return c.untilSealed(start)
}

func (c bareClient) untilSealed(start time.Time) time.Duration {
	b := c.b
	for ; ; time.Sleep(5 * time.Millisecond) { // as often as the daemon asks
		status, err := c.Vault.SealStatus(b.Context())
		switch took := time.Since(start); {
		case err != nil || took > time.Minute:
			b.Fatalf("not sealed after %s: %v", took, err)
		case status.Sealed:
			return took
		}
	}
}

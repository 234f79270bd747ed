package e2e

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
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
	const rounds, settleTime = 41, 200 * time.Millisecond // the alerts of one round must not slow down the next
	repository, err := filepath.Abs("../../..")
	fatalIf(b, err)
	s, err := service.Start(b.Context(), service.Config{
		Dir: testbed.Home(b), Repository: repository, Settings: site.Settings{Rules: "article", Seal: "observe", SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	fatalIf(b, err)
	b.Cleanup(func() { fatalIf(b, s.Stop()) })
	fatalIf(b, s.Daemon.Start(b.Context()))
	key, err := os.ReadFile(s.Path("secrets", "order.key"))
	fatalIf(b, err)
	block, _ := pem.Decode(key)
	private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	fatalIf(b, err)
	bare := bareClient{Site: s.Site, signer: signer{PrivateKey: private.(ed25519.PrivateKey)}}

	var ours, theirs []time.Duration
	unseal := func() {
		time.Sleep(settleTime)
		fatalIf(b, errors.Join(s.Vault.Unseal(b.Context()), s.Vault.WaitActive(b.Context())))
		time.Sleep(settleTime)
	}
	for b.Loop() {
		for range rounds {
			ours = append(ours, ordered(b, s.Path("control.sock")))
			unseal()
			theirs = append(theirs, bare.seal(b, fmt.Sprintf("plan-%d", len(ours))))
			unseal()
		}
	}
	slices.Sort(ours)
	slices.Sort(theirs)
	middle := len(ours) / 2
	b.ReportMetric(0, "ns/op") // of both together: means nothing
	b.ReportMetric(float64(ours[middle].Microseconds())/1000, "ms/proved")
	b.ReportMetric(float64(theirs[middle].Microseconds())/1000, "ms/bare")
	b.ReportMetric(float64(ours[middle])/float64(theirs[middle]), "ratio")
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
	signer signer
}

func (c bareClient) seal(b *testing.B, plan string) time.Duration {
	b.Helper()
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

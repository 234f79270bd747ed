package directcarrier

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	"custom-vault/test/vaultfake"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve runs the service of vault-0, which says two things about each order that it can verify.
func serve(t *testing.T) direct.Client {
	t.Helper()
	dir, key := t.TempDir(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	must(t, vaultfake.WriteFiles(dir))
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"))
	must(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	keys := []ed25519.PublicKey{key.Public().(ed25519.PublicKey)}
	go direct.Server{
		Certificate: func() (*tls.Certificate, error) { return &pair, nil },
		Keys:        func() ([]ed25519.PublicKey, error) { return keys, nil },
		Status:      func() direct.Status { return direct.Status{Cluster: "prod", Node: "vault-0"} },
		Rejected:    func(netip.Addr, error) {},
		Obey: func(signed string, report func(direct.Report)) {
			if _, _, err := order.Verify(signed, keys); err == nil {
				report(direct.Report{Level: "SUCCESS", Text: "sealed\n\x1b[2J"})
				report(direct.Report{Level: "REFUSED"})
			}
		},
	}.Serve(t.Context(), listener)
	client := direct.Client{Address: listener.Addr().String(), Roots: x509.NewCertPool(), Key: func() (ed25519.PrivateKey, error) { return key, nil }}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.pem"))
	must(t, err)
	client.Roots.AppendCertsFromPEM(ca)
	return client
}

func TestWhatComesBackOfAnOrder(t *testing.T) {
	t.Parallel()
	client := serve(t)
	for name, c := range map[string]struct {
		node     string
		stale    bool
		delivery response.Delivery
		heard    []string
	}{
		"its own service":                 {"vault-0", false, response.Sent, []string{"SUCCESS", "REFUSED"}},
		"after a slow store":              {"vault-0", true, response.Sent, []string{"SUCCESS", "REFUSED"}},
		"another node's proves no seal":   {"vault-1", false, response.Sent, []string{"REFUSED"}},
		"a node that has no service here": {"vault-2", false, response.Refused, nil},
	} {
		var heard []string
		carrier := New(Config{
			Services: map[Node]direct.Client{{"prod", "vault-0"}: client, {"prod", "vault-1"}: client},
			Adjust:   func(o order.Order) order.Order { return o },
			Hear: func(from Node, plan string, said direct.Report) {
				if heard = append(heard, said.Level); from.Name != c.node || plan != "plan-1" || strings.ContainsAny(said.Text, "\n\x1b") {
					t.Errorf("%s: %v about %s: %+v", name, from, plan, said)
				}
			},
		})
		l := &line{Carrier: carrier, node: Node{"prod", c.node}}
		if l.dial(t.Context()); c.stale { // the service has hung up
			l.call.Close()
			l.dialed = l.dialed.Add(-time.Minute)
		}
		receipt, err := l.carry(t.Context(), order.Order{
			Plan: "plan-1", Step: 1, Cluster: "prod", Node: c.node, Action: order.Seal, Expires: time.Now(), Fence: 1,
		})
		l.Release()
		carrier.following.Wait()
		carrier.Close()
		if receipt.Delivery != c.delivery || !slices.Contains(Reasons(), receipt.Reason) || !slices.Equal(heard, c.heard) {
			t.Errorf("%s: %+v, %v, heard %q", name, receipt, err, heard)
		}
	}
}

package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaultproxy"
)

// A fault breaks an installation, at its first node.
type fault func(*testing.T, installation)

func (s installation) sealerFile(name string) string {
	return s.Path("agent", "etc", "vault-seal", name)
}

func (s installation) program(name string) string {
	return s.AgentHome() + "/active-response/bin/" + name
}

// configureSealer replaces a text in vault-seal.yml.
func (s installation) configureSealer(t *testing.T, old, instead string) {
	t.Helper()
	text, err := os.ReadFile(s.sealerFile("vault-seal.yml"))
	must(t, err)
	must(t, os.WriteFile(s.sealerFile("vault-seal.yml"), []byte(strings.Replace(string(text), old, instead, 1)), 0o600))
}

func (s installation) useToken(t *testing.T, token vault.Auth) {
	t.Helper()
	must(t, os.Remove(s.sealerFile("token")))
	must(t, token.WriteTokenFile(s.sealerFile("token")))
}

// spoilSeals puts a proxy between vault-seal and Vault. It spoils only requests to seal.
func (s installation) spoilSeals(t *testing.T, how vaultproxy.Fault) *vaultproxy.Proxy {
	t.Helper()
	proxy, err := vaultproxy.Start(s.Vault)
	must(t, err)
	t.Cleanup(func() { _ = proxy.Close() })
	how.Location = s.Vault.Address() + "/v1/sys/seal" // a client that follows it would seal
	proxy.Spoil("sys/seal", how)
	proxy.Spoil("sys/seal-status", vaultproxy.Fault{})
	s.configureSealer(t, s.Vault.Address(), proxy.Address())
	return proxy
}

func sealAnswered(how vaultproxy.Fault) fault {
	return func(t *testing.T, s installation) { s.spoilSeals(t, how) }
}

func apiTimesOut(delivered bool) fault {
	return func(_ *testing.T, s installation) { s.Manager.API().TimeOutNext(delivered) }
}

func apiDown(_ *testing.T, s installation) { s.Manager.API().Down() }

func firstAddressDown(t *testing.T, s installation) {
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"addresses": []any{"https://localhost:1", s.Manager.URL()}}}}))
}

func agentDisconnected(_ *testing.T, s installation) { s.Manager.Agent(site.Agent).StopAgentd() }

func responsesDisabled(t *testing.T, s installation) {
	must(t, s.Manager.Agent(site.Agent).DisableResponses(true))
}

func binaryMissing(t *testing.T, s installation) {
	must(t, os.Rename(s.program("vault-seal"), s.program("elsewhere")))
}

func wrongKey(t *testing.T, s installation) {
	must(t, os.WriteFile(s.sealerFile("order.pub"), newSigner(t).public, 0o644))
}

func otherCluster(t *testing.T, s installation) {
	s.configureSealer(t, "cluster: prod", "cluster: test")
}

func unsignedObeyed(t *testing.T, s installation) {
	s.configureSealer(t, "unsigned: refuse", "unsigned: warn")
}

func tokenWrong(t *testing.T, s installation) {
	s.useToken(t, vault.Auth{ClientToken: "hvs." + strings.Repeat("x", 24)})
}

func tokenExpired(t *testing.T, s installation) {
	token, err := s.Vault.Root().CreateOrphanPeriodicToken(t.Context(), vault.Token{Policies: []string{"wazuh-seal"}, Period: time.Second})
	must(t, err)
	s.useToken(t, token)
	awaitFor(t, patience, "the token expires", func() bool {
		_, err := s.Vault.Client(token.ClientToken).LookupSelf(t.Context())
		return vault.StatusOf(err) == http.StatusForbidden
	})
}

func tokenReadable(t *testing.T, s installation) { must(t, os.Chmod(s.sealerFile("token"), 0o644)) }

func tokenPowerless(t *testing.T, s installation) { // sys/seal needs sudo, too
	must(t, s.Vault.Root().WritePolicy(t.Context(), "wazuh-seal", `path "*" { capabilities = ["read", "update"] }`))
}

func auditBlocked(t *testing.T, s installation) {
	(&sealHost{vault: s.Vault, audit: s.Story.AuditFile}).blockAudit(t)
}

func nodeDown(t *testing.T, s installation) { must(t, s.Vault.Stop(t.Context())) }

func nodeUnreachable(t *testing.T, s installation) {
	s.configureCluster(t, "nodes", []any{map[string]any{"name": site.Node, "address": "https://127.0.0.1:1", "agent": site.Agent}})
}

func alreadySealed(t *testing.T, s installation) {
	_, err := s.Vault.Root().Seal(t.Context())
	must(t, err)
}

// agentsAre configures the first nodes of a cluster, with these agents.
func agentsAre(agents ...string) fault {
	return func(t *testing.T, s installation) {
		var nodes []any
		for i, agent := range agents {
			nodes = append(nodes, map[string]any{"name": fmt.Sprint("vault-", i+1), "address": s.Cluster.Nodes[i].Address(), "agent": agent})
		}
		s.configureCluster(t, "nodes", nodes)
	}
}

// A forgery changes the fields of an order: v1, plan, step, cluster, agent, action, expiry, fence, signature.
type forgery func(fields []string, managers ed25519.PrivateKey)

func signAgain(fields []string, key ed25519.PrivateKey) {
	fields[8] = base64.RawURLEncoding.EncodeToString(ed25519.Sign(key, []byte("custom-vault order\n"+strings.Join(fields[:8], ":"))))
}

func forged(fields []string, _ ed25519.PrivateKey) {
	signAgain(fields, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
}

func oneByteChanged(fields []string, _ ed25519.PrivateKey) { fields[6] = "9" + fields[6][1:] }

// clockAhead gives the order that a node sees whose clock runs ahead of the manager's. A test cannot set a clock.
func clockAhead(by time.Duration) forgery {
	return func(fields []string, managers ed25519.PrivateKey) {
		fields[6] = fmt.Sprint(time.Now().Add(20*time.Second - by).Unix())
		signAgain(fields, managers)
	}
}

func (s installation) orderKey(t *testing.T) ed25519.PrivateKey {
	t.Helper()
	text, err := os.ReadFile(s.Path("secrets", "order.key"))
	must(t, err)
	block, _ := pem.Decode(text)
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	must(t, err)
	return key.(ed25519.PrivateKey)
}

package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
)

// host is a machine with a node of Vault and a Wazuh agent.
type host struct {
	agent   string // its id
	name    string // of the node and of the agent
	root    string // below which the agent is installed
	vault   *vault.Server
	audit   string       // the file of the node's audit device
	service *service     // nil: nobody but the lab restarts Vault
	direct  *sealService // nil: only the agent brings orders
}

func (h *host) home() string { return filepath.Join(h.root, "var", "ossec") }

func (h *host) etc(name string) string { return filepath.Join(h.root, "etc", "vault-seal", name) }

// orderKeys is where vault-seal has the public keys of the manager.
func (h *host) orderKeys() string { return h.etc("order.pub") }

// auditName is the file of the audit device, in the folder of each node.
const auditName = "vault_audit.log"

// startCluster starts several nodes, each on a host of its own, and waits until all of them vote.
func (s *Site) startCluster(ctx context.Context) (err error) {
	s.Cluster, err = vault.StartCluster(ctx, s.cfg.Nodes, vault.Config{Dir: s.Path("vault"), LogLevel: "info", TrustForwardedFrom: s.cfg.TrustForwardedFrom})
	if err != nil {
		return err
	}
	if err := s.Cluster.WaitVoters(ctx); err != nil {
		return err
	}
	s.Vault = s.Cluster.Nodes[0]
	for i, node := range s.Cluster.Nodes {
		h := &host{agent: fmt.Sprintf("%03d", i+1), name: fmt.Sprintf("vault-%d", i+1), root: s.Path("agent"), vault: node, audit: filepath.Join(node.Dir(), auditName)}
		if i > 0 {
			h.root = s.Path("agent-" + h.agent)
		}
		s.hosts = append(s.hosts, h)
	}
	s.Story, err = story.Prepare(ctx, s.Vault, story.Setup{
		PolicyDir: filepath.Join(s.cfg.Repository, "ossec-snippets", "vault-policies"), AuditFile: s.hosts[0].audit, AuditPath: auditName,
	})
	return err
}

// configureSeal writes vault-seal's configuration. execd passes no arguments, so a script in the program's place names
// the file, which elsewhere is /etc/vault-seal/vault-seal.yml.
func (s *Site) configureSeal(h *host) error {
	bin := filepath.Join(h.home(), "active-response", "bin")
	if err := os.Rename(filepath.Join(bin, "vault-seal"), filepath.Join(bin, "vault-seal.installed")); err != nil {
		return err
	}
	if err := errors.Join(
		os.MkdirAll(h.etc(""), 0o755), os.MkdirAll(filepath.Join(h.home(), "logs"), 0o750), s.Story.Seal.WriteTokenFile(h.etc("token")),
	); err != nil {
		return err
	}
	control, peers := "", ""
	if s.cfg.Restarts {
		var err error
		if h.service, err = serve(h, s.cfg.StopKills); err != nil {
			return err
		}
		control = ", service: " + h.service.configuration()
	}
	for _, other := range s.hosts {
		if other != h {
			peers += fmt.Sprintf("  - {address: %q}\n", other.vault.Address())
		}
	}
	if peers != "" {
		peers = "peers:\n" + peers
	}
	text := fmt.Sprintf("nodes:\n  - {name: %s, address: %q%s}\n%sca_file: %q\ntoken_file: %q\norder_keys: %q\nunsigned: refuse\ncluster: %s\n",
		h.name, h.vault.Address(), control, peers, h.vault.CAFile(), h.etc("token"), h.orderKeys(), Cluster)
	if s.cfg.Direct {
		section, err := serveSection(h)
		if err != nil {
			return err
		}
		text += section
	}
	keys := filepath.Join(h.home(), "etc", "client.keys") // which an agent has since its enrolment
	script := fmt.Sprintf("#!/bin/sh\nexec active-response/bin/vault-seal.installed -config '%s' \"$@\"\n", h.etc("vault-seal.yml"))
	return errors.Join(
		os.WriteFile(h.etc("vault-seal.yml"), []byte(text), 0o600),
		os.MkdirAll(filepath.Dir(keys), 0o770),
		os.WriteFile(keys, []byte(strings.Join([]string{h.agent, h.name, "any", "0123456789abcdef\n"}, " ")), 0o640),
		scratch.WriteProgram(filepath.Join(bin, "vault-seal"), []byte(script), 0o750),
	)
}

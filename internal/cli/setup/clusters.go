package setup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/wazuh/manager"
)

// configured reads the daemon's configuration. One that is not there yet is empty.
func (s *Setup) configured() (config.Config, error) {
	file, err := config.Open(s.Config)
	if errors.Is(err, fs.ErrNotExist) {
		file, err = config.File{Name: s.Config, Text: fmt.Appendf(nil, "wazuh:\n  home: %q\n", s.Home)}, nil
	}
	if err != nil {
		return config.Config{}, err
	}
	cfg, err := file.Check(nil)
	upgrades := manager.Is5(s.Home) && !cfg.Wazuh.Is5()
	if err == nil && cfg.Wazuh.Home != s.Home && !upgrades {
		err = fmt.Errorf("%s is for the manager in %s, and not for the one in %s: change wazuh.home there, or name the folder with --home", s.Config, cfg.Wazuh.Home, s.Home)
	}
	return cfg, err
}

// connect makes the client of the server API, if somebody has named an administrator's password, and learns from where
// the agents have connected.
func (s *Setup) connect(ctx context.Context, m manager.Manager) (err error) {
	if s.api != nil || s.APIPassword == "" {
		return nil
	}
	if s.api, err = s.apiOf(m); err != nil {
		return err
	}
	if err := s.api.addAgentAddresses(ctx, m.Agents); err != nil {
		return fmt.Errorf("log in to the Wazuh API as %s (--api-user, --api-password-file, --api-address): %w", s.APIUser, err)
	}
	return nil
}

// clusters are the Vault clusters to connect: those of the configuration if it has some, else the one of the answers.
// There are none if nobody speaks of Vault in this run.
func (s *Setup) clusters(ctx context.Context, cfg config.Config, m manager.Manager) ([]config.Cluster, error) {
	if len(cfg.Clusters) > 0 {
		return s.known(ctx, cfg.Clusters, m)
	}
	if err := s.askForVault(ctx); err != nil || len(s.Nodes) == 0 {
		return nil, err
	}
	dir := filepath.Dir(s.Config)
	cluster := config.Cluster{Name: s.Cluster, CAFile: filepath.Join(dir, "vault-ca.pem"), Nodes: named(s.Nodes)}
	err := errors.Join(s.check(), s.connect(ctx, m), s.enter(ctx, cluster))
	if err != nil {
		return nil, err
	}
	if cluster.Nodes, err = s.nodes(ctx, cluster, m.Agents); err != nil {
		return nil, err
	}
	cluster.Nodes = s.withDirect(cluster.Nodes)
	if s.AppRole {
		cluster.AppRole = config.AppRole{Mount: ownMount, RoleID: rand.Text(), SecretIDFile: filepath.Join(dir, "secrets", "vault-secret-id")}
	} else {
		cluster.TokenFile = filepath.Join(dir, "secrets", "vault-token")
	}
	if err := s.askForUnit(ctx, len(cluster.Nodes)); err != nil {
		return nil, err
	}
	device, log, err := s.collected(ctx, s.AuditLog)
	cluster.AuditDevices, cluster.HashIndex.Enabled = []config.AuditDevice{device}, device.Hashed
	for _, node := range cluster.Nodes {
		cluster.Sources = append(cluster.Sources, config.Source{Agent: node.Agent, Location: log, Kind: config.SourceAudit})
		for _, log := range s.ServerLogs {
			cluster.Sources = append(cluster.Sources, config.Source{Agent: node.Agent, Location: log, Kind: config.SourceServer})
		}
	}
	return []config.Cluster{cluster}, err
}

// askForUnit asks which service vault-seal may restart. Without one, a raft cluster cannot be closed.
func (s *Setup) askForUnit(ctx context.Context, nodes int) error {
	if nodes < 2 {
		return nil
	}
	const question = "Vault cannot seal a node without a quorum. Systemd unit that vault-seal may restart in that case, such as " +
		"vault (empty: none):"
	if err := s.ask(ctx, &s.VaultUnit, question); err != nil {
		return err
	}
	return s.check()
}

// known are the clusters of the configuration, if this run speaks of Vault. Setup does not change what a person may
// have written there.
func (s *Setup) known(ctx context.Context, clusters []config.Cluster, m manager.Manager) ([]config.Cluster, error) {
	if err := errors.Join(s.knownDirect(clusters), s.checkConfigured(clusters), s.checkAgents(clusters, m)); err != nil {
		return nil, err
	}
	first := clusters[0]
	if s.hasToken() && len(clusters) == 1 && !exists(cmp.Or(first.TokenFile, first.AppRole.SecretIDFile)) {
		s.say("The daemon has no token of Vault yet.")
	} else if !isWorker(m) && len(s.Nodes) == 0 && !s.Direct && !s.Responder &&
		s.APIPassword+s.IndexerPassword+s.VaultToken+s.VaultCA+s.VaultUnit+s.DirectCert+s.Group+s.Print == "" {
		return nil, nil
	}
	if len(clusters) > 1 && s.VaultToken+s.VaultCA != "" {
		return nil, exit.With(exit.Usage, fmt.Errorf("%s has several clusters, and a token or a CA belongs to one: leave both out, and setup prints the commands for each Vault", s.Config))
	}
	if err := errors.Join(s.check(), s.connect(ctx, m), s.allKnown(ctx, clusters)); err != nil || len(clusters) > 1 {
		return clusters, err
	}
	if err := s.enter(ctx, first); err != nil || s.vault == nil || !usesOwnDevice(first) {
		return clusters, err
	}
	devices, err := fileDevices(ctx, s.vault)
	if err == nil && devices[ownDevice] == nil {
		status, _ := s.vault.SealStatus(ctx) // without an answer, it is taken for Vault
		s.openBao = status.OpenBao
		err = s.addDevice(devices, s.auditLog(first))
	}
	return clusters, err
}

func usesOwnDevice(cluster config.Cluster) bool {
	return slices.ContainsFunc(cluster.AuditDevices, func(d config.AuditDevice) bool { return strings.Trim(d.Name, "/") == ownDevice })
}

// auditLog is the file in which a cluster's sources expect the audit log.
func (s *Setup) auditLog(cluster config.Cluster) string {
	for _, source := range cluster.Sources {
		if source.Kind == config.SourceAudit && plainPath.MatchString(source.Location) {
			return source.Location
		}
	}
	return s.AuditLog
}

// allKnown refuses a node of the answers that the configuration lacks. A load balancer before its nodes is no such
// node.
func (s *Setup) allKnown(ctx context.Context, clusters []config.Cluster) error {
	unknown := func(node config.Node) bool {
		return !slices.ContainsFunc(clusters, func(c config.Cluster) bool { return slices.ContainsFunc(c.Nodes, at(node.Address)) })
	}
	nodes := named(s.Nodes)
	if slices.ContainsFunc(nodes, unknown) && len(clusters) == 1 && s.hasToken() {
		err := s.enter(ctx, config.Cluster{CAFile: clusters[0].CAFile, Nodes: nodes})
		if err == nil {
			nodes, err = complete(nodes, s.members(ctx))
		}
		if err != nil {
			return err
		}
	}
	if i := slices.IndexFunc(nodes, unknown); i >= 0 {
		return fmt.Errorf("%s already has clusters, but none with the node %s: add it manually with its sources, "+
			"and run this again", s.Config, nodes[i].Address)
	}
	return nil
}

// useEnvironment takes the address and the CA that Vault's own command uses, unless the answers have others.
func (s *Setup) useEnvironment() {
	if len(s.Nodes) == 0 {
		s.Nodes = strings.Fields(s.address)
	}
	s.VaultCA = cmp.Or(s.VaultCA, s.ca)
}

// askForVault asks for what neither the answers nor the environment say.
func (s *Setup) askForVault(ctx context.Context) error {
	s.useEnvironment()
	nodes := strings.Join(s.Nodes, " ")
	if err := s.ask(ctx, &nodes, "Address of a Vault node, such as https://vault-1.example.com:8200 (empty: not now):"); err != nil {
		return err
	}
	if s.Nodes = strings.Fields(strings.ReplaceAll(nodes, ",", " ")); len(s.Nodes) == 0 {
		if s.VaultToken+s.APIPassword != "" || s.Responder {
			return exit.With(exit.Usage, errors.New("the address of Vault is missing: name a node with --node"))
		}
		s.say("Vault is left out. To connect it: enrich setup --node https://vault-1.example.com:8200 --vault-ca FILE")
		return nil
	}
	if err := s.ask(ctx, &s.VaultCA, "File with the CA of Vault's certificates, in PEM:"); err != nil {
		return err
	}
	if s.VaultCA == "" {
		return exit.With(exit.Usage, errors.New("the CA of the Vault nodes is missing: name its file with --vault-ca"))
	}
	if s.Print != "" {
		return nil
	}
	if !s.hasToken() {
		err := s.ask(ctx, &s.VaultToken, "File with an administrator's token of Vault (empty: print the commands for an administrator):")
		if err == nil && s.VaultToken != "" {
			s.token, err = secret.ReadFile(s.VaultToken)
		}
		if err != nil {
			return err
		}
	}
	if manager.Is5(s.Home) {
		return nil
	}
	return s.ask(ctx, &s.APIPassword, "File with the password of "+s.APIUser+" at the Wazuh API (empty: custom-vault cannot seal Vault yet):")
}

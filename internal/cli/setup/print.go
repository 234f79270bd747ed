package setup

import (
	"context"
	_ "embed" // the script for the Wazuh API
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/wazuh/manager"
)

func (s *Setup) nodesDir() string { return filepath.Join(filepath.Dir(s.Config), "nodes") }

// vaultCommands are what an administrator of Vault still has to run on the manager; empty if all secrets are there.
func (s *Setup) vaultCommands(clusters []config.Cluster) string {
	var out strings.Builder
	for _, cluster := range clusters {
		secrets := s.secretCommands(cluster)
		if secrets == "" {
			continue
		}
		fmt.Fprintf(&out, "export VAULT_ADDR=%s VAULT_CACERT=%s\n", cluster.Nodes[0].Address, s.placed(cluster.CAFile))
		for _, policy := range []string{health.PolicyOf(cluster), sealPolicy} {
			fmt.Fprintf(&out, "vault policy write %s /usr/share/custom-vault/vault-policies/%[1]s.hcl\n", policy)
		}
		if usesOwnDevice(cluster) && s.openBao {
			out.WriteString("# Add this to OpenBao's configuration file on every node, and send SIGHUP to each:\n")
			for line := range strings.Lines(catalog.OpenBaoDevice(ownDevice, s.auditLog(cluster))) {
				out.WriteString("#   " + line)
			}
		} else if usesOwnDevice(cluster) {
			fmt.Fprintf(&out, "vault audit enable -path=%s file file_path=%s mode=0600 hmac_accessor=false elide_list_responses=true\n", ownDevice, s.auditLog(cluster))
		}
		if s.openBao { // Vault audits the header by default
			fmt.Fprintf(&out, "vault write %s hmac=false\n", coverage.UserAgentPath)
		}
		out.WriteString(secrets)
	}
	return out.String()
}

// secretCommands make the tokens and the secret id that a cluster lacks.
func (s *Setup) secretCommands(cluster config.Cluster) string {
	var out strings.Builder
	create := func(command, owner, path string) {
		if path != "" && !exists(path) && exists(filepath.Dir(s.placed(path))) {
			fmt.Fprintf(&out, "%s | install -m 0400 -o %s /dev/stdin %s\n", command, owner, s.placed(path))
		}
	}
	const token = "vault token create -orphan -no-default-policy -policy=%s -period=%s -field=token"
	create(fmt.Sprintf(token, health.PolicyOf(cluster), "24h"), "custom-vault", cluster.TokenFile)
	if login := cluster.AppRole; login.Mount == ownMount {
		create(fmt.Sprintf("vault auth enable -path=%s approle\nvault write %s role_id=%s %s\nvault write -f -field=secret_id %[2]s/secret-id", ownMount, s.role().path(), login.RoleID, roleSettings(health.PolicyOf(cluster))),
			"custom-vault", login.SecretIDFile)
	}
	if s.onWorker { // the master has the files of the nodes
		return out.String()
	}
	for _, node := range cluster.Nodes {
		create(fmt.Sprintf(token, sealPolicy, "720h"), "root", filepath.Join(s.nodesDir(), node.Name, "token"))
	}
	return out.String()
}

// left is what a person still has to do.
func (s *Setup) left(m manager.Manager, clusters []config.Cluster) string {
	if len(clusters) == 0 {
		return ""
	}
	var out strings.Builder
	step := func(what, commands string) {
		fmt.Fprintf(&out, "\n%s\n", what)
		for line := range strings.Lines(commands) {
			out.WriteString("  " + line)
		}
	}
	inVault := s.vaultCommands(clusters)
	if inVault != "" {
		step("An administrator of Vault runs these commands here, as root. Or run enrich setup --vault-token-file FILE.", inVault)
	}
	if cfg, err := s.configured(); err == nil && !cfg.CanSeal() && !s.Direct {
		step(howToSeal(m))
	}
	if cfg, err := s.configured(); err == nil && m.Cluster.Role != "" && cfg.Store.URL == "" {
		step("Agents move between the nodes of a cluster. Give the daemons of all nodes one PostgreSQL (store.url): see docs/managers.md.", "")
	}
	if !isWorker(m) {
		step("Install custom-vault-agent on each Vault node, and copy its files there:", s.copyCommands(clusters))
	}
	if len(clusters[0].Nodes) > 1 && s.VaultUnit == "" && !isWorker(m) {
		step("A raft cluster cannot be fully sealed unless vault-seal may restart Vault. If no earlier run named the unit, run "+
			"this before you copy the files:",
			"enrich setup --vault-unit vault\n")
	}
	if m.Rules.Profile != manager.Busy && !isWorker(m) && !m.Is5 {
		step("If Vault writes more than a million audit records a day, cut Wazuh's alert volume to a third (docs/sizing.md):",
			"enrich ruleset install --profile busy\n")
	}
	if !m.Is5 {
		step("The Wazuh indexer rejects many Vault alerts without this template. Its administrator "+
			"installs it once:", catalog.InstallTemplate+"\n")
	}
	if !isWorker(m) {
		step("For ready-made views in Wazuh's dashboard, import them (docs/queries.md):", importCommand)
	}
	if s.starts() == nil {
		step("Start the daemon with your service manager, as user custom-vault, or restart it:", "enrich serve --config "+s.Config+"\n")
	} else if inVault != "" {
		step("Start the daemon:", "systemctl enable --now custom-vault\n")
	}
	step("Then see whether everything works:", "enrich check\n")
	return out.String()
}

// howToSeal is the step for a site that has no way to a node.
func howToSeal(m manager.Manager) (what, command string) {
	if m.Is5 {
		return "custom-vault cannot seal Vault yet. Give each node direct in the configuration (or use the slower --indexer-commands):",
			"enrich setup --direct\n"
	}
	return "custom-vault cannot seal Vault without a user of the Wazuh API. To make one:", "enrich setup --api-password-file FILE\n"
}

// copyCommands bring the files of each node there.
func (s *Setup) copyCommands(clusters []config.Cluster) string {
	var out strings.Builder
	for _, cluster := range clusters {
		for _, node := range cluster.Nodes {
			host := hostOf(node.Address)
			fmt.Fprintf(&out, "scp -p %s/* root@%s\n", filepath.Join(s.nodesDir(), node.Name), net.JoinHostPort(host, "/etc/vault-seal/"))
			if _, port, err := net.SplitHostPort(node.Direct); err == nil {
				fmt.Fprintf(&out, "ssh root@%s systemctl enable --now vault-seal.service # and let only the managers reach port %s\n", host, port)
			}
			if s.blocks(cluster, node) != nil {
				fmt.Fprintf(&out, "ssh root@%s 'cat /etc/vault-seal/%s >> /var/ossec/etc/ossec.conf && systemctl restart wazuh-agent' # only once\n", host, blocksFile)
			}
		}
	}
	return out.String()
}

// placed is where this run writes a file of the manager: with --print, in the folder of the host that needs it.
func (s *Setup) placed(path string) string {
	if s.Print == "" {
		return path
	}
	if file, ofNode := strings.CutPrefix(path, s.nodesDir()+"/"); ofNode {
		node, name, _ := strings.Cut(file, "/")
		return filepath.Join(s.Print, node, "etc/vault-seal", name)
	}
	return filepath.Join(s.Print, "manager", path)
}

// print writes the files of each host into a folder of its own, for people who deploy with their own tools. It changes
// nothing else.
func (s *Setup) print(ctx context.Context, m manager.Manager) (err error) {
	s.token, s.APIPassword = secret.Text{}, ""
	if s.Print, err = filepath.Abs(s.Print); err != nil {
		return err
	}
	if there, _ := os.ReadDir(s.Print); len(there) > 0 { // if it cannot be read, writing fails
		return fmt.Errorf("%s is not empty, and may hold a key that is in use: name a new folder", s.Print)
	}
	if cfg, err := s.configured(); err == nil { // changes reports an error
		s.configuredAPI = cfg.Wazuh.API
	}
	if s.api, err = s.apiOf(m); err != nil {
		s.say("WARNING: the user of the Wazuh API is left out, so custom-vault cannot seal Vault: %v", err)
	}
	changes, clusters, err := s.changes(ctx, m)
	if err != nil {
		return err
	}
	for _, change := range changes {
		if err := s.printFile(ctx, change); err != nil {
			return fmt.Errorf("%s: %w", change.Thing.Name(), err)
		}
	}
	if commands := s.vaultCommands(clusters); commands != "" {
		script := filepath.Join(s.Print, "vault.sh")
		if err := os.WriteFile(script, []byte("set -eo pipefail\n"+commands), 0o600); err != nil {
			return err
		}
		s.say("An administrator of Vault prepares it, and adds the tokens to these files: bash %s", script)
	}
	s.say("Nothing else has changed.")
	return nil
}

//go:embed wazuh-api.sh
var apiScript string

// printAccount writes the script that makes the daemon's user at the Wazuh API. files is the daemon's folder, from
// the script's.
func (s *Setup) printAccount(want changeset.State, files string) error {
	actions, resources := rightsIn(want)
	policy, err := json.Marshal(map[string]any{"actions": actions, "resources": resources, "effect": "allow"})
	if err != nil {
		return err
	}
	host, address := hostOf(s.api.address), strings.TrimSuffix(s.api.address, "/")
	if s.api.serverName != "" {
		address = strings.Replace(address, strings.TrimSuffix(net.JoinHostPort(host, ""), ":"), s.api.serverName, 1)
	}
	var text []byte
	for _, v := range [][2]string{
		{"address", address}, {"via", "::" + net.JoinHostPort(host, "")}, {"admin", s.APIUser}, {"user", apiUser}, {"role", apiRole},
		{"policy", string(policy)}, {"files", files},
	} {
		text = fmt.Appendf(text, "%s='%s'\n", v[0], strings.ReplaceAll(v[1], "'", `'\''`))
	}
	script := filepath.Join(s.Print, "wazuh-api.sh")
	s.say("An administrator of the Wazuh API makes the daemon's role and user: bash %s FILE-WITH-PASSWORD", script)
	return os.WriteFile(script, append(text, apiScript...), 0o600)
}

// printFile writes one file, also if this manager has it already, and prints the mode and owner that it needs.
func (s *Setup) printFile(ctx context.Context, change changeset.Change) error {
	now, err := change.Thing.Read(ctx)
	if err != nil {
		return err
	}
	want, err := change.Want(now)
	if err == nil && now.There && !want.There {
		s.say("remove on the manager: %s", change.Thing.Name())
	}
	if err != nil || !want.There || want.Mode.IsDir() {
		return err
	}
	if change.Thing.Name() == accountName {
		return s.printAccount(want, filepath.Join("manager", filepath.Dir(s.Config)))
	}
	path, owner := s.placed(change.Thing.Name()), ownerOf(want.Attributes)
	if strings.HasPrefix(change.Thing.Name(), s.nodesDir()+"/") {
		owner = "root:root"
	}
	s.say("%04o %s %s", want.Mode.Perm(), owner, path)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, want.Text, 0o600), os.Chmod(path, want.Mode))
}

// ownerOf is user:group, by name where this machine knows one.
func ownerOf(attributes changeset.Attributes) string {
	owner, group := strconv.Itoa(attributes.UID), strconv.Itoa(attributes.GID)
	if found, err := user.LookupId(owner); err == nil {
		owner = found.Username
	}
	if found, err := user.LookupGroupId(group); err == nil {
		group = found.Name
	}
	return owner + ":" + group
}

package setup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/wazuh/manager"
)

// place is a folder whose files belong to whom the folder belongs.
type place struct {
	dir string
	changeset.Attributes
}

func placeAt(ctx context.Context, dir string) (place, error) {
	state, err := changeset.Folder(dir).Read(ctx)
	if err == nil && !state.There {
		err = fmt.Errorf("the folder is missing: %w", fs.ErrNotExist)
	}
	if err != nil {
		return place{}, fmt.Errorf("%s: %w", dir, err)
	}
	return place{dir, state.Attributes}, nil
}

func (p place) path(name string) string { return filepath.Join(p.dir, name) }

func (p place) state(text []byte, mode fs.FileMode) changeset.State {
	return changeset.State{There: true, Text: text, Attributes: changeset.Attributes{Mode: mode, UID: p.UID, GID: p.GID}}
}

// file is a file that is to have a text.
func (p place) file(name string, text []byte, mode fs.FileMode) changeset.Change {
	return changeset.Change{Thing: changeset.File(p.path(name)), Want: changeset.Exactly(p.state(text, mode))}
}

func (p place) folder(name string) changeset.Change {
	return changeset.Change{Thing: changeset.Folder(p.path(name)), Want: changeset.Exactly(p.state(nil, fs.ModeDir|0o700))}
}

func hidden([]byte) []byte { return nil }

// certificateFile is a file with certificates. The plan shows whose they are.
func (p place) certificateFile(name string, text []byte, mode fs.FileMode) changeset.Change {
	change := p.file(name, text, mode)
	change.Hide = func(text []byte) (out []byte) {
		for _, c := range certificates(text) {
			out = fmt.Appendf(out, "(certificate of %s, good until %s)\n", c.Subject, c.NotAfter.Format("2006-01-02"))
		}
		return out
	}
	return change
}

func certificates(text []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if parsed, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, parsed)
		}
	}
	return all
}

// maxCertificates is the largest file with certificates, in bytes.
const maxCertificates = 1 << 20

// readCertificates reads at least one certificate. It leaves out a private key in the same file.
func readCertificates(path string) (only []byte, err error) {
	text, err := smallfile.Read(path, smallfile.Want{What: "file with certificates", Most: maxCertificates})
	for _, c := range certificates(text) {
		only = append(only, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	if err == nil && only == nil {
		err = fmt.Errorf("%s holds no certificate in PEM", path)
	}
	return only, err
}

// keyFiles are the key that signs orders and its public part, which stays as it is once it is there. public is what the
// Vault nodes are to have.
func keyFiles(ctx context.Context, key string) (changes []changeset.Change, public []byte, err error) {
	secrets, err := placeAt(ctx, filepath.Dir(key))
	if err != nil {
		return nil, nil, err
	}
	private, err := changeset.File(key).Read(ctx)
	if err == nil && !private.There {
		private = secrets.state(nil, 0o400)
		private.Text, err = orderkey.New()
	}
	if err != nil {
		return nil, nil, err
	}
	name := filepath.Base(orderkey.Beside(key).Public())
	shown, err := changeset.File(secrets.path(name)).Read(ctx)
	if err == nil && !shown.There {
		shown = secrets.state(nil, 0o644)
		shown.Text, err = orderkey.PublicOf(private.Text)
	}
	return []changeset.Change{
		{Thing: changeset.File(key), Want: changeset.Exactly(private), Hide: hidden, About: "The daemon signs its commands to " +
			"the agents with this key."},
		{Thing: changeset.File(secrets.path(name)), Want: changeset.Exactly(shown)},
	}, shown.Text, err
}

// clusterFiles connect Vault clusters: what the agents on the nodes read, what the nodes need for vault-seal, and last
// the daemon's configuration, by which the next run knows that the rest is done.
func (s *Setup) clusterFiles(ctx context.Context, cfg config.Config, m manager.Manager, clusters []config.Cluster) ([]changeset.Change, error) {
	own, err := placeAt(ctx, filepath.Dir(s.Config))
	if err != nil {
		return nil, err
	}
	if key := cfg.Wazuh.API.OrderKeyFile; isWorker(m) && !exists(key) {
		return nil, fmt.Errorf("all managers of a Wazuh cluster sign their commands with one key: run enrich setup on the master "+
			"first, and copy %s from there", key)
	}
	changes, public, err := keyFiles(ctx, cfg.Wazuh.API.OrderKeyFile)
	if err != nil {
		return nil, err
	}
	nodes, err := s.agentConfs(ctx, m, clusters)
	if err != nil {
		return nil, err
	}
	nodes = append(nodes, own.folder("nodes"))
	if s.vault != nil {
		rights, err := policies(s.vault, clusters[0])
		if err != nil {
			return nil, err
		}
		changes = append(append(changes, rights...), s.device...)
		changes = append(changes, s.auditUserAgent(ctx)...)
	}
	responder, err := s.responderToken(ctx, clusters)
	if err != nil {
		return nil, err
	}
	changes = append(changes, responder...)
	for _, cluster := range clusters {
		ca, err := s.authority(cluster)
		if err != nil {
			return nil, err
		}
		if s.VaultCA != "" && filepath.Dir(cluster.CAFile) == own.dir {
			changes = append(changes, own.certificateFile(filepath.Base(cluster.CAFile), ca, 0o640))
		}
		login, err := s.login(ctx, cluster)
		if err != nil {
			return nil, err
		}
		changes = append(changes, login...)
		nodes = append(nodes, s.nodeFiles(ctx, own, cluster, ca, public)...)
	}
	if !isWorker(m) { // the master looks after agents and nodes
		changes = append(changes, nodes...)
	}
	if s.api != nil && (len(cfg.Wazuh.API.Addresses) == 0 || cfg.Wazuh.API.User == apiUser) {
		more, err := s.apiChanges(ctx, m, clusters)
		if err != nil {
			return nil, err
		}
		changes = append(changes, more...)
	}
	return append(changes, s.configFile(own, cfg, clusters)), nil
}

func isWorker(m manager.Manager) bool { return m.Cluster.Role == "worker" }

// configFile adds clusters and the Wazuh API to the daemon's configuration, if it has none.
func (s *Setup) configFile(own place, cfg config.Config, clusters []config.Cluster) changeset.Change {
	return changeset.Change{Thing: changeset.File(s.Config), Want: func(now changeset.State) (changeset.State, error) {
		if !now.There {
			now = own.state(fmt.Appendf(nil, "wazuh:\n  home: %q\n", s.Home), 0o640)
		}
		if len(cfg.Clusters) == 0 {
			now.Text = withClusters(now.Text, clusters)
		}
		if s.api != nil && len(cfg.Wazuh.API.Addresses) == 0 {
			now.Text = withAPI(now.Text, s.api, own.dir)
		}
		_, err := config.File{Name: s.Config, Text: now.Text}.Check(nil)
		return now, err
	}}
}

// authority reads the CA of a cluster: the file that was named in this run, else the one of the configuration.
func (s *Setup) authority(cluster config.Cluster) ([]byte, error) {
	return readCertificates(cmp.Or(s.VaultCA, cluster.CAFile))
}

// noClusters finds the key where it stands without a value.
var noClusters = regexp.MustCompile(`(?m)^clusters:[ \t]*(\[[ \t]*\])?[ \t]*(#.*)?\r?\n?`)

// withClusters adds clusters to a configuration that has none.
func withClusters(text []byte, clusters []config.Cluster) []byte {
	text = noClusters.ReplaceAll(text, nil)
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n')
	}
	var out strings.Builder
	out.WriteString("\nclusters:\n")
	for _, c := range clusters {
		fmt.Fprintf(&out, "  - name: %q\n    ca_file: %q\n", c.Name, c.CAFile)
		if c.TokenFile != "" {
			fmt.Fprintf(&out, "    token_file: %q\n", c.TokenFile)
		} else {
			fmt.Fprintf(&out, "    approle: {mount: %s, role_id: %q, secret_id_file: %q}\n", c.AppRole.Mount, c.AppRole.RoleID, c.AppRole.SecretIDFile)
		}
		out.WriteString("    nodes:\n")
		for _, n := range c.Nodes {
			fmt.Fprintf(&out, "      - {name: %q, address: %q, agent: %q", n.Name, n.Address, n.Agent)
			if n.Direct != "" {
				fmt.Fprintf(&out, ", direct: %q", n.Direct)
			}
			out.WriteString("}\n")
		}
		out.WriteString("    sources: # only Vault may be able to write an audit log\n")
		for _, source := range c.Sources {
			fmt.Fprintf(&out, "      - {agent: %q, location: %q, kind: %s}\n", source.Agent, source.Location, source.Kind)
		}
		if c.HashIndex.Enabled {
			out.WriteString("    hash_index: {enabled: true}\n")
		}
		out.WriteString("    audit_devices:\n")
		for _, device := range c.AuditDevices {
			fmt.Fprintf(&out, "      - {name: %q, hashed: %t}\n", device.Name, device.Hashed)
		}
	}
	return append(text, out.String()...)
}

package sealer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/internal/respond/order"
)

// Where things are unless said otherwise.
const (
	DefaultConfigFile = "/etc/vault-seal/vault-seal.yml"
	// FormerConfigFile is where releases before this one had it. HashiCorp's package gives that folder to user vault at
	// each installation, who could then exchange the file. The next release does not read it any more.
	FormerConfigFile = "/etc/vault.d/vault-seal.yml"
	// DefaultReportFile is relative to the agent's home, which is the working folder that execd gives.
	DefaultReportFile = "logs/active-responses.log"
	// DefaultOrderKeys holds the public keys of the manager that signs orders.
	DefaultOrderKeys = "/etc/vault-seal/order.pub"
	DefaultHaltFile  = "/etc/vault-seal/halt"
)

// Bounds of a configuration.
const (
	maxConfigFile  = 64 << 10 // bytes
	maxNodes       = 32
	defaultTimeout = 20 * time.Second // a crash election of raft takes up to 17 s
	minTimeout     = time.Second
	maxTimeout     = 2 * time.Minute // by then the manager has given up
)

// Config says which nodes of Vault this host answers for.
type Config struct {
	Nodes      []Node        `yaml:"nodes" doc:"The Vault servers of this host."`
	Peers      []Peer        `yaml:"peers" doc:"The servers of the same cluster on other hosts."`
	CAFile     string        `yaml:"ca_file" doc:"PEM file of the authority that signed the certificates of the servers. The authorities of the system do not count."`
	TokenFile  string        `yaml:"token_file" doc:"File with the token, mode 0400 or 0600."`
	AppRole    AppRole       `yaml:"approle" doc:"A login that gives a new token where the one in token_file is dead."`
	Timeout    time.Duration `yaml:"timeout" doc:"How long vault-seal tries to seal, from 1s to 2m. A node with a service is restarted or stopped after half of it at the latest."`
	ReportFile string        `yaml:"report_file" doc:"The file into which vault-seal reports. The path begins at the agent's home."`
	MemoryDir  string        `yaml:"memory_dir" doc:"The folder where vault-seal records the commands it has received, relative to the agent's home."`
	OrderKeys  string        `yaml:"order_keys" doc:"The manager's public keys. Without this file every command is accepted, signed or not."`
	Unsigned   Policy        `yaml:"unsigned" doc:"How to handle an unsigned command if there are public keys: accept, warn (accept and report it) or refuse."`
	HaltFile   string        `yaml:"halt_file" doc:"While this file exists, all commands are rejected."`
	Cluster    string        `yaml:"cluster" doc:"The cluster of these servers, as the manager's configuration names it. Signed commands for another cluster are rejected."`
	Serve      *Serve        `yaml:"serve" doc:"For vault-seal serve, which accepts signed commands directly from the managers. It needs cluster and order_keys, and never accepts an unsigned command."`
}

// AppRole is a login by role id and secret id.
type AppRole struct {
	Mount        string `yaml:"mount" doc:"Where the AppRole method is mounted; approle if empty."`
	RoleID       string `yaml:"role_id" doc:"The role id, which is no secret."`
	SecretIDFile string `yaml:"secret_id_file" doc:"File with the secret id, mode 0400 or 0600."`
}

// Policy says what becomes of an order that nobody has signed: a Wazuh rule's, or a person's through the API.
type Policy string

// Policies.
const (
	Accept Policy = "accept"
	Warn   Policy = "warn" // obey it, and say so
	Refuse Policy = "refuse"
)

// Node is one server of Vault.
type Node struct {
	Name       string   `yaml:"name" doc:"The node's name in the manager's configuration."`
	Address    string   `yaml:"address" doc:"The server's own address, https://HOST:PORT, and not that of a load balancer."`
	ServerName string   `yaml:"server_name" doc:"The name in its certificate, where it is not the one in the address."`
	Service    *Service `yaml:"service" doc:"The service that is restarted or stopped if Vault cannot be sealed. Without it people have to do that."`
}

// Peer is a server of Vault on another host.
type Peer struct {
	Address    string `yaml:"address" doc:"The server's own address."`
	ServerName string `yaml:"server_name" doc:"The name in its certificate, where it is not the one in the address."`
}

// FindConfig gives the configuration file to read where nobody has named one: the former one as long as the other is
// not in use.
func FindConfig(file, former string) (path string, isFormer bool) {
	if _, err := os.Lstat(former); err != nil || inUse(file) {
		return file, false
	}
	return former, true
}

// inUse tells a configuration from the sample that a package has put in its place: nobody has made the sample's token
// yet.
func inUse(file string) bool {
	if _, err := os.Lstat(file); err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	cfg, err := LoadConfig(file)
	if err != nil {
		return true // what is wrong with it has to be reported
	}
	_, err = os.Lstat(cfg.TokenFile)
	return !errors.Is(err, fs.ErrNotExist)
}

// LoadConfig reads and checks a configuration file, which nobody but its owner may be able to change, and which must
// belong to root or to the user that this runs as: it says where the sealer's token is sent.
func LoadConfig(path string) (Config, error) {
	text, err := smallfile.Read(path, smallfile.Want{What: "configuration", Most: maxConfigFile, Guard: smallfile.Protected})
	if err != nil {
		return Config{}, err
	}
	cfg, err := ParseConfig(text)
	if err != nil {
		return Config{}, fmt.Errorf("configuration %s: %w", path, err)
	}
	return cfg, nil
}

// ParseConfig reads a configuration from YAML, completes it, and refuses what it does not know.
func ParseConfig(text []byte) (Config, error) {
	cfg := Config{Timeout: defaultTimeout, ReportFile: DefaultReportFile, MemoryDir: DefaultMemoryDir, OrderKeys: DefaultOrderKeys, HaltFile: DefaultHaltFile, Unsigned: Warn}
	if err := strictyaml.CheckDepth(text); err != nil {
		return Config{}, err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text), yaml.Strict())
	if err := decoder.Decode(&cfg); err != nil && !errors.Is(err, io.EOF) {
		return Config{}, errors.New(strings.TrimSpace(yaml.FormatError(err, false, false))) // "[line:column] …"
	}
	if err := decoder.Decode(new(any)); !errors.Is(err, io.EOF) {
		return Config{}, errors.New("more than one YAML document: keep only one")
	}
	return cfg, cfg.check()
}

func (c Config) check() error {
	switch {
	case len(c.Nodes) == 0:
		return errors.New("nodes: none is there: name each Vault server of this host, with its address")
	case len(c.Nodes) > maxNodes:
		return fmt.Errorf("nodes: there are %d, at most %d can be", len(c.Nodes), maxNodes)
	case len(c.Peers) > maxNodes:
		return fmt.Errorf("peers: there are %d, at most %d can be", len(c.Peers), maxNodes)
	case !filepath.IsAbs(c.CAFile):
		return errors.New("ca_file: an absolute path is wanted")
	case !filepath.IsAbs(c.TokenFile):
		return errors.New("token_file: an absolute path is wanted")
	case c.AppRole != (AppRole{}) && c.AppRole.RoleID == "":
		return errors.New("approle.role_id: it is missing")
	case c.AppRole != (AppRole{}) && !filepath.IsAbs(c.AppRole.SecretIDFile):
		return errors.New("approle.secret_id_file: an absolute path is wanted")
	case c.Timeout < minTimeout || c.Timeout > maxTimeout:
		return fmt.Errorf("timeout: from %s to %s can be, such as 20s", minTimeout, maxTimeout)
	case c.ReportFile == "":
		return errors.New("report_file: it is empty")
	case c.MemoryDir == "":
		return errors.New("memory_dir: it is empty")
	case !filepath.IsAbs(c.OrderKeys):
		return errors.New("order_keys: an absolute path is wanted")
	case !filepath.IsAbs(c.HaltFile):
		return errors.New("halt_file: an absolute path is wanted")
	case c.Unsigned != Accept && c.Unsigned != Warn && c.Unsigned != Refuse:
		return fmt.Errorf("unsigned: %s, %s or %s is wanted", Accept, Warn, Refuse)
	case c.Cluster != "" && !order.IsLabel(c.Cluster):
		return errors.New("cluster: up to 64 of the characters A-Z a-z 0-9 . _ - are wanted")
	}
	seen := map[string]bool{}
	for i, node := range c.Nodes {
		switch {
		case !order.IsLabel(node.Name) || node.Name == NoNode:
			return fmt.Errorf("nodes[%d].name: up to 64 of the characters A-Z a-z 0-9 . _ - are wanted, and not %q", i, NoNode)
		case seen[node.Name]:
			return fmt.Errorf("nodes[%d].name: %s is there twice", i, node.Name)
		case !strings.HasPrefix(node.Address, "https://"):
			return fmt.Errorf("nodes[%d].address: https://HOST:PORT is required; tokens are never sent unencrypted", i)
		}
		seen[node.Name] = true
		if node.Service != nil {
			if err := node.Service.complete(); err != nil {
				return fmt.Errorf("nodes[%d].service: %w", i, err)
			}
		}
	}
	for i, peer := range c.Peers {
		if !strings.HasPrefix(peer.Address, "https://") {
			return fmt.Errorf("peers[%d].address: https://HOST:PORT is required; tokens are never sent unencrypted", i)
		}
	}
	if c.Serve != nil {
		return c.Serve.check(c.Cluster)
	}
	return nil
}

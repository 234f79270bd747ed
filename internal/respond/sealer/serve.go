package sealer

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
)

// Serve is how "vault-seal serve" takes orders straight from managers.
type Serve struct {
	Listen   string `yaml:"listen" doc:"Address and port, such as :8210."`
	CertFile string `yaml:"cert_file" doc:"PEM file with the service's certificate, which the cluster's ca_file on the manager has to verify. Vault's own fits. It is read again when it changes."`
	KeyFile  string `yaml:"key_file" doc:"PEM file with its key. Others than its owner and its group must have no access."`
}

func (s *Serve) check(cluster string) error {
	_, port, err := net.SplitHostPort(s.Listen)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	switch {
	case err != nil:
		return errors.New("serve.listen: an address with a port is wanted, such as :8210")
	case !filepath.IsAbs(s.CertFile):
		return errors.New("serve.cert_file: an absolute path is wanted")
	case !filepath.IsAbs(s.KeyFile):
		return errors.New("serve.key_file: an absolute path is wanted")
	case cluster == "":
		return errors.New("cluster: serve needs it, since nodes of two clusters can have the same name")
	}
	return nil
}

// For narrows a configuration that several pods share to one node. The others become its peers, and it gets a memory of
// its own. An empty name changes nothing. Where the service runs without a Wazuh agent, no file takes reports by default.
func (c Config) For(node string) (Config, error) {
	if c.ReportFile == DefaultReportFile && c.Agentless() {
		c.ReportFile = ""
	}
	if node == "" {
		return c, nil
	}
	at := slices.IndexFunc(c.Nodes, func(n Node) bool { return n.Name == node })
	if at < 0 {
		return Config{}, fmt.Errorf("-node: the configuration has no node %.80q", node)
	}
	var peers []Peer
	for _, other := range c.others(c.Nodes[at]) {
		peers = append(peers, Peer{Address: other.Address, ServerName: other.ServerName})
	}
	c.Nodes, c.Peers, c.MemoryDir = c.Nodes[at:at+1], peers, filepath.Join(c.MemoryDir, node)
	return c, nil
}

// Agentless reports whether orders can only come to the service.
func (c Config) Agentless() bool {
	_, err := os.Lstat(keysOfAgent)
	return c.Serve != nil && errors.Is(err, fs.ErrNotExist)
}

// KeyPair is the service's certificate. It is safe for concurrent use.
type KeyPair struct {
	mu        sync.Mutex
	cert, key []byte
	parsed    *tls.Certificate
}

// Load reads the files. With an error it returns the last good pair, if any: a rotation replaces two files one by one.
func (k *KeyPair) Load(from *Serve) (*tls.Certificate, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	cert, err := smallfile.Read(from.CertFile, smallfile.Want{What: "certificate", Most: maxKeyFile})
	if err != nil {
		return k.parsed, err
	}
	// It is mostly Vault's own key, which belongs to another user, so only its mode is judged.
	key, info, err := smallfile.ReadInfo(from.KeyFile, smallfile.Want{What: "key of the certificate", Most: maxKeyFile})
	switch {
	case err != nil:
		return k.parsed, err
	case info.Mode().Perm()&0o007 != 0:
		return k.parsed, fmt.Errorf("key of the certificate %s has mode %04o: chmod 0440 it", from.KeyFile, info.Mode().Perm())
	case k.parsed != nil && bytes.Equal(cert, k.cert) && bytes.Equal(key, k.key):
		return k.parsed, nil
	}
	parsed, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return k.parsed, fmt.Errorf("certificate %s with key %s: %w", from.CertFile, from.KeyFile, err)
	}
	k.cert, k.key, k.parsed = cert, key, &parsed
	return k.parsed, nil
}

// certificateWarning is how long before its end a certificate is worth a look.
const certificateWarning = 14 * 24 * time.Hour

// CheckServe looks at what the service needs. Where an agent brings orders, too, a fault of it keeps no Vault open.
func CheckServe(cfg Config, now time.Time) []Finding {
	if cfg.Serve == nil {
		return nil
	}
	f := Finding{About: "serve", Verdict: Doubtful}
	if cfg.Agentless() {
		f.Verdict = Bad
	}
	keys, keysErr := cfg.PublicKeys()
	pair, err := new(KeyPair).Load(cfg.Serve)
	switch {
	case keysErr != nil:
		f.Found, f.Remedy = "it takes no order: "+keysErr.Error(), "copy order.pub from the manager to "+cfg.OrderKeys
	case err != nil:
		f.Found = err.Error()
	case now.After(pair.Leaf.NotAfter):
		f.Found, f.Remedy = "its certificate has expired", "replace "+cfg.Serve.CertFile
	case pair.Leaf.NotAfter.Sub(now) < certificateWarning:
		f.Verdict, f.Remedy = Doubtful, "replace "+cfg.Serve.CertFile
		f.Found = "its certificate ends in " + display.Age(pair.Leaf.NotAfter.Sub(now))
	default:
		f.Verdict, f.Found = Good, fmt.Sprintf("at %s it takes only orders signed with %s", cfg.Serve.Listen, display.Count(len(keys), "key"))
	}
	return []Finding{f}
}

package manager

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"custom-vault/internal/wazuh/ossecconf"
)

// The usual homes. On Wazuh 5, /var/ossec is that of an agent.
const (
	Home4 = "/var/ossec"
	Home5 = "/var/wazuh-manager"
)

const confFile5 = "etc/wazuh-manager.conf"

// Is5 reports whether home is that of a Wazuh 5 manager. A home that this user may not enter counts by its name.
func Is5(home string) bool {
	_, err := os.Stat(filepath.Join(home, confFile5))
	return err == nil || (errors.Is(err, fs.ErrPermission) && home == Home5)
}

// Find returns Home5 in place of Home4 if Wazuh 5 is installed, and any other home as it is.
func Find(home string) string {
	if home == Home4 && Is5(Home5) {
		return Home5
	}
	return home
}

// inspect5 reads the files of a Wazuh 5 manager. It has no rules, and we do not use its API.
func inspect5(home string) (m Manager, err error) {
	m = Manager{Home: home, Is5: true}
	text, err := read(m.ConfFile(), "configuration of the manager")
	if err == nil {
		m.Conf, err = ossecconf.Parse(ossecconf.Manager5, text)
	}
	if err != nil {
		return m, fmt.Errorf("%s: %w", m.ConfFile(), err)
	}
	m.Cluster = clusterOf(m.Conf)
	m.Version = cmp.Or(m.version(), "5.0")
	if !strings.HasPrefix(m.Version, "5.") {
		return m, fmt.Errorf("the manager in %s is Wazuh %s, which this release does not know", home, m.Version)
	}
	m.Agents, err = m.agents()
	return m, err
}

// Indexer returns the addresses of a Wazuh 5 manager's indexer and the file of their CA, as far as its configuration names them.
func (m Manager) Indexer() (addresses []string, caFile string) {
	for _, block := range m.Conf.Blocks("indexer") {
		for _, host := range descendants(block, "hosts", "host") {
			addresses = append(addresses, strings.TrimSpace(host.Text))
		}
		for _, ca := range descendants(block, "ssl", "certificate_authorities", "ca") {
			caFile = cmp.Or(caFile, strings.TrimSpace(ca.Text))
		}
	}
	if caFile != "" && !filepath.IsAbs(caFile) {
		caFile = filepath.Join(m.Home, caFile)
	}
	return addresses, caFile
}

func descendants(parent *ossecconf.Element, path ...string) (found []*ossecconf.Element) {
	if len(path) == 0 {
		return []*ossecconf.Element{parent}
	}
	for _, child := range parent.Children {
		if child.Name == path[0] {
			found = append(found, descendants(child, path[1:]...)...)
		}
	}
	return found
}

// OutputFile is where the engine of Wazuh 5 looks for our output. A folder custom replaces the folder default.
func OutputFile(home string) string {
	dir := filepath.Join(home, "etc/outputs/custom")
	if _, err := os.Stat(dir); err != nil {
		dir = filepath.Join(home, "etc/outputs/default")
	}
	return filepath.Join(dir, "custom-vault.yml")
}

// ControlScript starts and stops the manager's daemons.
func (m Manager) ControlScript() string {
	if m.Is5 {
		return filepath.Join(m.Home, "bin", "wazuh-manager-control")
	}
	return filepath.Join(m.Home, "bin", "wazuh-control")
}

// Package manager knows a Wazuh manager by its files: its version, its part in a cluster, its API, its agents, and the
// ids that our rules have there. It installs our rules and decoders where the caller says, and never starts a program
// of the manager.
package manager

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/ossecconf"
)

// maxFile is the largest file that is read, in bytes. client.keys has about 100 for each agent.
const maxFile = 16 << 20

// Manager is a manager as its files describe it.
type Manager struct {
	Home    string
	Is5     bool
	Conf    *ossecconf.File // etc/ossec.conf
	Version string          // such as 4.14.4; empty where no file says it
	Cluster Cluster
	API     API
	Agents  []Agent // without the manager itself
	Rules   InstalledRules
}

// Cluster is the manager's part in a cluster of managers. It is empty where the manager is alone.
type Cluster struct{ Name, Node, Role string } // Role is master or worker

// API is the server API as it is configured on this machine.
type API struct {
	Port        int
	Certificate string // file with the certificate that the API shows
}

// Agent is a line of client.keys, without its key.
type Agent struct {
	ID      wazuh.AgentID
	Name    string
	Address netip.Prefix // from where the agent may connect; not valid where that is anywhere
}

// Inspect reads a manager's files. The error says which one is missing or cannot be understood.
func Inspect(home string) (Manager, error) {
	if Is5(home) {
		return inspect5(home)
	}
	m := Manager{Home: home}
	text, err := read(m.ConfFile(), "configuration of the manager")
	if errors.Is(err, fs.ErrNotExist) {
		return m, fmt.Errorf("there is no Wazuh manager in %s: %w", home, err)
	}
	if err == nil {
		m.Conf, err = ossecconf.Parse(ossecconf.Host, text)
	}
	if err != nil {
		return m, fmt.Errorf("%s: %w", m.ConfFile(), err)
	}
	m.Cluster = clusterOf(m.Conf)
	m.Version = m.version()
	m.API = m.api()
	if m.Agents, err = m.agents(); err != nil {
		return m, err
	}
	m.Rules, err = RulesAt(home)
	return m, err
}

func read(path, what string) ([]byte, error) {
	return smallfile.Read(path, smallfile.Want{What: what, Most: maxFile, Verbatim: true})
}

// ConfFile is the manager's configuration.
func (m Manager) ConfFile() string {
	if m.Is5 {
		return filepath.Join(m.Home, confFile5)
	}
	return filepath.Join(m.Home, "etc/ossec.conf")
}

// WritesAlerts reports whether analysisd writes alerts.json.
func (m Manager) WritesAlerts() bool { return m.Conf.Value("global", "jsonout_output") != "no" }

// LowestLevel is the level from which alerts are written. Requests to Vault are alerts of level 3.
func (m Manager) LowestLevel() int {
	level, err := strconv.Atoi(m.Conf.Value("alerts", "log_alert_level"))
	if err != nil {
		return 1 // analysisd's default (config.c)
	}
	return level
}

func clusterOf(conf *ossecconf.File) Cluster {
	if len(conf.Blocks("cluster")) == 0 || conf.Value("cluster", "disabled") == "yes" {
		return Cluster{}
	}
	return Cluster{
		Name: conf.Value("cluster", "name"), Node: conf.Value("cluster", "node_name"),
		Role: cmp.Or(conf.Value("cluster", "node_type"), "master"),
	}
}

// versions are the places where an installation says what it is: the script that controls the daemons, and a file that
// later releases have.
var versions = map[string]*regexp.Regexp{
	"bin/wazuh-control": regexp.MustCompile(`(?m)^VERSION="v?(\d+\.\d+\.\d+)"`),
	"VERSION.json":      regexp.MustCompile(`"version"\s*:\s*"v?(\d+\.\d+\.\d+)"`),
}

func (m Manager) version() string {
	for name, form := range versions {
		text, err := read(filepath.Join(m.Home, name), "version of the manager")
		if found := form.FindSubmatch(text); err == nil && found != nil {
			return string(found[1])
		}
	}
	return ""
}

// api reads the two settings that matter here from api.yaml. What is not there has Wazuh's default.
func (m Manager) api() API {
	dir := filepath.Join(m.Home, "api/configuration")
	found := API{Port: 55000, Certificate: filepath.Join(dir, "ssl/server.crt")}
	text, err := read(filepath.Join(dir, "api.yaml"), "configuration of the API")
	if err != nil {
		return found
	}
	if port := regexp.MustCompile(`(?m)^port:\s*(\d+)`).FindSubmatch(text); port != nil {
		found.Port, _ = strconv.Atoi(string(port[1])) // too long a number is 0, and the API does not start with it
	}
	if cert := regexp.MustCompile(`(?m)^\s+cert:\s*["']?([^\s"'#]+)`).FindSubmatch(text); cert != nil {
		found.Certificate = filepath.Join(dir, "ssl", filepath.Base(string(cert[1])))
	}
	return found
}

// agents reads client.keys: "001 name address key". A line that begins with # or has ! before the name is an agent that
// was removed.
func (m Manager) agents() ([]Agent, error) {
	path := filepath.Join(m.Home, "etc/client.keys")
	text, err := read(path, "list of agents")
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer clear(text) // it has the agents' keys
	var found []Agent
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		if len(fields) < 4 || strings.HasPrefix(fields[1], "!") {
			continue
		}
		if id, err := wazuh.ParseAgentID(fields[0]); err == nil {
			found = append(found, Agent{id, fields[1], addressOf(fields[2])})
		}
	}
	return found, nil
}

func addressOf(text string) netip.Prefix {
	if prefix, err := netip.ParsePrefix(text); err == nil {
		return prefix
	}
	address, err := netip.ParseAddr(text)
	if err != nil { // "any"
		return netip.Prefix{}
	}
	return netip.PrefixFrom(address, address.BitLen())
}

package config

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
	layout "custom-vault/internal/wazuh/manager"
)

var (
	name    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
	manager = regexp.MustCompile(`^[^\s\x00-\x1f\x7f]{1,255}$`)
	version = regexp.MustCompile(`^[45]\.[0-9]{1,2}(\.[0-9]{1,2})?$`)
	// Vault takes anything printable but blanks and slashes. The path becomes a header.
	namespace = regexp.MustCompile(`^[!-.0-~]+(/[!-.0-~]+)*/?$`)
	command   = regexp.MustCompile(`^!?[\w\-]+$`)
)

// checker collects what is wrong, so that all of it is told at once.
type checker struct {
	found []Problem
	// unread says whether a part of a value could not be read, so that nothing is concluded from what it lacks.
	unread func(path string) bool
}

func (c *checker) fail(path, format string, args ...any) {
	c.found = append(c.found, Problem{Path: path, Text: fmt.Sprintf(format, args...)})
}

func (c *checker) matches(path, value string, form *regexp.Regexp, what string) {
	if !form.MatchString(value) {
		c.fail(path, "%q is not %s", value, what)
	}
}

func (c *checker) agent(path string, id wazuh.AgentID) {
	if _, err := wazuh.ParseAgentID(string(id)); err != nil {
		c.fail(path, "%v", err)
	}
}

func (c *checker) oneOf(path, value string, allowed ...string) {
	if !slices.Contains(allowed, value) {
		c.fail(path, "%q is none of %q", value, allowed)
	}
}

func (c *checker) absolute(path, value string) {
	if !filepath.IsAbs(value) {
		c.fail(path, "%q is not an absolute path", value)
	}
}

func (c *checker) ruleSets(path string, names RuleSets) {
	if len(names) == 0 {
		c.fail(path, "names no rules: default is the least")
	}
	for i, name := range names {
		if name != "default" && name != "article" && !filepath.IsAbs(name) {
			c.fail(path, "%q is neither default nor article, nor the absolute path of a file", name)
		}
		if slices.Contains(names[:i], name) {
			c.fail(path, "%q is there twice", name)
		}
	}
}

func (c *checker) https(path, value string) {
	u, err := url.Parse(value)
	switch {
	case err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.RawQuery+u.Fragment != "" || (u.Path != "" && u.Path != "/"):
		c.fail(path, "%q is not an address such as https://host:8200; plain http is never used", value)
	case u.Port() != "" && !IsPort(u.Port()):
		c.fail(path, "%q is not a port: they go from 1 to 65535", u.Port())
	}
}

func (c *checker) within(path string, value, low, high time.Duration) {
	if value < low || value > high {
		c.fail(path, "%s is not between %s and %s", value, low, high)
	}
}

func (c *checker) count(path string, value, low, high int) {
	if value < low || value > high {
		c.fail(path, "%d is not between %d and %d", value, low, high)
	}
}

// problemsBeside are the problems of a configuration of which a part could not be read.
func (cfg *Config) problemsBeside(unread func(path string) bool) []Problem {
	c := &checker{unread: unread}
	cfg.Wazuh.check(c)
	cfg.checkIndexer(c)
	checkClusters(c, cfg.Clusters)
	checkSources(c, cfg.Clusters, cfg.Wazuh.API)
	checkDeclared(c, &cfg.Declared)
	c.within("$.lookup.timeout", cfg.Lookup.Timeout, 50*time.Millisecond, 30*time.Second)
	c.within("$.lookup.cache", cfg.Lookup.Cache, 0, time.Hour)
	if cfg.Lookup.CanaryEvery != 0 {
		c.within("$.lookup.canary_every", cfg.Lookup.CanaryEvery, 10*time.Second, 24*time.Hour)
	}
	c.count("$.lookup.entries", cfg.Lookup.Entries, 1, 1_000_000)
	c.count("$.lookup.per_second", cfg.Lookup.PerSecond, 1, 10_000)
	c.ruleSets("$.decide.rules", cfg.Decide.Rules)
	cfg.Decide.check(c)
	c.within("$.decide.stale_after", cfg.Decide.StaleAfter, time.Second, 24*time.Hour)
	c.absolute("$.decide.halt_file", cfg.Decide.HaltFile)
	if cfg.Decide.ArmedNode != "" {
		c.matches("$.decide.armed_node", cfg.Decide.ArmedNode, manager, "the name of a manager or of a node of a Wazuh cluster")
	}
	c.oneOf("$.publish.what", cfg.Publish.What, "notable", "all")
	c.count("$.publish.pace", cfg.Publish.Pace, 1, 5000)
	c.within("$.publish.seen_within", cfg.Publish.SeenWithin, time.Second, time.Hour)
	c.count("$.publish.notifications_per_day", cfg.Publish.NotificationsPerDay, 0, 1000)
	cfg.checkNotify(c)
	c.absolute("$.store.dir", cfg.Store.Dir)
	cfg.Access.check(c)
	cfg.Console.check(c)
	cfg.checkOperation(c)
	if cfg.Decide.DrilledWithin > cfg.Store.Keep {
		c.fail("$.decide.drilled_within", "is longer than store.keep, after which drills are forgotten")
	}
	c.oneOf("$.log.level", cfg.Log.Level, "error", "warning", "info", "debug")
	c.oneOf("$.log.format", cfg.Log.Format, "json", "text")
	cfg.checkCarriers(c)
	return c.found
}

func (d *Decide) check(c *checker) {
	for key, mode := range map[string]Mode{"seal": d.Seal, "revoke": d.Revoke, "disable": d.Disable} {
		c.oneOf("$.decide."+key, string(mode), string(ModeObserve), string(ModeApprove), string(ModeArmed))
	}
	for key, most := range map[string]int{
		"seals_per_day": d.SealsPerDay, "seals_per_hour": d.SealsPerHour, "revokes_per_day": d.RevokesPerDay, "revokes_per_hour": d.RevokesPerHour,
		"disables_per_day": d.DisablesPerDay, "disables_per_hour": d.DisablesPerHour,
	} {
		c.count("$.decide."+key, most, 0, 1000)
	}
	c.within("$.decide.wait_after_change", d.WaitAfterChange, 0, 24*time.Hour)
	c.within("$.decide.drilled_within", d.DrilledWithin, 0, 400*24*time.Hour)
	c.within("$.decide.drill_every", d.DrillEvery, 0, 400*24*time.Hour)
}

func (w *Wazuh) check(c *checker) {
	c.absolute("$.wazuh.home", w.Home)
	c.matches("$.wazuh.version", w.Version, version, "a version such as 4.14")
	w.checkEngine(c)
	c.within("$.wazuh.api.timeout", w.API.Timeout, time.Second, 5*time.Minute)
	c.within("$.wazuh.api.check_every", w.API.CheckEvery, 10*time.Second, 24*time.Hour)
	if w.API.MeasureEvery != 0 {
		c.within("$.wazuh.api.measure_every", w.API.MeasureEvery, time.Second, time.Minute)
	}
	c.matches("$.wazuh.api.drill_command", w.API.DrillCommand, command, "the name of an active response")
	c.matches("$.wazuh.api.command", w.API.Command, command, "the name of an active response")
	for i, address := range w.API.Addresses {
		c.https(fmt.Sprintf("$.wazuh.api.addresses[%d]", i), address)
	}
	if len(w.API.Addresses) == 0 {
		return
	}
	c.absolute("$.wazuh.api.ca_file", w.API.CAFile)
	c.absolute("$.wazuh.api.password_file", w.API.PasswordFile)
	c.absolute("$.wazuh.api.order_key_file", w.API.OrderKeyFile)
	if w.API.User == "" {
		c.fail("$.wazuh.api.user", "is missing")
	}
}

func checkClusters(c *checker, clusters []Cluster) {
	names, agents := map[string]bool{}, map[wazuh.AgentID]string{}
	for i, cluster := range clusters {
		at := fmt.Sprintf("$.clusters[%d]", i)
		c.matches(at+".name", cluster.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if names[cluster.Name] {
			c.fail(at+".name", "cluster %q is there twice", cluster.Name)
		}
		names[cluster.Name] = true
		c.absolute(at+".ca_file", cluster.CAFile)
		if cluster.TokenFile != "" {
			c.absolute(at+".token_file", cluster.TokenFile)
		}
		if cluster.Responder != "" {
			c.absolute(at+".responder_token_file", cluster.Responder)
			if !cluster.HasToken() {
				c.fail(at+".responder_token_file", "token_file is missing: custom-vault must look up a token's owner "+
					"before revoking it")
			}
			if i > 0 && slices.ContainsFunc(clusters[:i], func(other Cluster) bool { return other.Responder == cluster.Responder }) {
				c.fail(at+".responder_token_file", "another cluster has the same file: each Vault has tokens of its own")
			}
		}
		checkLookup(c, at, cluster)
		if len(cluster.Nodes) == 0 {
			c.fail(at+".nodes", "a cluster needs at least one node")
		}
		checkNodes(c, at, cluster, agents)
		checkPeers(c, at, cluster.Peers)
		for j, device := range cluster.AuditDevices {
			if strings.Trim(device.Name, "/") == "" {
				c.fail(fmt.Sprintf("%s.audit_devices[%d].name", at, j), "is missing")
			}
		}
	}
}

// checkLookup looks at how the cluster is asked: by one token, and with an index only where there is something to
// index.
func checkLookup(c *checker, at string, cluster Cluster) {
	if role := cluster.AppRole; role != (AppRole{}) {
		if cluster.TokenFile != "" {
			c.fail(at+".approle", "token_file is there, too: one of them is wanted")
		}
		if role.RoleID == "" {
			c.fail(at+".approle.role_id", "is missing")
		}
		c.absolute(at+".approle.secret_id_file", role.SecretIDFile)
	}
	hashed := slices.ContainsFunc(cluster.AuditDevices, func(device AuditDevice) bool { return device.Hashed })
	if cluster.HashIndex.Enabled && !hashed {
		c.fail(at+".hash_index.enabled", "no device in audit_devices is hashed: there is nothing to index")
	}
	c.count(at+".hash_index.per_second", cluster.HashIndex.PerSecond, 0, 10_000)
	for i, path := range cluster.Namespaces {
		c.matches(fmt.Sprintf("%s.namespaces[%d]", at, i), path, namespace, "the path of a namespace, such as team1 or team1/dev")
	}
	for i, mount := range cluster.SecretMounts {
		if mount == "" {
			c.fail(fmt.Sprintf("%s.secret_mounts[%d]", at, i), "is empty")
		}
	}
}

// checkNodes keeps one agent from belonging to two clusters: its alerts could not be told apart. Two nodes of one
// cluster may share an agent.
func checkNodes(c *checker, at string, cluster Cluster, agents map[wazuh.AgentID]string) {
	nodes := map[string]bool{}
	for i, node := range cluster.Nodes {
		here := fmt.Sprintf("%s.nodes[%d]", at, i)
		c.matches(here+".name", node.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if nodes[node.Name] {
			c.fail(here+".name", "node %q is there twice", node.Name)
		}
		nodes[node.Name] = true
		c.https(here+".address", node.Address)
		if node.Agent == "" {
			continue
		}
		c.agent(here+".agent", node.Agent)
		if node.Agent == wazuh.Manager {
			c.fail(here+".agent", "000 is the manager itself, which cannot be sent an active response")
		}
		if other, taken := agents[node.Agent]; taken && other != cluster.Name {
			c.fail(here+".agent", "agent %s is already in cluster %q", node.Agent, other)
		}
		agents[node.Agent] = cluster.Name
	}
}

// AlertsFile is the file that the daemon follows: analysisd's alerts, or on Wazuh 5 the engine's output.
func (w *Wazuh) AlertsFile() string {
	if w.Is5() {
		return w.engineFile()
	}
	return filepath.Join(w.Home, layout.AlertsFile)
}

// JournalDir is where the hook leaves them, and the daemon what has to outlast its database.
func (w *Wazuh) JournalDir() string {
	return cmp.Or(w.Journal, filepath.Join(w.Home, layout.JournalDir))
}

// QueueSocket is where analysisd takes events.
func (w *Wazuh) QueueSocket() string { return filepath.Join(w.Home, layout.QueueSocket) }

// LogFile is the file that the log is appended to, or empty.
func (cfg *Config) LogFile() string {
	if cfg.Log.File == "" || filepath.IsAbs(cfg.Log.File) {
		return cfg.Log.File
	}
	return filepath.Join(cfg.Wazuh.Home, cfg.Log.File)
}

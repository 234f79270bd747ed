package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/domain/wazuh"
)

// SourceKind says what the lines of a source are.
type SourceKind string

// The kinds of sources.
const (
	SourceAudit  SourceKind = "audit"  // records of an audit device
	SourceServer SourceKind = "server" // the server's own log
)

// Source is a place from which the cluster's lines come. Whoever can write there can name any actor.
type Source struct {
	Agent      wazuh.AgentID `yaml:"agent" doc:"Id of the Wazuh agent that collects the lines, such as 001; 000 is the manager itself. A source has one of agent, agent_name and agent_group."`
	AgentName  string        `yaml:"agent_name" doc:"Name of that agent, if its id changes, as in a pod. A * matches any characters. Anyone who can enrol an agent can choose its name."`
	AgentGroup string        `yaml:"agent_group" doc:"A group of agents, resolved through the Wazuh API. Anyone who can enrol an agent can choose its group."`
	Location   string        `yaml:"location" doc:"Where the agent reads them, exactly as alerts say it in their field location: the path of a file, or journald. A * stands for any characters but / and \\." required:"true"`
	Kind       SourceKind    `yaml:"kind" doc:"audit for the file of an audit device, server for the server's own log. A place that holds both is written twice." required:"true"`
}

// Peer is the token of another manager's enrich.
type Peer struct {
	Accessor string `yaml:"accessor" doc:"Accessor of the other manager's token, as the audit log has it."`
	Entity   string `yaml:"entity" doc:"Entity id of the other manager's token. It stays the same over all logins by AppRole."`
}

const maxLocation = 1023 // analysisd cuts a location there (format/json_extended.c)

// checkSources keeps a line from belonging to two clusters.
func checkSources(c *checker, clusters []Cluster, api WazuhAPI) {
	for i, cluster := range clusters {
		for j, source := range cluster.Sources {
			at := fmt.Sprintf("$.clusters[%d].sources[%d]", i, j)
			source.checkAgent(c, at, api)
			c.oneOf(at+".kind", string(source.Kind), string(SourceAudit), string(SourceServer))
			checkLocation(c, at+".location", source.Location)
			for _, other := range clusters[:i] {
				for _, taken := range other.Sources {
					if taken.sharesAgents(source) && overlap(taken.Location, source.Location, true) {
						c.fail(at+".location", "%s's %s is already a source of cluster %q: whose lines they are could not be told", source.collector(), taken.Location, other.Name)
					}
				}
			}
		}
	}
}

// sharedLogs are places that every local user can write to, by logger(1) or systemd-cat(1), where syslog daemons are
// set up as Debian and Red Hat do it.
var sharedLogs = []string{
	"journald", "/var/log/syslog", "/var/log/messages", "/var/log/auth.log", "/var/log/secure", "/var/log/daemon.log", "/var/log/user.log",
	"/var/log/debug", "/var/log/cron", "/var/log/cron.log", "/var/log/maillog", "/var/log/mail.log", "/var/log/boot.log",
}

// namesVault finds the paths whose lines the rules know to be Vault's where nothing else tells it
// (vault_rules_unread.xml).
var namesVault = regexp.MustCompile(`(?i)[/._@-](?:vaultd?|openbao|bao)(?:[/._@*-]|$)`)

// Doubts names the sources of audit records that others than Vault can write to, and the nodes that were forgotten.
// Both may be meant so: where there is no other device and nothing is armed, and where a node's log is collected
// elsewhere. It also says where nothing can ever act, and which nodes have one address.
func (cfg *Config) Doubts() []string {
	var doubts []string
	if cfg.Decide.Seal == ModeArmed && !cfg.Decide.ObserveOnly && len(cfg.Clusters) == 0 {
		doubts = append(doubts, "decide.seal: sealing is armed, but there are no clusters: nothing can be sealed")
	}
	for i, cluster := range cfg.Clusters {
		for j, source := range cluster.Sources {
			if place := slices.IndexFunc(sharedLogs, source.at); source.Kind == SourceAudit && place >= 0 {
				doubts = append(doubts, fmt.Sprintf("clusters[%d].sources[%d]: every local user of %s's host can write to %s, "+
					"and so forge records and have Vault sealed. Use an audit device of type file with its own file",
					i, j, source.collector(), sharedLogs[place]))
			} else if place < 0 && strings.HasPrefix(source.Location, "/") && !strings.Contains(source.Location, "*") && !namesVault.MatchString(source.Location) {
				doubts = append(doubts, fmt.Sprintf("clusters[%d].sources[%d]: the path %s has neither vault nor openbao nor bao as a word, so lines in it that are not understood raise no alert. Copy the rule with <location> from vault_rules_unread.xml to local_rules.xml, with an id of your own and this path",
					i, j, source.Location))
			}
		}
		doubts = append(doubts, missingSources(i, cluster)...)
	}
	return slices.Concat(doubts, sameAddress(cfg.Clusters), cfg.notifyDoubts())
}

// sameAddress names nodes that are asked at the address of another one, which a copied line leads to.
func sameAddress(clusters []Cluster) []string {
	var doubts []string
	taken := make(map[string]string)
	for i, cluster := range clusters {
		for j, node := range cluster.Nodes {
			address := strings.ToLower(strings.TrimSuffix(node.Address, "/"))
			if other, ok := taken[address]; ok && address != "" {
				doubts = append(doubts, fmt.Sprintf("clusters[%d].nodes[%d].address: node %s has the address of node %s, so what one says of itself is taken for the other's word: it would count as sealed when it is not",
					i, j, node.Name, other))
			}
			taken[address] = node.Name
		}
	}
	return doubts
}

// missingSources names the nodes whose agents send no audit records, though those of other nodes do, or says that
// nobody does.
func missingSources(i int, cluster Cluster) []string {
	sends := func(node Node) bool {
		return slices.ContainsFunc(cluster.Sources, func(s Source) bool { return s.Agent == node.Agent && s.Kind == SourceAudit })
	}
	if isAudit := func(s Source) bool { return s.Kind == SourceAudit }; len(cluster.Sources) > 0 && !slices.ContainsFunc(cluster.Sources, isAudit) {
		return []string{fmt.Sprintf("clusters[%d].sources: there is none of kind audit, so all audit records count as foreign, and nothing acts for cluster %s", i, cluster.Name)}
	}
	if !slices.ContainsFunc(cluster.Nodes, sends) || slices.ContainsFunc(cluster.Sources, func(s Source) bool { return s.Agent == "" }) {
		return nil
	}
	var doubts []string
	for _, node := range cluster.Nodes {
		if node.Agent != "" && !sends(node) {
			doubts = append(doubts, fmt.Sprintf("clusters[%d].sources: there is none of kind audit for agent %s of node %s, so what that node logs counts for nothing", i, node.Agent, node.Name))
		}
	}
	return doubts
}

func checkLocation(c *checker, at, location string) {
	switch {
	case strings.Trim(location, "*") == "":
		c.fail(at, "%q names no place: write what alerts have in their field location, such as /var/log/vault_audit.log", location)
	case location != strings.TrimSpace(location) || strings.ContainsFunc(location, func(r rune) bool { return r < ' ' || r == 0x7f }):
		c.fail(at, "%q begins or ends with a space, or has a control character in it", location)
	case len(location) > maxLocation:
		c.fail(at, "has more than %d bytes", maxLocation)
	case strings.HasSuffix(location, "/"):
		c.fail(at, "%q is a folder: name the files in it, such as %s*.log", location, location)
	}
}

func checkPeers(c *checker, at string, peers []Peer) {
	for i, peer := range peers {
		here := fmt.Sprintf("%s.peers[%d]", at, i)
		if (peer.Accessor == "") == (peer.Entity == "") {
			c.fail(here, "wants either accessor or entity")
			continue
		}
		if !peerID.MatchString(peer.Accessor + peer.Entity) {
			c.fail(here, "%q is neither an accessor nor the id of an entity", peer.Accessor+peer.Entity)
		}
	}
}

// peerID takes raw accessors, those with a namespace behind a dot, hashed ones, and the ids of entities.
var peerID = regexp.MustCompile(`^[A-Za-z0-9:._-]{8,128}$`)

// overlap tells whether a location with stars can mean the same place as b, whose stars mean any characters, too, or
// themselves. Cell j of a row says it for what is left of a and for b from j on.
func overlap(a, b string, stars bool) bool {
	below, row := make([]bool, len(b)+1), make([]bool, len(b)+1)
	for i := len(a); i >= 0; i-- {
		for j := len(b); j >= 0; j-- {
			inA, inB := i < len(a), j < len(b)
			switch {
			case !inA && !inB:
				row[j] = true
			case inA && a[i] == '*':
				row[j] = below[j] || inB && !separates(b[j]) && row[j+1]
			case inB && stars && b[j] == '*':
				row[j] = row[j+1] || inA && !separates(a[i]) && below[j]
			default:
				row[j] = inA && inB && a[i] == b[j] && below[j+1]
			}
		}
		below, row = row, below
	}
	return below[0]
}

func separates(c byte) bool { return c == '/' || c == '\\' }

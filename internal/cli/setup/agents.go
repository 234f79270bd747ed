package setup

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// defaultGroup has every agent that was enrolled without a group.
const defaultGroup = "default"

// blocksFile is the file for a node whose agent gets its blocks from no group.
const blocksFile = "ossec.conf.append"

// logsOf are the files that an agent has to read.
func logsOf(agent manager.Agent, clusters ...config.Cluster) (logs []ossecconf.Log) {
	for _, cluster := range clusters {
		for _, source := range cluster.Sources {
			if source.Agent == agent.ID && filepath.IsAbs(source.Location) {
				logs = append(logs, ossecconf.Log{Agent: agent.Name, Path: source.Location, Server: source.Kind == config.SourceServer})
			}
		}
	}
	return logs
}

// groupOf chooses the group whose agent.conf tells an agent what to read; empty if there is none. Only the Wazuh API
// knows the groups of an agent. The default group comes last, because a change restarts all agents of the group.
func (s *Setup) groupOf(ctx context.Context, shared string, agent manager.Agent) (string, error) {
	groups := []string{cmp.Or(s.Group, defaultGroup)}
	known := s.api != nil && s.api.admin != nil
	if known {
		found, err := s.api.admin.Agents(ctx, []wazuh.AgentID{agent.ID})
		if err != nil {
			return "", err
		}
		if len(found[0].Groups) > 0 {
			groups = found[0].Groups
		}
	}
	files, _ := filepath.Glob(filepath.Join(shared, "*", "agent.conf")) // a bad pattern finds nothing
	for _, file := range files {                                        // the choice of an earlier run holds
		group := filepath.Base(filepath.Dir(file))
		text, _ := os.ReadFile(file) // one that cannot be read names no agent
		if bytes.Contains(text, []byte(`"^`+agent.Name+`$"`)) && bytes.Contains(text, []byte(ossecconf.Begin)) && s.Group == "" && (!known || slices.Contains(groups, group)) {
			return group, nil
		}
	}
	chosen := ""
	for _, group := range groups {
		if (s.Group == "" || s.Group == group) && exists(filepath.Join(shared, group)) && (chosen == "" || chosen == defaultGroup) {
			chosen = group
		}
	}
	return chosen, nil
}

// agentConfs have the agents read Vault's logs, by the files that Wazuh hands to the agents of each group.
func (s *Setup) agentConfs(ctx context.Context, m manager.Manager, clusters []config.Cluster) ([]changeset.Change, error) {
	shared := filepath.Join(m.Home, "etc", "shared")
	s.grouped = make(map[wazuh.AgentID]string)
	logs := make(map[string][]ossecconf.Log)
	for _, agent := range m.Agents {
		own := logsOf(agent, clusters...)
		if len(own) == 0 {
			continue
		}
		group, err := s.groupOf(ctx, shared, agent)
		if err != nil {
			return nil, err
		}
		if group != "" {
			s.grouped[agent.ID], logs[group] = group, append(logs[group], own...)
		}
	}
	var changes []changeset.Change
	for _, name := range slices.Sorted(maps.Keys(logs)) {
		group, err := placeAt(ctx, filepath.Join(shared, name))
		if err != nil {
			return nil, err
		}
		changes = append(changes, changeset.Change{
			Thing: changeset.File(group.path("agent.conf")), Hide: withoutSecrets,
			About: "These agents read Vault's logs if they are in the group " + name + ". ALL agents of the group fetch the file, and then restart themselves. --group names another group.",
			Want: func(now changeset.State) (changeset.State, error) {
				if !now.There {
					now = group.state(nil, 0o660)
				}
				var err error
				now.Text, err = ossecconf.ForAgents(now.Text, logs[name])
				return now, err
			},
		})
	}
	return changes, nil
}

// nodeFiles are a folder for each node, with all that belongs into its /etc/vault-seal.
func (s *Setup) nodeFiles(ctx context.Context, own place, cluster config.Cluster, ca, public []byte) (changes []changeset.Change) {
	for _, node := range cluster.Nodes {
		dir := place{own.path("nodes/" + node.Name), own.Attributes}
		changes = append(changes, own.folder("nodes/"+node.Name), dir.certificateFile("vault-ca.pem", ca, 0o644), dir.file("order.pub", public, 0o644), changeset.Change{
			Thing: changeset.File(dir.path("vault-seal.yml")),
			Want: func(now changeset.State) (changeset.State, error) {
				unit := s.VaultUnit
				if before := unitLine.FindSubmatch(now.Text); before != nil && unit == "" {
					unit = string(before[1])
				}
				return dir.state(append(sealConfig(cluster, node, unit), s.serveSection(node, now.Text)...), 0o640), nil
			},
		})
		if blocks := s.blocks(cluster, node); blocks != nil {
			changes = append(changes, dir.file(blocksFile, blocks, 0o640))
		}
		if s.vault != nil {
			changes = append(changes, tokenFile(ctx, s.vault, dir, "token", sealPolicy, "720h"))
		}
	}
	return changes
}

// blocks are what the ossec.conf of a node needs; nil if a group brings them.
func (s *Setup) blocks(cluster config.Cluster, node config.Node) []byte {
	logs := logsOf(manager.Agent{ID: node.Agent}, cluster)
	if len(logs) == 0 || s.grouped[node.Agent] != "" {
		return nil
	}
	return ossecconf.ForAgent(logs)
}

// unitLine finds the unit that an earlier run was given.
var unitLine = regexp.MustCompile(`service: \{unit: "(.+?)"\}`)

// sealConfig is what vault-seal needs on a node.
func sealConfig(cluster config.Cluster, node config.Node, unit string) []byte {
	var own, peers bytes.Buffer
	for _, other := range cluster.Nodes {
		where := fmt.Sprintf("address: %q", other.Address)
		if other.ServerName != "" {
			where += fmt.Sprintf(", server_name: %q", other.ServerName)
		}
		switch {
		case other.Name == node.Name && unit != "":
			fmt.Fprintf(&own, "  - {name: %q, %s, service: {unit: %q}}\n", other.Name, where, unit)
		case other.Name == node.Name, other.Agent == node.Agent && node.Agent != "":
			fmt.Fprintf(&own, "  - {name: %q, %s}\n", other.Name, where)
		default:
			fmt.Fprintf(&peers, "  - {%s}\n", where)
		}
	}
	text := fmt.Appendf(nil, "# Written by enrich setup on the Wazuh manager, for /etc/vault-seal/vault-seal.yml on this node.\ncluster: %q\nnodes:\n%s", cluster.Name, &own)
	if peers.Len() > 0 {
		text = fmt.Appendf(text, "peers:\n%s", &peers)
	}
	return append(text, "ca_file: /etc/vault-seal/vault-ca.pem\ntoken_file: /etc/vault-seal/token\norder_keys: /etc/vault-seal/order.pub\n"...)
}

// State reads what setup has left for the configuration at configPath. It is a probe.SetupReader.
func State(ctx context.Context, configPath string, cfg config.Config) probe.SetupState {
	state := probe.SetupState{Nodes: make(map[string]probe.Prepared)}
	if configPath == config.DefaultPath {
		state.Unfinished = Unfinished(ctx, DefaultBackups)
	}
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			if files, there := PreparedFor(ctx, configPath, node.Name); there {
				state.Nodes[node.Name] = files
			}
		}
	}
	return state
}

// PreparedFor looks at the folder of a node, which only root can read. It reports whether there is one.
func PreparedFor(ctx context.Context, configPath, node string) (probe.Prepared, bool) {
	dir := place{dir: filepath.Join((&Setup{Config: configPath}).nodesDir(), node)}
	p := probe.Prepared{Keys: dir.path("order.pub"), Token: dir.path("token"), ByGroup: !exists(dir.path(blocksFile))}
	if info, err := os.Lstat(p.Token); err == nil {
		p.TokenMode = info.Mode().Perm()
	}
	seal, _ := changeset.File(dir.path("vault-seal.yml")).Read(ctx) // one that cannot be read names no service
	p.Restarts = bytes.Contains(seal.Text, []byte("service:"))
	keys, err := changeset.File(p.Keys).Read(ctx)
	p.Public = keys.Text
	return p, err == nil && keys.There
}

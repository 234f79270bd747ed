package probe

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// SetupState is what enrich setup has left on this host.
type SetupState struct {
	Unfinished string              // which state an interrupted run has left; empty if none was interrupted
	Nodes      map[string]Prepared // by the name of the node
}

// SetupReader reads the SetupState. Open calls it before it gives up root's rights.
type SetupReader func(ctx context.Context, configPath string, cfg config.Config) SetupState

// Prepared is what setup has left for a node. It holds no secret.
type Prepared struct {
	Keys, Token string      // paths
	Public      []byte      // the text of Keys
	TokenMode   os.FileMode // 0 if there is no token
	Restarts    bool        // vault-seal may restart Vault
	ByGroup     bool        // an agent.conf names the node's logs
}

// setUp checks that enrich setup has finished, and that what it did for each node still holds.
func (i *Installation) setUp(context.Context) (found []catalog.Finding, err error) {
	if i.setup.Unfinished != "" {
		found = fault(catalog.SetupUnfinished, "", nil, "%s", i.setup.Unfinished)
	}
	for _, cluster := range i.Config.Clusters {
		for _, node := range cluster.Nodes {
			if files, there := i.setup.Nodes[node.Name]; there {
				found = slices.Concat(found, i.nodeFiles(cluster.Name+"/"+node.Name, files), i.nodeAgent(cluster, node, files.ByGroup))
			}
		}
	}
	return found, nil
}

func (i *Installation) nodeFiles(of string, files Prepared) (found []catalog.Finding) {
	if files.TokenMode&0o077 != 0 {
		with := catalog.With{"file": files.Token, "user": "root", "group": "root"}
		found = fault(catalog.SecretAccess, of, with, "secret file %s, a token that can seal Vault, has mode %04o", files.Token, files.TokenMode)
	}
	key := i.Config.Wazuh.API.OrderKeyFile
	if known, err := orderkey.Among(key, files.Public); err == nil && !known {
		with := catalog.With{"file": files.Keys, "public": orderkey.Beside(key).Public()}
		found = append(found, fault(catalog.NodeKeyOld, of, with, "%s does not have the key of %s", files.Keys, key)...)
	}
	return found
}

// judgeUnits finds a raft cluster with a node for which enrich setup has named no service.
func (v *vault) judgeUnits(nodes []nodeSeen) []catalog.Finding {
	for _, n := range nodes {
		if files, there := v.setup.Nodes[n.Name]; there && !files.Restarts && len(nodes) > 1 && n.status.StorageType == "raft" && !n.status.StandbyReads() {
			return fault(catalog.NoVaultUnit, v.cluster.Name, nil, "the vault-seal.yml for node %s of cluster %s names no service", n.Name, v.cluster.Name)
		}
	}
	return nil
}

// orderKey compares the key that signs orders with its public part. Without that, orders are not meant to be signed.
func (i *Installation) orderKey(context.Context) ([]catalog.Finding, error) {
	key := i.Config.Wazuh.API.OrderKeyFile
	public := orderkey.Beside(key).Public()
	text, err := smallfile.Read(public, smallfile.Want{What: "public keys", Most: 64 << 10})
	if err != nil || badAccess(key) || !i.Config.SendsOrders() {
		return nil, nil
	}
	switch known, err := orderkey.Among(key, text); {
	case err != nil:
		return fault(catalog.OrderKeyLost, "", nil, "%s", firstLine(err)), nil
	case !known:
		return fault(catalog.OrderKeyLost, "", nil, "%s does not have the key of %s", public, key), nil
	}
	return nil, nil
}

// nodeAgent checks that the manager knows the agent of a node, and tells it to read the audit log.
func (i *Installation) nodeAgent(cluster config.Cluster, node config.Node, byGroup bool) (found []catalog.Finding) {
	if i.managerErr != nil || node.Agent == "" || node.Agent == wazuh.Manager {
		return nil
	}
	of := cluster.Name + "/" + node.Name
	at := slices.IndexFunc(i.manager.Agents, func(a manager.Agent) bool { return a.ID == node.Agent })
	if at < 0 {
		return fault(catalog.NodeWithoutAgent, of, nil, "node %s has the agent %s, which is not in the manager's client.keys", of, node.Agent)
	}
	for _, source := range cluster.Sources {
		if byGroup && source.Agent == node.Agent && source.Kind == config.SourceAudit && filepath.IsAbs(source.Location) {
			found = append(found, i.collected(of, i.manager.Agents[at].Name, source.Location)...)
		}
	}
	return found
}

// collected looks for an agent.conf that has an agent read a log line by line.
func (i *Installation) collected(of, agent, log string) (found []catalog.Finding) {
	groups, err := os.ReadDir(i.home("etc", "shared"))
	if errors.Is(err, fs.ErrPermission) {
		return i.unreadable(i.home("etc", "shared"))
	}
	for _, group := range groups {
		path := i.home("etc", "shared", group.Name(), "agent.conf")
		text, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrPermission) {
			found = append(found, i.unreadable(path)...)
		}
		if !bytes.Contains(text, []byte(log)) {
			continue
		}
		file, err := ossecconf.Parse(ossecconf.Group, text)
		if broken, is := errors.AsType[*ossecconf.Error](err); is {
			found = append(found, fault(catalog.AgentConfBroken, path, catalog.With{"file": path, "line": strconv.Itoa(broken.Line)}, "%s, %s", path, broken)...)
		} else if err == nil && file.Collects(agent, log) {
			if buffer := file.Buffer(agent, ossecconf.DefaultBuffer()); buffer.Small() {
				return fault(catalog.AgentBufferSmall, of, nil, "by %s, the buffer of agent %s has %s", path, agent, buffer)
			}
			if !file.Resumes(agent, log) {
				return fault(catalog.AgentSkipsRecords, of, nil, "by %s, agent %s reads %s from its end after each restart", path, agent, log)
			}
			return nil
		}
	}
	if len(found) > 0 {
		return found
	}
	return fault(catalog.LogUncollected, of, nil, "no agent.conf in %s tells agent %s to read %s line by line", i.home("etc", "shared"), agent, log)
}

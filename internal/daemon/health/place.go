package health

import (
	"maps"
	"net/url"
	"path/filepath"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
)

// Place is what commands that mend a fault have to know of an installation.
type Place struct {
	Config      config.Config
	File        string // with the configuration
	User, Group string // whom the daemon runs as
}

// Fill adds to each fault what its command needs, unless whoever found it has said so already.
func (p Place) Fill(found []catalog.Finding) []catalog.Finding {
	for i, f := range found {
		with := p.of(f.Of)
		maps.Copy(with, f.With)
		found[i].With = with
		if file := p.Config.Wazuh.AlertsFile(); p.Config.Wazuh.Is5() {
			found[i] = found[i].OnWazuh5(file, filepath.Dir(file))
		}
		if p.Config.Store.URL != "" {
			found[i] = found[i].OnPostgres()
		}
	}
	return found
}

// of is what is known about a cluster, about a node such as prod/vault-1 or "agent 001", or about the whole
// installation.
func (p Place) of(name string) catalog.With {
	with := catalog.With{
		"config": p.File, "user": p.User, "group": p.Group, "home": p.Config.Wazuh.Home, "store": p.Config.Store.Dir,
		"halt":     p.Config.Decide.HaltFile,
		"password": p.Config.Wazuh.API.PasswordFile, "key": p.Config.Wazuh.API.OrderKeyFile,
	}
	for _, c := range p.Config.Clusters {
		for at, n := range c.Nodes {
			if name == c.Name && at == 0 || name == c.Name+"/"+n.Name || name == catalog.OfAgent(n.Agent) {
				maps.Copy(with, ofCluster(c))
				maps.Copy(with, OfNode(n))
			}
		}
	}
	return with
}

func ofCluster(c config.Cluster) catalog.With {
	return catalog.With{"cluster": c.Name, "token": c.TokenFile, "secretid": c.AppRole.SecretIDFile, "ca": c.CAFile, "policy": PolicyOf(c)}
}

// PolicyOf is the policy that the daemon's token needs at a cluster.
func PolicyOf(c config.Cluster) string {
	if c.HashIndex.Enabled {
		return "wazuh-lookup-list"
	}
	return "wazuh-lookup"
}

// OfNode are the parts of a command that runs on a node, or asks it.
func OfNode(n config.Node) catalog.With {
	with := catalog.With{"address": n.Address, "agent": string(n.Agent)}
	if address, err := url.Parse(n.Address); err == nil {
		with["node"] = address.Hostname()
	}
	return with
}

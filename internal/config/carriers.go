package config

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"

	"custom-vault/internal/domain/wazuh"
)

// Kubernetes is the StatefulSet that runs a cluster.
type Kubernetes struct {
	StatefulSet string `yaml:"statefulset" doc:"Name of Vault's StatefulSet, such as vault. Each node has to have the name of its pod. Empty: Kubernetes is never asked."`
	Namespace   string `yaml:"namespace" doc:"Its namespace."`
	ScaleToZero bool   `yaml:"scale_to_zero" doc:"true: a seal scales the StatefulSet to zero if a node cannot be sealed, or a restart would unseal it. Otherwise custom-vault only warns of what would undo a seal."`
	Address     string `yaml:"address" doc:"The API server; https://kubernetes.default.svc if empty."`
	CAFile      string `yaml:"ca_file" doc:"PEM file of its CA; that of the pod's service account if empty."`
	TokenFile   string `yaml:"token_file" doc:"File with the token of an account with the role custom-vault-scale; that of the pod's service account if empty."`
}

const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount/"

// Complete fills in what holds inside a pod.
func (k Kubernetes) Complete() Kubernetes {
	k.Address = cmp.Or(k.Address, "https://kubernetes.default.svc")
	k.CAFile, k.TokenFile = cmp.Or(k.CAFile, serviceAccount+"ca.crt"), cmp.Or(k.TokenFile, serviceAccount+"token")
	return k
}

// Scaled names the StatefulSet as NAMESPACE/NAME if a seal may scale it; else it is empty.
func (k Kubernetes) Scaled() string {
	if !k.ScaleToZero {
		return ""
	}
	return k.Namespace + "/" + k.StatefulSet
}

// HasAPI reports whether orders can go through the Wazuh API. That of Wazuh 5 has no active responses.
func (cfg *Config) HasAPI() bool { return len(cfg.Wazuh.API.Addresses) > 0 && !cfg.Wazuh.Is5() }

// reachesAgents reports whether orders can go through Wazuh.
func (cfg *Config) reachesAgents() bool { return cfg.HasAPI() || cfg.Wazuh.CommandsViaIndexer() }

// HasDirect reports whether a node of the cluster takes orders without Wazuh.
func (c Cluster) HasDirect() bool {
	return slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Direct != "" })
}

// ClosesWithoutAgent reports whether a node of the cluster needs no agent to be closed.
func (c Cluster) ClosesWithoutAgent(n Node) bool { return n.Direct != "" || c.Kubernetes.ScaleToZero }

// sealsWithoutWazuh reports whether the cluster can be closed while the Wazuh API is down.
func (c Cluster) sealsWithoutWazuh() bool { return slices.ContainsFunc(c.Nodes, c.ClosesWithoutAgent) }

// SendsOrders reports whether there is a carrier, and so a use for the key that signs orders.
func (cfg *Config) SendsOrders() bool {
	return cfg.reachesAgents() || slices.ContainsFunc(cfg.Clusters, Cluster.HasDirect)
}

// CanSeal reports whether there is any way to close a cluster.
func (cfg *Config) CanSeal() bool {
	return cfg.reachesAgents() || slices.ContainsFunc(cfg.Clusters, Cluster.sealsWithoutWazuh)
}

// OrderedAgent is the agent that gets a node's orders. There is none at a site that seals without Wazuh.
func (cfg *Config) OrderedAgent(node Node) wazuh.AgentID {
	if !cfg.reachesAgents() && cfg.CanSeal() {
		return ""
	}
	if cfg.Wazuh.Is5() && node.Direct != "" { // each drill would wait a minute for the second way
		return ""
	}
	return node.Agent
}

// dnsLabel is a name as Kubernetes wants it. It becomes a part of a path.
var dnsLabel = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)

func (cfg *Config) checkCarriers(c *checker) {
	services, sets := map[string]bool{}, map[Kubernetes]bool{}
	for i, cluster := range cfg.Clusters {
		at := fmt.Sprintf("$.clusters[%d]", i)
		for j, node := range cluster.Nodes {
			here := fmt.Sprintf("%s.nodes[%d].direct", at, j)
			switch host, port, err := net.SplitHostPort(node.Direct); {
			case node.Direct == "":
			case err != nil || host == "" || !IsPort(port):
				c.fail(here, "%q is not HOST:PORT, such as vault-1.example.com:8210", node.Direct)
			case services[node.Direct]:
				c.fail(here, "another node has the same address: each has a service of its own")
			}
			services[node.Direct] = true
		}
		if cluster.Kubernetes == (Kubernetes{}) {
			continue
		}
		k := cluster.Kubernetes.Complete()
		k.check(c, at, cluster.Nodes)
		set := Kubernetes{StatefulSet: k.StatefulSet, Namespace: k.Namespace, Address: k.Address}
		if sets[set] {
			c.fail(at+".kubernetes.statefulset", "another cluster has the same one")
		}
		sets[set] = true
	}
	if !cfg.HasAPI() && cfg.SendsOrders() {
		c.absolute("$.wazuh.api.order_key_file", cfg.Wazuh.API.OrderKeyFile)
	}
	if cfg.Decide.Seal == ModeArmed && !cfg.Decide.ObserveOnly {
		cfg.checkReachable(c)
	}
}

func (k Kubernetes) check(c *checker, cluster string, nodes []Node) {
	at := cluster + ".kubernetes"
	c.matches(at+".statefulset", k.StatefulSet, dnsLabel, "the name of a StatefulSet")
	c.matches(at+".namespace", k.Namespace, dnsLabel, "the name of a namespace")
	c.https(at+".address", k.Address)
	c.absolute(at+".ca_file", k.CAFile)
	c.absolute(at+".token_file", k.TokenFile)
	if !dnsLabel.MatchString(k.StatefulSet) {
		return
	}
	pod := regexp.MustCompile(`^` + k.StatefulSet + `-(0|[1-9][0-9]*)$`)
	for i, node := range nodes { // or a pod that has never existed would prove that the node is gone
		c.matches(fmt.Sprintf("%s.nodes[%d].name", cluster, i), node.Name, pod,
			"the name of a pod of the StatefulSet, such as "+k.StatefulSet+"-0")
	}
}

// checkReachable refuses an armed seal that could reach nobody.
func (cfg *Config) checkReachable(c *checker) {
	if !cfg.CanSeal() && cfg.Wazuh.Is5() {
		c.fail("$.decide.seal", "sealing is armed, but no command can be sent: give the nodes direct, or set wazuh.indexer.seal_commands")
	} else if !cfg.CanSeal() && !c.unread("$.wazuh.api.addresses") {
		c.fail("$.decide.seal", "sealing is armed, but wazuh.api.addresses is empty, so no command can be sent to an agent")
	}
	for i, cluster := range cfg.Clusters {
		at := fmt.Sprintf("$.clusters[%d].nodes", i)
		switch {
		case c.unread(at), cluster.sealsWithoutWazuh():
		case slices.ContainsFunc(cluster.Nodes, func(n Node) bool { return cfg.OrderedAgent(n) != "" }):
		case cfg.reachesAgents() || !cfg.CanSeal():
			c.fail(at, "sealing is armed, but no node of cluster %q has an agent to receive the command", cluster.Name)
		default:
			c.fail(at, "sealing is armed, but there is no wazuh.api, and no node of cluster %q has direct, so no "+
				"command can be sent", cluster.Name)
		}
	}
}

package deploy

import (
	"fmt"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/packaging/kubernetes"
)

// Chart is a Vault that HashiCorp's Helm chart runs.
type Chart struct {
	Namespace, StatefulSet string
	Replicas               int
	TLSSecret              string // with tls.crt and tls.key
	ScaleToZero            bool
}

// Where our values have Vault write, on the chart's claim audit.
const (
	ChartAuditLog  = "/vault/audit/vault_audit.log"
	chartServerLog = "/vault/audit/vault.log"
)

// Domain has a name for each pod, also for one that is sealed.
func (c Chart) Domain() string {
	return c.StatefulSet + "-internal." + c.Namespace + ".svc.cluster.local"
}

// Cluster has the chart's pods as nodes. Their agents only collect, and are known by their names.
func (c Chart) Cluster(name string) config.Cluster {
	cluster := config.Cluster{Name: name}
	for _, pod := range c.pods() {
		host, agent := pod+"."+c.Domain(), pod+"."+c.Namespace
		cluster.Nodes = append(cluster.Nodes, config.Node{Name: pod, Address: "https://" + host + ":8200", Direct: host + ":8210"})
		cluster.Sources = append(cluster.Sources,
			config.Source{AgentName: agent, Location: ChartAuditLog, Kind: config.SourceAudit},
			config.Source{AgentName: agent, Location: chartServerLog, Kind: config.SourceServer})
	}
	return cluster
}

func (c Chart) pods() (names []string) {
	for i := range c.Replicas {
		names = append(names, fmt.Sprint(c.StatefulSet, "-", i))
	}
	return names
}

// role is the shipped role with this chart's names.
func (c Chart) role() []byte {
	text := kubernetes.ScaleRole[strings.Index(kubernetes.ScaleRole, "apiVersion:"):]
	return []byte("# Lets custom-vault scale Vault's StatefulSet to zero, and see that its pods are gone.\n" + strings.NewReplacer(
		"namespace: vault}", fmt.Sprintf("namespace: %q}", c.Namespace),
		"[vault]", fmt.Sprintf("[%q]", c.StatefulSet),
		"[vault-0, vault-1, vault-2]", "["+strings.Join(c.pods(), ", ")+"]",
	).Replace(text))
}

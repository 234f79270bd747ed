package config

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// Origin is whose line an alert is about, by the place that it came from.
type Origin struct {
	// Cluster has the line among its sources, or else the line's agent on one of its nodes; empty: neither.
	Cluster string
	Trust   Trust
}

// Foreign reports whether the line came from an agent of the cluster, but from none of its sources.
func (o Origin) Foreign() bool { return o.Cluster != "" && o.Trust == Elsewhere }

// Trust is what the place of a line is worth.
type Trust int

// The standings.
const (
	Elsewhere  Trust = iota // no source of any cluster: whoever wrote the line
	Undeclared              // no source was written down yet that could tell: believed as before, and never acted on
	Declared                // a source of the cluster
)

// OriginOf finds out whose line it is. An empty kind is any: a rule of the operator's own took the line.
func (cfg *Config) OriginOf(agent alert.Agent, location string, kind SourceKind) Origin {
	for _, cluster := range cfg.Clusters {
		for _, source := range cluster.Sources {
			if (kind == "" || source.Kind == kind) && source.at(location) && cfg.Collects(source, agent) {
				return Origin{Cluster: cluster.Name, Trust: Declared}
			}
		}
	}
	cluster, known := cfg.ClusterOf(agent.ID)
	if known && len(cluster.Sources) == 0 || !slices.ContainsFunc(cfg.Clusters, func(c Cluster) bool { return len(c.Sources) > 0 }) {
		return Origin{Cluster: cluster.Name, Trust: Undeclared}
	}
	return Origin{Cluster: cluster.Name, Trust: Elsewhere}
}

// ReportOrigin is OriginOf for a report of vault-seal, which needs no source: it is written on a node, into a file that
// only Wazuh's own programs can write.
func (cfg *Config) ReportOrigin(agent wazuh.AgentID, location string) Origin {
	cluster, known := cfg.ClusterOf(agent)
	switch {
	case len(cfg.Clusters) == 0:
		return Origin{Trust: Undeclared}
	case known && location == wazuh.ResponsesLog:
		return Origin{Cluster: cluster.Name, Trust: Declared}
	}
	return Origin{Cluster: cluster.Name, Trust: Elsewhere}
}

func (s Source) at(location string) bool { return matches(s.Location, location) }

// ClusterOf returns the cluster that has an agent on one of its nodes.
func (cfg *Config) ClusterOf(agent wazuh.AgentID) (Cluster, bool) {
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			if node.Agent != "" && node.Agent == agent {
				return cluster, true
			}
		}
	}
	return Cluster{}, false
}

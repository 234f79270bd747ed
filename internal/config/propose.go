package config

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Where the agents' part of ossec.conf, as it is shipped, reads Vault's logs. A local user cannot write there.
const (
	shippedAudit  = "/var/log/vault_audit.log"
	shippedServer = "/var/log/vault/vault.log"
)

// AdviseOnSources writes which sources are doubtful, and what to add for each cluster that has none.
func (cfg *Config) AdviseOnSources(w io.Writer) error {
	var out strings.Builder
	for _, doubt := range cfg.Doubts() {
		fmt.Fprintf(&out, "DOUBTFUL: %s\n", doubt)
	}
	var seen []Seen
	asked := false
	for _, cluster := range cfg.Clusters {
		if len(cluster.Sources) > 0 {
			continue
		}
		if !asked {
			asked = true
			var err error
			if seen, err = recentPlaces(cfg.Wazuh.AlertsFile()); err != nil {
				fmt.Fprintf(&out, "\nIt is not known where lines came from lately: %v\n", err)
			}
		}
		fmt.Fprintf(&out, "\nCluster %s has no sources: custom-vault cannot tell which lines are Vault's own, and NEVER SEALS it. Compare this with the agents' ossec.conf, and add it to the cluster:\n\n%s",
			cluster.Name, cfg.ProposeSources(cluster, seen))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// maxProposed bounds the places that are shown for a person to judge: somebody may have made them up.
const maxProposed = 20

// ProposeSources writes the sources that a cluster lacks, ready to be pasted below its name. Places that lines came
// from lately stand there as comments: an attacker's must not become a source by copying. What is not a comment follows
// from the nodes' agents and from what was shipped.
func (cfg *Config) ProposeSources(cluster Cluster, seen []Seen) string {
	var out strings.Builder
	out.WriteString("    sources:\n")
	shown := make(map[Source]bool)
	add := func(agent wazuh.AgentID, location string, kind SourceKind) {
		if source := (Source{Agent: agent, Location: location, Kind: kind}); !shown[source] {
			shown[source] = true
			fmt.Fprintf(&out, "      - {agent: %q, location: %s, kind: %s}\n", agent, location, kind)
		}
	}
	for _, node := range cluster.Nodes {
		if node.Agent == "" {
			continue
		}
		if at := placesOf(seen, node.Agent, SourceAudit); len(at) == 0 || slices.Contains(at, shippedAudit) {
			add(node.Agent, shippedAudit, SourceAudit)
		}
		if slices.Contains(placesOf(seen, node.Agent, SourceServer), shippedServer) {
			add(node.Agent, shippedServer, SourceServer)
		}
	}
	left := slices.DeleteFunc(slices.Clone(seen), func(s Seen) bool {
		owner, known := cfg.ClusterOf(s.Agent)
		return shown[Source{Agent: s.Agent, Location: s.Location, Kind: s.Kind}] || known && owner.Name != cluster.Name
	})
	slices.SortStableFunc(left, func(a, b Seen) int { return cmp.Compare(b.Lines, a.Lines) })
	if len(left) > 0 {
		out.WriteString("      # Lines also came from these logs. Uncomment one only if Vault alone can write to it:\n")
	}
	for i, s := range left {
		if i == maxProposed {
			fmt.Fprintf(&out, "      # … and %s besides\n", display.Count(len(left)-i, "place"))
			break
		}
		fmt.Fprintf(&out, "      # - {agent: %+q, location: %+q, kind: %s} # %s\n", s.Agent, s.Location, s.Kind, display.Count(s.Lines, "line"))
	}
	return out.String()
}

func placesOf(seen []Seen, agent wazuh.AgentID, kind SourceKind) []string {
	var places []string
	for _, s := range seen {
		if s.Agent == agent && s.Kind == kind {
			places = append(places, s.Location)
		}
	}
	return places
}

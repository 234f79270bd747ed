package probe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/carriers"
	"custom-vault/internal/daemon/console"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/smallfile"
)

// Takeover returns what would keep this manager from deciding and responding if it led now. It sends no request with a Vault
// token: a follower that is cut off could not tell the leader of it, and would be reported as an intruder.
func Takeover(ctx context.Context, cfg config.Config) []catalog.Finding {
	i := &Installation{Config: cfg, daemon: thisProcess()}
	probes := []probe{{"the files of the configuration", i.filesToLead}, {"analysisd", i.queue}, {wazuhAPI, i.api}}
	probes = append(probes, probe{"the direct transports", i.carriersToLead}, probe{"the signing key", i.responding})
	for _, cluster := range cfg.Clusters {
		probes = append(probes, probe{"Vault cluster " + cluster.Name, func(ctx context.Context) ([]catalog.Finding, error) {
			return reachVault(ctx, cluster)
		}})
	}
	found, unseen := runProbes(ctx, probes)
	// The leader reports what is the same for every manager, such as an agent that is disconnected.
	obstacles := []catalog.Code{
		catalog.ConfigRefused, catalog.AnalysisdAway, catalog.APIUnreachable, catalog.APILoginRefused, catalog.APINotPermitted,
		catalog.DirectAway, catalog.DirectRefuses, catalog.ScaleImpossible, catalog.OrdersUnsigned, catalog.OrderKeyUnusable,
		catalog.VaultUnreachable, catalog.IndexerMissing, catalog.IndexerAway, catalog.IndexerDenied,
	}
	found = slices.DeleteFunc(found, func(f catalog.Finding) bool { return !slices.Contains(obstacles, f.Code) })
	for _, u := range unseen {
		found = append(found, fault(catalog.ManagerUnready, "", nil, "%s could not be checked: %s", u.Thing, u.Why)...)
	}
	return found
}

func (i *Installation) filesToLead(context.Context) ([]catalog.Finding, error) {
	_, err := preflight.ReadFiles(i.Config, func(string) {})
	cfg := i.Config
	_, rulesErr := preflight.LoadRules(&cfg)
	if err = errors.Join(err, rulesErr, preflight.Join(console.Check(cfg))); err != nil {
		return fault(catalog.ConfigRefused, "", nil, "%s", firstLine(err)), nil
	}
	return nil, nil
}

func (i *Installation) carriersToLead(ctx context.Context) ([]catalog.Finding, error) {
	if len(i.carrierProbes()) == 0 {
		return nil, nil
	}
	set, err := carriers.New(i.Config)
	found := carriers.Faults(set.Check(ctx, i.Config.Clusters)) // also without some authority
	set.Close()
	return found, err
}

// reachVault finds a cluster of which no node answers this manager. A sealed node answers.
func reachVault(ctx context.Context, cluster config.Cluster) ([]catalog.Finding, error) {
	ca, err := smallfile.ReadCertificates(cluster.CAFile)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*nodeTime+time.Second)
	defer cancel()
	nodes, err := askNodes(ctx, cluster, ca.PEM)
	var failures []string
	for _, n := range nodes {
		n.client.Close()
		if n.err != nil {
			failures = append(failures, n.Name+": "+firstLine(n.err))
		}
	}
	if len(failures) == 0 || len(failures) < len(nodes) {
		return nil, err
	}
	return fault(catalog.VaultUnreachable, cluster.Name, nil,
		"no node of cluster %s answers (%s)", cluster.Name, strings.Join(failures, "; ")), nil
}

package vaults

import (
	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vaultlookup"
)

// Status is what a cluster has answered so far. Where nobody acts nothing is looked up, and only seals notices that
// Vault is gone.
func (s *Set) Status(cluster config.Cluster, seals *sealwatch.Watch) conn.Status {
	status := conn.Status{Name: cluster.Name, Nodes: len(cluster.Nodes)}
	if v, ok := s.Clusters[cluster.Name]; ok {
		status.Token, status.Stats = v.Token.State(), v.Nodes.Stats()
	}
	if silent := seals.Silent(cluster.Name); len(silent) > len(status.Stats.Silent) {
		status.Stats.Silent = nil
		for _, err := range silent {
			status.Stats.Silent = append(status.Stats.Silent, vaultclient.Classify(err))
		}
	}
	return status
}

// Report adds the faults of the clusters, of our tokens there, and of the declared names. r has to have the seals of
// ours already.
func (s *Set) Report(r *catalog.Report, seals *sealwatch.Watch) {
	names, resolved := s.cfg.Declared.Names(r.Now), make(map[string]vaultlookup.Resolution)
	for _, cluster := range s.cfg.Clusters {
		s.reportCluster(r, cluster, seals)
		resolved[cluster.Name] = vaultlookup.Resolution{NoToken: true}
		if v, ok := s.Clusters[cluster.Name]; ok {
			if v.names.last.Load() == nil && len(names) > 0 {
				r.Checking(catalog.Any, catalog.DeclaredUnknown, catalog.DeclaredAmbiguous, catalog.DeclaredUnchecked, catalog.ProtectedNameReused)
			}
			resolved[cluster.Name] = v.names.resolution()
		}
	}
	vaultlookup.ReportNames(r, names, resolved)
}

func (s *Set) reportCluster(r *catalog.Report, cluster config.Cluster, seals *sealwatch.Watch) {
	name := cluster.Name
	probing := len(seals.Words(name))+len(seals.Silent(name)) < len(cluster.Nodes) // first, so that no answer falls between the two
	status, v := s.Status(cluster, seals), s.Clusters[name]
	unasked := v != nil && !status.Asked() && status.Token.Problem == ""
	if probing || unasked {
		r.Checking(name, catalog.VaultUnreachable, catalog.VaultNodeAway, catalog.VaultFailing, catalog.VaultClock)
	}
	if unasked {
		r.Checking(name, catalog.TokenInvalid, catalog.TokenUnfit, catalog.TokenExpiring, catalog.TokenProblem)
	}
	ownUnknown := s.cfg.Decide.MaySeal() && !s.KnowsOwn(name)
	if ownUnknown && r.Early() {
		r.Checking(name, catalog.OwnUnknown)
	}
	node, ahead := seals.WorstClock(name)
	sealwatch.ReportClock(r, name, node, ahead)
	if seals.Status(name).Sealed || r.Has(catalog.SealedByUs, name) { // which explains all else
		sealwatch.ReportSealed(r, name)
		return
	}
	status.Report(r)
	if ownUnknown && r.Lasted(r.Started) {
		r.Add(catalog.OwnUnknown, name, "cluster %s will not be sealed: Vault has not said yet how the daemon's own token appears in "+
			"its audit log", name)
	}
	if v != nil {
		v.Responder.report(r, name, s.cfg.Decide)
	}
}

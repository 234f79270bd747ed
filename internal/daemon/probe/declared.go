package probe

import (
	"context"
	"time"

	"custom-vault/internal/daemon/pins"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vaultlookup"
)

// resolveNames asks the cluster whom the declared names fit.
func (v *vault) resolveNames(ctx context.Context, s *session) {
	found := vaultlookup.Finder{Vault: s.nodes, Namespaces: v.cluster.NamespacePaths()}.Find(ctx, declared.Refs(v.Config.Declared.Names(time.Now()))...)
	directory := pins.Read(ctx, v.Config).Apply(v.cluster.Name, v.Config.Declared.Protected, found.Directory)
	v.names.Store(&vaultlookup.Resolution{Directory: directory, NotPermitted: found.Failure == vaultclient.NotPermitted})
}

// judgeNames finds declarations that fit nobody, or several identities. complete says that each cluster was asked.
func (i *Installation) judgeNames(vaults []*vault) (found []catalog.Finding, complete bool) {
	clusters, complete := make(map[string]vaultlookup.Resolution), true
	for _, v := range vaults {
		resolution := vaultlookup.Resolution{NoToken: !v.cluster.HasToken()}
		if asked := v.names.Load(); asked != nil {
			resolution = *asked
		} else if v.cluster.HasToken() {
			complete = false
		}
		clusters[v.cluster.Name] = resolution
	}
	var r catalog.Report
	vaultlookup.ReportNames(&r, i.Config.Declared.Names(time.Now()), clusters)
	found = r.Found
	for at := range found {
		found[at].Looked = i.ConfigPath
	}
	return found, complete
}

package probe

import (
	"context"
	"strings"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vaultlookup"
)

// namespaces gives those of the cluster as the audit log has them.
func (v *vault) namespaces() (paths []string) {
	for _, path := range v.cluster.Namespaces {
		paths = append(paths, strings.Trim(path, "/")+"/")
	}
	return paths
}

// resolveNames asks the cluster whom the declared names fit.
func (v *vault) resolveNames(ctx context.Context, s *session) {
	found := vaultlookup.Finder{Vault: s.nodes, Namespaces: v.namespaces()}.Find(ctx, declared.Refs(v.Config.Declared.Names(time.Now()))...)
	v.names.Store(&health.Resolution{Directory: found.Directory, NotPermitted: found.Failure == vaultclient.NotPermitted})
}

// judgeNames finds declarations that fit nobody, or several identities. complete says that each cluster was asked.
func (i *Installation) judgeNames(vaults []*vault) (found []catalog.Finding, complete bool) {
	clusters, complete := make(map[string]health.Resolution), true
	for _, v := range vaults {
		resolution := health.Resolution{NoToken: !v.cluster.HasToken()}
		if asked := v.names.Load(); asked != nil {
			resolution = *asked
		} else if v.cluster.HasToken() {
			complete = false
		}
		clusters[v.cluster.Name] = resolution
	}
	found = health.AssessNames(i.Config.Declared.Names(time.Now()), clusters)
	for at := range found {
		found[at].Looked = i.ConfigPath
	}
	return found, complete
}

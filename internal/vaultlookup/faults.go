package vaultlookup

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// Resolution is what one cluster has answered about the declared names.
type Resolution struct {
	Directory    identity.Directory
	NotPermitted bool // why names are missing in it
	NoToken      bool // the cluster is never asked
}

// mostMatches bounds the identities that one message lists.
const mostMatches = 8

// ReportNames adds declarations that fit nobody in any cluster, or several identities in one. It needs an entry for
// each cluster.
func ReportNames(r *catalog.Report, names []declared.Name, clusters map[string]Resolution) {
	sorted := slices.Sorted(maps.Keys(clusters))
	for _, name := range names {
		typed, empty := display.Word(string(name.Who), maxShownName), 0
		for _, cluster := range sorted {
			pinned, others := clusters[cluster].Directory.Split(name.Who)
			switch matches, answered := name.Matches(clusters[cluster].Directory); {
			case name.Protected && len(pinned) > 0 && len(others) > 0:
				r.Add(catalog.ProtectedNameReused, cluster+" "+name.Key, "%s: %s is pinned to %s. Cluster %s now also has %s, which is not protected",
					name.Key, typed, Forms(pinned), cluster, Forms(others))
			case len(matches) > 1:
				r.Add(catalog.DeclaredAmbiguous, cluster+" "+name.Key, "%s: %s matches %d identities "+
					"of cluster %s: %s", name.Key, typed,
					len(matches), cluster, Forms(matches))
			case answered && len(matches) == 0:
				empty++
			case clusters[cluster].NoToken && name.Protected && !name.Who.IsID():
				r.Add(catalog.DeclaredUnknown, cluster+" "+name.Key,
					"%s: cluster %s has no token_file or approle, so Vault cannot say who %s is, and any entity could be meant. "+
						"Write the id of the entity", name.Key, cluster, typed)
			}
		}
		switch {
		case empty == 0 || empty < len(clusters):
		case name.Role:
			r.Add(catalog.DeclaredUnknown, name.Key, "%s: no auth method of Vault has a role %s", name.Key, typed)
		default:
			r.Add(catalog.DeclaredUnknown, name.Key, "%s: %s is no login name, role, entity or live accessor in Vault", name.Key, typed)
		}
	}
	for _, cluster := range sorted {
		if clusters[cluster].NotPermitted {
			r.Add(catalog.DeclaredUnchecked, cluster,
				"the daemon's token for cluster %s may not read auth methods, roles and aliases, so declared names are not checked", cluster)
		}
	}
}

// maxShownName bounds a name in a message, in bytes.
const maxShownName = 200

// Forms lists the forms that tell matches apart.
func Forms(matches []identity.Match) string {
	var forms []string
	for _, match := range matches[:min(len(matches), mostMatches)] {
		forms = append(forms, display.Line(match.String(), maxShownName))
	}
	if more := len(matches) - len(forms); more > 0 {
		forms = append(forms, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(forms, ", ")
}

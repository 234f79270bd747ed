package pages

import (
	"strings"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/usage"
)

// Secrets is a page of the secrets that were used.
type Secrets struct {
	Search service.UsageSearch
	service.SecretList
}

func (Secrets) head() head {
	return head{template: "secrets", Title: "Secrets", Tab: "secrets", Wide: true}
}

// Identities is a page of the identities that sent requests.
type Identities struct {
	Search service.UsageSearch
	service.IdentityList
}

func (Identities) head() head {
	return head{template: "identities", Title: "Identities", Tab: "identities", Wide: true}
}

// Secret is who has used a secret or a folder, and who could.
type Secret struct{ usage.SecretReport }

func (s Secret) head() head {
	return head{template: "secret", Title: s.Path, Tab: "secrets", Wide: true}
}

// How much of a SecretReport a page shows. The command and the API have all.
const (
	usesShown    = 200
	holdersShown = 30
)

// ShownUses are the latest uses.
func (s Secret) ShownUses() []usage.Use { return s.Uses[:min(len(s.Uses), usesShown)] }

// ShownHolders are the latest holders of a policy.
func (Secret) ShownHolders(g usage.Grant) []usage.Holder {
	return g.Holders[:min(len(g.Holders), holdersShown)]
}

// Crumb is one segment of a path.
type Crumb struct {
	Name   string
	Folder string // empty for the last segment
}

// Crumbs splits the path, so that each folder can be a link.
func (s Secret) Crumbs() (crumbs []Crumb) {
	folder := ""
	for segment := range strings.SplitAfterSeq(s.Path, "/") {
		folder += segment
		if folder == s.Path {
			return append(crumbs, Crumb{Name: segment})
		}
		crumbs = append(crumbs, Crumb{Name: segment, Folder: folder})
	}
	return crumbs
}

// IdentityUsage is what an identity has used.
type IdentityUsage struct{ service.IdentityUsage }

func (u IdentityUsage) head() head {
	return head{template: "identity-usage", Title: u.Name(), Tab: "identities", Wide: true}
}

// Name is what the identity is called.
func (u IdentityUsage) Name() string {
	if u.Identity == nil {
		return u.Subject
	}
	return u.Identity.Name
}

// HeldPolicy is a policy that an identity's tokens had.
type HeldPolicy struct {
	Name string
	Used bool // it has allowed a request
}

// Held returns the policies of the identity.
func (u IdentityUsage) Held() (held []HeldPolicy) {
	used := make(map[string]bool)
	for _, row := range u.Policies { // grants come first
		if row.Op == usage.OpGrant {
			used[row.Path] = true
		} else {
			held = append(held, HeldPolicy{Name: row.Path, Used: used[row.Path]})
		}
	}
	return held
}
